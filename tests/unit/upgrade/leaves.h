#pragma once
#include <map>
#include <string>
#include <vector>

#include "base/json.h"
#include "host/files.h"

/// Compares a node before and after a command, field by field, without the product's own merge.
namespace kcluster {

/// Files and API objects by their paths.
using Documents = std::map<std::string, Json>;

/// Every value of a document, by a name that does not depend on its position in a list:
/// "/spec/containers/etcd/command/--data-dir".
using Leaves = std::map<std::string, Json>;

Leaves leaves_of(const Json& document);
/// null: there is none.
Json leaf(const Leaves& leaves, const std::string& name);

/// What a file says: YAML is parsed, a certificate is its subject, names and usages, and a file of
/// flags is their list. Of keys and serial numbers one can only see whether they have changed.
Json document_of(const std::string& path, const std::string& text);

/// /etc/kubernetes and the kubelet's files, each as its document_of() with "mode" and "owner".
/// Links are followed.
Documents node_documents(const Files& files);

struct BeforeAndAfter {
  Documents before, after;
};

/// A text that a command may replace wherever it stands whole, such as the node's address.
struct AllowedSubstitution {
  std::string from, to;
};

struct LeafChange {
  std::string path, name;  ///< of the document, and of the leaf
  Json was, is;
};

/// One line for each.
std::string difference_lines(const std::vector<LeafChange>& differences);

/// All leaves that have changed.
std::vector<LeafChange> differences(const BeforeAndAfter& run);

/// What a command changed on an edited node, except for the substitutions and for what it changed
/// in the same way in its `usual` run, on an unedited node.
std::vector<LeafChange> extra_changes(const BeforeAndAfter& usual, const BeforeAndAfter& edited,
                                      const std::vector<AllowedSubstitution>& substitutions = {});

/// The changes of the `usual` run that are missing on the edited node, in fields that nobody
/// edited.
std::vector<LeafChange> missing_changes(const BeforeAndAfter& usual, const BeforeAndAfter& edited);

}  // namespace kcluster
