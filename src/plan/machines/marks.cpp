#include "plan/machines/marks.h"

#include <algorithm>

#include "base/json_in.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"

namespace kcluster {
namespace {

bool has_taint(const Json& taints, const Json& taint) {
  return std::any_of(taints.begin(), taints.end(), [&](const Json& each) {
    return string_in(each, "/key") == string_in(taint, "/key") &&
           string_in(each, "/effect") == string_in(taint, "/effect");
  });
}

void replace_taints(const Json& before, const Json& wanted, Json& node) {
  const auto present = list_in(node, "/spec/taints");
  Json taints = Json::array();
  for (const auto& taint : present)
    if (std::count(wanted.begin(), wanted.end(), taint) > 0 ||
        (!has_taint(before, taint) && !has_taint(wanted, taint)))
      taints.push_back(taint);
  for (const auto& taint : wanted)
    if (!has_taint(taints, taint)) taints.push_back(taint);
  if (taints != present) node["spec"]["taints"] = taints;
}

/// The admission plugin NodeRestriction keeps kubelets from changing such a label.
bool is_restricted_label(const std::string& key) {
  const auto domain = "." + key.substr(0, key.find('/'));
  return key.find('/') != std::string::npos &&
         (domain.ends_with(".kubernetes.io") || domain.ends_with(".k8s.io"));
}

}  // namespace

Json machine_record(const MachineSpec& spec, const Json& node) {
  return {{"labels", spec.labels},
          {"taints", spec.taints},
          {"address", spec.address},
          {"uid", string_in(node, "/metadata/uid")}};
}

Json annotated_marks(const Json& node) {
  const auto& annotations = value_in(node, "/metadata/annotations");
  if (!annotations.contains(kAppliedAnnotation)) return {};
  const auto said = parse_json(string_in(annotations.at(kAppliedAnnotation), ""));
  Json marks{{"labels", Json::object()}};
  for (const auto& [key, value] : value_in(node, "/metadata/labels").items())
    if (value_in(said, "/labels").contains(key)) marks["labels"][key] = value;
  if (!value_in(said, "/taints").is_array()) return marks;
  marks["taints"] = Json::array();
  for (auto taint : list_in(node, "/spec/taints")) {
    taint.erase("timeAdded");
    if (has_taint(said.at("taints"), taint)) marks["taints"].push_back(taint);
  }
  return marks;
}

Json applied_marks(const MachineRecords& records, const std::string& machine, const Json& node) {
  if (records.contains(machine)) return records.at(machine);
  auto marks = annotated_marks(node);
  if (is_control_plane_node(node)) return marks;
  auto labels = Json::object();
  for (const auto& [key, value] : value_in(marks, "/labels").items())
    if (!is_restricted_label(key)) labels[key] = value;
  return {{"labels", labels}};
}

Json marked_node(Json node, const MachineSpec& spec, const Json& applied) {
  for (const auto& [key, value] : value_in(applied, "/labels").items())
    if (value_in(node, "/metadata/labels").contains(key)) node["metadata"]["labels"].erase(key);
  for (const auto& [key, value] : spec.labels.items()) node["metadata"]["labels"][key] = value;

  Json usual = Json::array();
  if (spec.control_plane)
    usual.push_back({{"key", names::control_plane_label}, {"effect", "NoSchedule"}});
  const auto& old = value_in(applied, "/taints");
  if (old.is_array() || spec.taints.is_array())
    replace_taints(old.is_array() ? old : usual, spec.taints.is_array() ? spec.taints : usual,
                   node);
  return node;
}

std::vector<std::string> removed_marks(const Json& before, const Json& after) {
  std::vector<std::string> marks;
  for (const auto& [key, value] : value_in(before, "/metadata/labels").items())
    if (!value_in(after, "/metadata/labels").contains(key)) marks.push_back("label " + key);
  for (const auto& taint : list_in(before, "/spec/taints"))
    if (!has_taint(list_in(after, "/spec/taints"), taint))
      marks.push_back("taint " + string_in(taint, "/key") + ":" + string_in(taint, "/effect"));
  return marks;
}

}  // namespace kcluster
