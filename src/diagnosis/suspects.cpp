#include "diagnosis/suspects.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/shell.h"
#include "base/text.h"
#include "diagnosis/causes.h"
#include "diagnosis/masked_lines.h"
#include "diagnosis/proofs.h"
#include "kubernetes/node_files.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {
namespace {

using CauseNames = std::vector<std::string_view>;

/// How a mistake in the files of one reader shows.
struct Symptoms {
  std::string_view reader;
  CauseNames own;      ///< as a root cause, each is enough to suspect a changed file
  CauseNames related;  ///< these often have other reasons, so an error has to name the difference
};

// Each reader needs those above it.
const Symptoms kSymptoms[] = {
    {readers::runtime,
     {"runtime-down", "cri-disabled", "runtime-silent", "cgroup-driver", "sandbox-image",
      "oci-runtime", "container-create", "cni-unloaded", "pod-sandbox"},
     {"cni-plugin", "cni-unconfigured", "image-missing", "service-broken", "not-ready"}},
    {readers::kubelet,
     {"kubelet-unreadable", "kubelet-unconfigured", "kubelet-flag", "kubelet-configuration",
      "kubeconfig-missing", "kubelet-down", "runtime-silent", "cgroup-driver", "cluster-dns",
      "unregistered", "not-ready"},
     {"runtime-down", "host-renamed", "service-broken", "port-taken", "pressure", "dns-loop",
      "pod-sandbox", "starting", "etcd-down", "api-down", "managers", "kubelet-access"}},
    {readers::network,
     {"cni-shadowed", "cni-unreadable", "cni-plugin", "cni-unloaded", "cni-unconfigured",
      "pod-sandbox"},
     {}},
    {"etcd",
     {"etcd-down", "etcd-unreachable", "etcd-data", "etcd-empty", "etcd-member"},
     {"quorum-lost", "etcd-member-down", "address-gone", "starting"}},
    {"kube-apiserver",
     {"api-down", "api-unready", "api-refuses", "api-unreachable", "etcd-unreachable",
      "encryption-key"},
     {"address-gone", "missing-names", "kubelet-access", "starting"}},
    {"kube-controller-manager", {}, {"starting"}},
    {"kube-scheduler", {"not-scheduled"}, {"starting"}},
    {"kube-proxy", {"proxy"}, {"proxy-server", "addon-broken"}},
    {"coredns", {"dns"}, {"dns-loop", "addon-broken"}},
    {readers::kubectl, {}, {}},
};

/// These are symptoms of whichever reader or file their subject names.
const Symptoms kOfSubject{
    "",
    {"manifest-unreadable", "manifest-invalid", "manifest-files", "image-impossible",
     "image-missing", "unknown-flag", "address-missing", "container-create", "certificate",
     "certificate-unreadable", "wrong-trust", "permission", "file-missing", "probe-failing",
     "managers"},
    {"memory", "port-taken", "api-unreachable"}};

bool is_about(const Ailment& cause, const ChangedFile& file, const Examination& seen) {
  const auto& subject = cause.proof.subject;
  if (subject.starts_with('/')) return subject.starts_with(file.path);
  // The kubelet does not always say which pod it means.
  return subject.find(file.reader) != subject.npos ||
         (subject == readers::kubelet && seen.troubled().contains(file.reader));
}

/// A service that somebody has stopped, or that has only just started, is down whatever its files
/// say.
bool has_not_failed(const Ailment& cause, const Examination& seen) {
  return (cause.name == "kubelet-down" &&
          (seen.kubelet.was_stopped || is_kubelet_starting(seen))) ||
         (cause.name == "runtime-down" && seen.runtime.was_stopped);
}

/// Without a record, the kubelet's unit and flags have no reference, and may be at fault instead.
/// A runtime starts whatever its hosts.toml says.
bool may_lie_elsewhere(const Ailment& cause, const ChangedFile& file) {
  if (file.reader == readers::runtime) return is_read_at_each_use(file.path);
  if (file.reader != readers::kubelet || !file.present) return false;
  if (cause.name == "kubelet-flag") return file.path.ends_with(".yaml");
  return file.source == ChangedFile::Source::configuration &&
         (cause.name == "kubelet-down" || cause.name == "unregistered" ||
          cause.name == "not-ready");
}

/// Such a static pod fails whatever its files say.
bool waits_for_another_pod(const ChangedFile& file, const Examination& seen) {
  const auto troubled = seen.troubled();
  return seen.manifest(file.reader) != nullptr &&
         follows_from(file.reader, std::vector(troubled.begin(), troubled.end()));
}

/// Such a kubeconfig needs other credentials, which no earlier version has.
bool belongs_to_another_user(const ChangedFile& file, const Examination& seen) {
  return std::ranges::any_of(seen.certificates, [&](const Examination::Certificate& each) {
    return each.file == file.path && !each.identity_fault.empty();
  });
}

bool reads_like_error(const std::string& line) {
  constexpr const char* kWords[] = {"error",       "fail",      "invalid",       "unknown",
                                    "refused",     "denied",    "fatal",         "panic",
                                    "cannot",      "unable",    "no such",       "must ",
                                    "not defined", "not found", "does not exist"};
  return std::ranges::any_of(
      kWords, [text = lower(line)](const char* word) { return text.find(word) != text.npos; });
}

/// Oldest first.
std::vector<std::string> logged_errors(const std::string& reader, const Examination& seen) {
  std::vector<std::string> lines;
  if (const auto* container = seen.told.find(reader)) {
    // After a bad flag, a program may print all its flags, indented.
    std::ranges::copy_if(container->log, std::back_inserter(lines), [](const std::string& line) {
      return !line.starts_with(' ') && !line.starts_with('\t') && reads_like_error(line);
    });
  }
  if (const auto* manifest = seen.manifest(reader)) {
    if (!manifest->kubelet_says.empty()) lines.push_back(manifest->kubelet_says);
  } else if (reader == readers::runtime) {
    std::ranges::copy_if(seen.runtime.journal, std::back_inserter(lines), reads_like_error);
  } else if (reader == readers::kubelet) {
    std::ranges::copy_if(recent(seen.told.kubelet), std::back_inserter(lines), reads_like_error);
  }
  return lines;
}

struct Candidate {
  Suspect suspect;
  bool has_own_root = false;

  unsigned score() const { return suspect.differences.front().score; }
  bool is_named() const {
    return suspect.differences.front().is_named() || !suspect.file->fault.empty();
  }
};

void add_symptom(std::string_view name, const Ailment& cause, Suspect& suspect) {
  suspect.symptoms.push_back(name);
  if (name == "starting") return;  // its words are no error
  suspect.errors.push_back(cause.proof.subject + ": " + cause.proof.what);
  std::ranges::copy(cause.proof.shown_by, std::back_inserter(suspect.errors));
  if (name == "memory") suspect.errors.emplace_back("it has run out of \"memory\"");
}

std::optional<Candidate> candidate(const ChangedFile& file, const Symptoms& symptoms,
                                   const Examination& seen, const std::vector<Ailment>& found) {
  Candidate made{{&file, {}, logged_errors(file.reader, seen), {}}};
  for (const auto& cause : found)
    for (const auto* table : {&symptoms, &kOfSubject})
      for (const auto* names : {&table->own, &table->related}) {
        const auto name = std::ranges::find(*names, cause.name);
        if (name == names->end() || (table == &kOfSubject && !is_about(cause, file, seen)))
          continue;
        add_symptom(*name, cause, made.suspect);
        made.has_own_root |= names == &table->own && cause.root() && !has_not_failed(cause, seen) &&
                             !may_lie_elsewhere(cause, file) && !waits_for_another_pod(file, seen);
      }
  if (made.suspect.symptoms.empty() && file.fault.empty()) return std::nullopt;
  if (!file.fault.empty()) made.suspect.errors.push_back(file.fault);
  made.suspect.differences = rank_differences(file, made.suspect.errors);
  if (made.suspect.differences.empty()) return std::nullopt;
  return made;
}

/// The first line of each side of a difference, masked and in quotes.
class QuotedDifference {
 public:
  QuotedDifference(const ChangedFile& file, const Difference& difference) : lines_(difference) {
    const MaskedLines shown(file.reference.value_or(""), file.present.value_or(""));
    if (!lines_.present.empty()) present_ = shown(lines_.present.front());
    if (!lines_.reference.empty()) reference_ = shown(lines_.reference.front());
    if (trim(present_) == trim(reference_)) return;  // the indentation is all that shows
    present_ = std::string(trim(present_));
    reference_ = std::string(trim(reference_));
  }

  std::string present() const { return quoted(present_, lines_.present.size()); }
  std::string reference() const {
    if (lines_.reference.empty()) return "no such line";
    return present_ == reference_ ? "another value" : quoted(reference_, lines_.reference.size());
  }

 private:
  /// A long line is cut to the part where the two sides begin to differ.
  std::string quoted(std::string_view line, std::size_t count) const {
    constexpr std::size_t kLongest = 200, kLead = 60;
    const auto common = static_cast<std::size_t>(std::ranges::mismatch(present_, reference_).in1 -
                                                 present_.begin());
    const auto begin = common + kLead > kLongest ? common - kLead : 0;
    return fmt::format("`{}{}{}`{}", begin > 0 ? "..." : "", line.substr(begin, kLongest),
                       line.size() > begin + kLongest ? "..." : "",
                       count == 1 ? "" : fmt::format(" (the first of {} lines)", count));
  }

  const Difference& lines_;
  std::string present_, reference_;
};

std::string in_words(const ChangedFile& file, const Difference& difference) {
  const bool is_recorded = file.source == ChangedFile::Source::record;
  const std::string then = is_recorded ? "when this node was last seen healthy" : "";
  if (!file.present) return is_recorded ? "it is missing, but existed " + then : "it is missing";
  const auto line = difference.line;
  const QuotedDifference quoted(file, difference);
  if (!file.reference)
    return fmt::format("line {} has {}; the file did not exist {}", line, quoted.present(), then);
  const auto had = is_recorded ? then + ", it had" : "the configuration has";
  if (difference.present.empty())
    return fmt::format("a line is missing before line {}; {} {}", line, had, quoted.reference());
  return fmt::format("line {} has {}; {} {}", line, quoted.present(), had, quoted.reference());
}

/// The newest of those that point to the difference most clearly.
std::string clearest_error(const Suspect& suspect) {
  constexpr std::size_t kNewest = 80, kLongest = 600;
  const auto& errors = suspect.errors;
  std::string best;
  unsigned best_score = 0;
  for (auto at = errors.size() - std::min(errors.size(), kNewest); at < errors.size(); ++at) {
    const auto ranked = rank_differences(*suspect.file, {errors[at]});
    const auto same = std::ranges::find(ranked, suspect.differences.front().difference.line,
                                        [](auto& each) { return each.difference.line; });
    if (same->score >= best_score) best = errors[at], best_score = same->score;
  }
  return best.substr(0, kLongest);
}

void add_further_differences(const Suspect& suspect, std::vector<std::string>& lines) {
  constexpr std::size_t kShown = 3;
  const auto& file = *suspect.file;
  if (!file.present || !file.reference) return;
  const auto rest = std::span(suspect.differences).subspan(1);
  for (const auto& each : rest.first(std::min(rest.size(), kShown)))
    lines.push_back("also, " + in_words(file, each.difference));
  if (rest.size() > kShown)
    lines.push_back(fmt::format("and {} more differences", rest.size() - kShown));
}

}  // namespace

std::string Suspect::target() const {
  // Nobody removes much of such a file on purpose.
  constexpr std::size_t kFewLines = 3;
  std::size_t removed = 0;
  for (const auto& each : std::span(differences).subspan(1))
    if (each.difference.present.empty()) removed += each.difference.reference.size();
  const bool keeps_others = file->needs_pointer || (differences.front().is_named() &&
                                                    differences.size() > 1 && removed <= kFewLines);
  return keeps_others && file->present && file->reference
             ? fmt::format("{}:{}", file->path, differences.front().difference.line)
             : file->path;
}

std::vector<Suspect> find_suspects(const Examination& seen) {
  if (seen.changed.empty()) return {};
  const auto found = find_ailments(seen, ailment_table().subspan(1));
  std::vector<Candidate> all;
  for (const auto& symptoms : kSymptoms)
    for (const auto& file : seen.changed) {
      // The row of missing manifests knows where one was moved to.
      if (file.reader != symptoms.reader || (!file.present && seen.manifest(file.reader))) continue;
      if (belongs_to_another_user(file, seen) || seen.is_unapplied(file.reader)) continue;
      if (auto each = candidate(file, symptoms, seen, found)) all.push_back(*std::move(each));
    }
  std::ranges::stable_sort(all, std::greater(), &Candidate::score);
  std::vector<Suspect> suspects;
  for (const auto& each : all)
    if (each.is_named()) suspects.push_back(each.suspect);
  for (const auto& each : all)
    if (suspects.empty() && each.has_own_root && !each.suspect.file->needs_pointer)
      suspects.push_back(each.suspect);
  return suspects;
}

MaybeProof prove_changed_file(const Examination& seen) {
  const auto suspects = find_suspects(seen);
  if (suspects.empty()) return std::nullopt;
  Proof proof;
  std::string targets;
  for (const auto& suspect : suspects) {
    const auto& file = *suspect.file;
    const auto& first = suspect.differences.front();
    if (&suspect == suspects.data()) {
      proof.subject =
          file.present ? fmt::format("{}:{}", file.path, first.difference.line) : file.path;
      proof.what = in_words(file, first.difference);
    } else {
      proof.shown_by.push_back(file.path + ": " + in_words(file, first.difference));
    }
    proof.shown_by.push_back(file.fault.empty() ? clearest_error(suspect) : file.fault);
    add_further_differences(suspect, proof.shown_by);
    std::ranges::copy(suspect.symptoms, std::back_inserter(proof.also_explains));
    targets += " " + shell_word(suspect.target());
  }
  std::erase(proof.shown_by, "");
  proof.remedy = fmt::format("`{}{}`, which keeps a copy of the present version",
                             remedy_commands::revert, targets);
  return proof;
}

}  // namespace kcluster
