#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/replace_address.h"
#include "config/types.h"
#include "plan/drain.h"
#include "plan/rest.h"

namespace kcluster {

/// What is at a path.
struct FileState {
  enum class Kind { absent, file, link };
  Kind kind = Kind::absent;
  std::shared_ptr<const Secret> content =
      std::make_shared<const Secret>();  ///< of a link: its target
  unsigned mode = 0;
  unsigned uid = 0, gid = 0;

  bool operator==(const FileState& other) const {
    return kind == other.kind && content->reveal() == other.content->reveal();
  }
};

struct FileEdit {
  std::string path;
  FileState before, after;
};

/// One field of an API object; null: not set.
struct ObjectEdit {
  std::string path, pointer;
  Json before, after;
};

/// How a node is drained for a change, and uncordoned after it.
struct ChangeDrain {
  DrainPlan plan;
  std::string kubeconfig = {};  ///< "": the node's own credentials
};

/// A change of one node and of its cluster, worked out in full before anything is touched. It holds
/// both states of everything, so it can be continued without an API server, and its rollback is
/// the same change reversed.
struct NodeChange {
  std::string command;  ///< "kcluster reconfigure apply"
  std::string id;       ///< when it was planned: "20261225T101500Z"
  std::string node;
  bool control_plane = false;
  Duration limit = std::chrono::minutes(4);  ///< for components to become healthy

  std::vector<std::string> images;  ///< that the node does not run yet
  std::vector<FileEdit> files;
  AsidePlan restarts;    ///< of static pods
  bool kubelet = false;  ///< it has to read its files again
  bool proxy = false;    ///< this node's kube-proxy pod is replaced
  std::vector<ObjectEdit> objects;
  /// A journal only records that there is one; the rest comes from the flags of each run.
  std::optional<ChangeDrain> drain;

  std::string address_before, address_after;  ///< of a control plane that moves
  Json settings_before, settings_after;       ///< that other nodes have to follow; null: none
  bool forward_only =
      false;  ///< the previous state does not work: a failure leaves the change open
  bool undoing = false;

  bool empty() const { return files.empty() && objects.empty() && !kubelet; }
  bool restarts_pod(const std::string& component) const;
  bool writes(const std::string& path) const;
};

NodeChange reversed(NodeChange change);

/// For journals; with the file's content.
Json state_document(const FileState& state);
FileState parse_state(const Json& document);

/// Contains the files, and so private keys.
Json change_document(const NodeChange& change);
/// Throws for what change_document() did not write.
NodeChange parse_change(const Json& document);

}  // namespace kcluster
