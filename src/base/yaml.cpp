#include "base/yaml.h"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <cmath>
#include <istream>
#include <optional>
#include <streambuf>
#include <utility>

#include "base/error.h"
#include "base/text.h"
#include "base/utf16.h"
#include "base/yaml_cause.h"
#include "base/yaml_scalar.h"

namespace kcluster {
namespace {

constexpr std::size_t kMaxDepth = 250;        // half of what yaml-cpp's own stack guard allows
constexpr std::size_t kMaxAliased = 200'000;  // nodes made by aliases, in all documents
constexpr std::size_t kMaxCopiedBytes = 64u << 20;  // for anchors and aliases, likewise
constexpr std::size_t kMaxPieces = 4'000'000;  // lines, commas and brackets; yaml-cpp may queue them all
constexpr std::size_t kMaxValues = 4'000'000;  // scalars, lists and mappings, in all documents
constexpr std::size_t kMaxPointerBytes = 64u << 20;  // beyond it lines are known for parents only
constexpr std::string_view kCore = "tag:yaml.org,2002:";

[[noreturn]] void fail(std::string_view source, int line, const std::string& what,
                       const char* remedy = "correct the YAML") {
  throw Error(fmt::format("{}:{}: {}", source, line, what), remedy, Exit::usage);
}

struct Extent {
  std::size_t nodes = 1, depth = 0, bytes = sizeof(Json);
};

Extent extent_of(const Json& node) {
  Extent extent;
  if (node.is_string()) extent.bytes += node.get_ref<const std::string&>().size();
  if (!node.is_structured()) return extent;
  extent.depth = 1;
  for (auto each = node.begin(); each != node.end(); ++each) {
    const auto child = extent_of(*each);
    extent.nodes += child.nodes;
    extent.depth = std::max(extent.depth, child.depth + 1);
    extent.bytes += child.bytes + (node.is_object() ? sizeof(std::string) + each.key().size() : 0);
  }
  return extent;
}

std::string escape(std::string_view key) {
  std::string out;
  for (const char c : key) out += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
  return out;
}

/// kubectl and Helm take the last value of a key that stands twice.
enum class RepeatedKey { refuse, last_wins };

/// Builds the tree from yaml-cpp's events, so that depth and aliases are bounded while it reads.
class Builder : public YAML::EventHandler {
 public:
  Builder(std::string_view source, RepeatedKey repeated) : source_(source), repeated_(repeated) {}
  std::vector<YamlDocument> documents;
  std::size_t values() const { return values_; }

  void OnDocumentStart(const YAML::Mark& mark) override {
    // yaml-cpp never passes a stray ',' or '}': it would give empty documents without end
    if (mark.pos == document_at_) fail_at(mark, "there is text after the end of the document");
    document_at_ = mark.pos;
    document_ = {};
    document_.line = mark.line + 1;
    anchors_.clear();
    path_.clear();
  }
  void OnDocumentEnd() override {
    if (!document_.root.is_null()) documents.push_back(std::move(document_));
  }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add(mark, nullptr, anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override;
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override;
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(mark, Json::array(), anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(mark, Json::object(), anchor);
  }
  void OnMapEnd() override { close(); }

 private:
  struct Level {
    Json value;
    YAML::anchor_t anchor = 0;
    YAML::Mark mark;
    std::optional<std::string> key;  // a mapping's key that waits for its value
    std::vector<Json> merged;        // what "<<" brings in
    bool merging = false;
    std::size_t path_size = 0;
  };

  Json scalar(const YAML::Mark& mark, const std::string& tag, const std::string& value) const;
  bool expects_key() const {
    return !levels_.empty() && levels_.back().value.is_object() && !levels_.back().key &&
           !levels_.back().merging;
  }
  Extent count_copy(const YAML::Mark& mark, const Json& value);
  void require_depth(const YAML::Mark& mark, std::size_t further) const;
  void keep_anchor(const YAML::Mark& mark, const Json& value, YAML::anchor_t anchor);
  void take_key(const YAML::Mark& mark, const Json& key);
  void open(const YAML::Mark& mark, Json empty, YAML::anchor_t anchor);
  void close();
  void add(const YAML::Mark& mark, Json value, YAML::anchor_t anchor);
  void attach(const YAML::Mark& mark, Json value);
  void enter(const YAML::Mark& mark);
  void note_line(const YAML::Mark& mark);
  void note_spelling(const std::string& text);
  void merge(const YAML::Mark& mark, Json value);
  [[noreturn]] void fail_at(const YAML::Mark& mark, const std::string& what) const {
    fail(source_, mark.line + 1, what);
  }

  std::string_view source_;
  RepeatedKey repeated_;
  int document_at_ = -1;  // where the last document began, in bytes
  YamlDocument document_;
  std::vector<Level> levels_;
  std::map<YAML::anchor_t, Json> anchors_;
  std::string path_;  // the JSON pointer of the node being read
  std::size_t pointer_bytes_ = 0, values_ = 0, aliased_ = 0, copied_bytes_ = 0;
};

void Builder::OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       const std::string& value) {
  if (expects_key() && tag == "?" && value == "<<") {
    levels_.back().merging = true;
    return;
  }
  auto resolved = scalar(mark, tag, value);
  if ((resolved.is_number() || resolved.is_boolean()) && !expects_key()) note_spelling(value);
  add(mark, std::move(resolved), anchor);
}

void Builder::note_spelling(const std::string& text) {
  if (levels_.empty() || pointer_bytes_ > kMaxPointerBytes) return;
  const auto& parent = levels_.back().value;
  document_.spellings.emplace(
      parent.is_array() ? path_ + '/' + std::to_string(parent.size()) : path_, text);
}

Json Builder::scalar(const YAML::Mark& mark, const std::string& tag,
                     const std::string& value) const {
  const bool core = tag.rfind(kCore, 0) == 0;
  const std::string kind = core ? tag.substr(kCore.size()) : "";
  if (kind == "binary") {
    auto bytes = unbase64(value);
    if (!bytes) fail_at(mark, "a !!binary value that is not valid base64");
    return *std::move(bytes);
  }
  const bool typed = kind == "bool" || kind == "int" || kind == "float" || kind == "null";
  if (tag != "?" && !typed) return value;
  Json out = resolve_scalar(value).value_or(Json(value));
  const bool fits = !typed || (kind == "bool" && out.is_boolean()) ||
                    (kind == "int" && out.is_number_integer()) ||
                    (kind == "float" && out.is_number()) || (kind == "null" && out.is_null());
  if (!fits) fail_at(mark, fmt::format("a value that is not a valid !!{}", kind));
  if (!out.is_number_float()) return out;
  const double number = out.get<double>();
  if (!std::isfinite(number)) fail_at(mark, "infinity and NaN are not supported");
  const bool whole = number == std::trunc(number) && std::abs(number) < 9e18;
  return whole ? Json(static_cast<std::int64_t>(number)) : out;  // 1.0 and 1e3 are integers to JSON
}

void Builder::OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) {
  const auto found = anchors_.find(anchor);
  if (found == anchors_.end()) fail_at(mark, "an alias inside the value it refers to");
  const auto extent = count_copy(mark, found->second);
  aliased_ += extent.nodes;
  if (aliased_ > kMaxAliased)
    fail_at(mark, fmt::format("aliases expand to more than {} values", kMaxAliased));
  require_depth(mark, extent.depth);
  add(mark, found->second, 0);
}

Extent Builder::count_copy(const YAML::Mark& mark, const Json& value) {
  const auto extent = extent_of(value);
  copied_bytes_ += extent.bytes;
  if (copied_bytes_ > kMaxCopiedBytes)
    fail_at(mark, fmt::format("anchors and aliases expand to more than {} MiB", kMaxCopiedBytes >> 20));
  return extent;
}

void Builder::require_depth(const YAML::Mark& mark, std::size_t further) const {
  if (levels_.size() + further > kMaxDepth)
    fail_at(mark, fmt::format("nested too deeply: more than {} levels", kMaxDepth));
}

void Builder::keep_anchor(const YAML::Mark& mark, const Json& value, YAML::anchor_t anchor) {
  if (anchor == 0) return;
  count_copy(mark, value);
  anchors_[anchor] = value;
}

void Builder::add(const YAML::Mark& mark, Json value, YAML::anchor_t anchor) {
  keep_anchor(mark, value, anchor);
  if (expects_key()) return take_key(mark, value);
  enter(mark);
  attach(mark, std::move(value));
}

void Builder::take_key(const YAML::Mark& mark, const Json& key) {
  if (key.is_null() || key.is_structured()) fail_at(mark, "a key must be a string");
  auto& level = levels_.back();
  level.key = key.is_string() ? key.get<std::string>() : key.dump();
  if (repeated_ == RepeatedKey::refuse && level.value.contains(*level.key)) {
    const bool begins_document = levels_.size() == 1 && (key == "apiVersion" || key == "kind");
    fail(source_, mark.line + 1, fmt::format("key \"{}\" is already set in this mapping", *level.key),
         begins_document ? "if another document begins here, put a line with --- before it"
                         : "keep only one of them");
  }
  path_ += '/' + escape(*level.key);
  note_line(mark);
}

/// An element of a sequence gets its number as path; a mapping's value has its key there already.
void Builder::enter(const YAML::Mark& mark) {
  if (++values_ > kMaxValues) fail_at(mark, fmt::format("more than {} values", kMaxValues));
  if (levels_.empty() || !levels_.back().value.is_array()) return;
  path_ += '/' + std::to_string(levels_.back().value.size());
  note_line(mark);
}

void Builder::note_line(const YAML::Mark& mark) {
  constexpr std::size_t kEntryBytes = 100;  // of a std::map
  pointer_bytes_ += path_.size() + kEntryBytes;
  if (pointer_bytes_ <= kMaxPointerBytes) document_.lines.emplace(path_, mark.line + 1);
}

void Builder::open(const YAML::Mark& mark, Json empty, YAML::anchor_t anchor) {
  if (expects_key()) fail_at(mark, "a key must be a string");
  require_depth(mark, 1);
  enter(mark);
  levels_.push_back({std::move(empty), anchor, mark, {}, {}, false, path_.size()});
}

void Builder::close() {
  Level level = std::move(levels_.back());
  levels_.pop_back();
  for (auto& source : level.merged)
    for (auto& [key, value] : source.items())
      if (!level.value.contains(key)) level.value[key] = value;
  keep_anchor(level.mark, level.value, level.anchor);
  attach(level.mark, std::move(level.value));
}

void Builder::attach(const YAML::Mark& mark, Json value) {
  if (levels_.empty()) {
    document_.root = std::move(value);
    return;
  }
  auto& parent = levels_.back();
  if (parent.merging) return merge(mark, std::move(value));
  if (parent.value.is_array())
    parent.value.push_back(std::move(value));
  else
    parent.value[*parent.key] = std::move(value);
  parent.key.reset();
  path_.resize(parent.path_size);
}

void Builder::merge(const YAML::Mark& mark, Json value) {
  auto& parent = levels_.back();
  parent.merging = false;
  path_.resize(parent.path_size);
  if (value.is_object()) value = Json::array({std::move(value)});
  for (auto& source : value) {
    if (!source.is_object()) fail_at(mark, "\"<<\" takes a mapping or a list of mappings");
    parent.merged.push_back(std::move(source));
  }
}

void check_text(std::string_view text, std::string_view source, std::size_t largest) {
  if (text.size() > largest)
    throw Error(fmt::format("{}:1: larger than {} MiB", source, largest >> 20),
                "check that this is the right file", Exit::usage);
  int line = 1;
  for (std::size_t at = 0, pieces = 0; at < text.size();) {
    const auto size = utf8_length(text.substr(at, 4));
    if (size == 0)
      throw Error(fmt::format("{}:{}: not UTF-8 text", source, line), "save the file as UTF-8",
                  Exit::usage);
    const auto c = static_cast<unsigned char>(text[at]);
    const bool control = (c < ' ' && c != '\n' && c != '\r' && c != '\t') || c == 0x7f;
    if (control) fail(source, line, "a control character, so this is not YAML text");
    if ((c == '\n' || c == ',' || c == '[' || c == '{') && ++pieces > kMaxPieces)
      fail(source, line, fmt::format("more than {} lines, commas and brackets", kMaxPieces));
    if (c == '\n') ++line;
    at += size;
  }
}

/// Feeds the parser. Within brackets, yaml-cpp queues all tokens, of 100 bytes each, before it hands
/// the first one to the builder.
class MeteredText : public std::streambuf {
 public:
  MeteredText(std::string& text, std::string_view source, const Builder& builder)
      : text_(text), source_(source), builder_(builder) {}

 protected:
  int_type underflow() override {
    constexpr std::size_t kPiece = 64 << 10, kMaxQueued = 12'000'000;
    if (at_ == text_.size()) return traits_type::eof();
    if (std::exchange(values_, builder_.values()) != builder_.values()) half_tokens_ = 0;
    const auto end = std::min(at_ + kPiece, text_.size());
    setg(text_.data(), text_.data() + at_, text_.data() + end);
    for (; at_ < end; ++at_) half_tokens_ += half_tokens_of(text_[at_]);
    if (half_tokens_ / 2 > kMaxQueued)
      throw Error(fmt::format("{}: more than {} tokens within one pair of brackets", source_, kMaxQueued),
                  "split it into several documents", Exit::usage);
    return traits_type::to_int_type(*gptr());
  }

 private:
  /// With the key before it, and the plain value behind it. A quote is half of a token.
  static std::size_t half_tokens_of(char sign) {
    const auto is_any = [sign](std::string_view signs) { return signs.find(sign) != signs.npos; };
    if (sign == ' ' || (sign >= 'a' && sign <= 'z')) return 0;
    if (is_any(":,[{?")) return 4;
    if (is_any("]}!&*#-")) return 2;
    return is_any("\"'") ? 1 : 0;
  }

  std::string& text_;
  std::string_view source_;
  const Builder& builder_;
  std::size_t at_ = 0, values_ = 0, half_tokens_ = 0;
};

[[noreturn]] void fail_syntax(std::string_view text, std::string_view source, int line) {
  const auto cause = yaml_cause(text, line);
  const auto column = cause.column > 0 ? fmt::format(":{}", cause.column) : "";
  throw Error(fmt::format("{}:{}{}: {}", source, cause.line, column, cause.what), cause.remedy,
              Exit::usage);
}

std::vector<YamlDocument> read_stream(std::string_view given, std::string_view source,
                                      std::size_t largest, RepeatedKey repeated) {
  const auto decoded = from_utf16(given);
  std::string text(decoded ? *decoded : given);
  // YAML allows CR alone as a line break; yaml-cpp does not know it
  if (text.find('\n') == text.npos) std::ranges::replace(text, '\r', '\n');
  check_text(text, source, largest);
  Builder builder(source, repeated);
  MeteredText metered(text, source, builder);
  std::istream stream(&metered);
  try {
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) continue;
  } catch (const YAML::Exception& fault) {
    fail_syntax(text, source, fault.mark.is_null() ? 1 : fault.mark.line + 1);
  }
  return std::move(builder.documents);
}

}  // namespace

std::vector<YamlDocument> read_yaml(std::string_view text, std::string_view source) {
  return read_stream(text, source, kLargestRequest, RepeatedKey::refuse);
}

std::vector<YamlDocument> read_manifest_yaml(std::string_view text, std::string_view source) {
  return read_stream(text, source, kLargestManifest, RepeatedKey::last_wins);
}

std::optional<Json> first_mapping(std::string_view text, std::string_view source) {
  auto documents = read_yaml(text, source);
  if (documents.empty() || !documents.front().root.is_object()) return std::nullopt;
  return std::move(documents.front().root);
}

std::optional<Json> one_mapping(std::string_view text, std::string_view source) {
  auto documents = read_yaml(text, source);
  if (documents.size() != 1 || !documents.front().root.is_object()) return std::nullopt;
  return std::move(documents.front().root);
}

}  // namespace kcluster
