#include "actors/api/aggregator/rules/merged_discovery.hpp"

#include <algorithm>
#include <map>

#include "schema/kinds/custom/version_order.hpp"

namespace shoal::aggregator {
namespace {

using json::Members;
using json::Value;

std::string discovery_text(const Value& object, std::string_view key) {
  const Value* member = object.find(key);
  return std::string(member ? member->text_or_empty() : "");
}

json::Array texts_at(const Value& object, std::string_view key) {
  const Value* member = object.find(key);
  json::Array texts = member && member->is_array() ? member->elements() : json::Array();
  std::erase_if(texts, [](const Value& each) { return !each.is_text(); });
  return texts;
}

json::Array& array_at(Value& object, std::string_view key) {
  if (!object.find(key)) object.set(key, Value::array());
  return object.find(key)->elements();
}

// Returns the element that has this member, and adds it if there is none.
Value& element_with(json::Array& elements, const std::string& key, const Value& value) {
  for (Value& element : elements)
    if (const Value* found = element.find(key); found && *found == value) return element;
  return elements.emplace_back(Members{{key, value}});
}

void add_to_group(const ExtensionVersion& added, Value& group) {
  auto& versions = array_at(group, "versions");
  versions.push_back(
      Members{{"groupVersion", added.group + "/" + added.version}, {"version", added.version}});
  group.set("preferredVersion", versions.front());
}

void add_to_aggregated(const ExtensionVersion& added, Value& document) {
  const Members metadata{{"name", added.group}, {"creationTimestamp", Value()}};
  Value version(Members{{"version", added.version}});
  if (added.discovered) version.set("resources", added.discovered->resources);
  version.set("freshness", added.discovered ? "Current" : "Stale");
  array_at(element_with(array_at(document, "items"), "metadata", metadata), "versions")
      .push_back(std::move(version));
}

void add_to_openapi(const ExtensionVersion& added, Value& paths) {
  if (!added.discovered || !added.discovered->has_openapi) return;
  const std::string path = "apis/" + added.group + "/" + added.version;
  paths.set(path, Members{{"serverRelativeURL", "/openapi/v3/" + path}});
}

void sort_by_priority(std::vector<ExtensionVersion>& versions) {
  std::map<std::string, int32_t> groups;
  for (const auto& each : versions)
    groups[each.group] = std::max(groups[each.group], each.group_priority);
  std::sort(versions.begin(), versions.end(), [&](const auto& a, const auto& b) {
    if (groups[a.group] != groups[b.group]) return groups[a.group] > groups[b.group];
    if (a.group != b.group) return a.group < b.group;
    if (a.version_priority != b.version_priority) return a.version_priority > b.version_priority;
    return custom::is_preferred(a.version, b.version);
  });
}

}  // namespace

json::Array convert_resources(const Value& list, const std::string& group,
                              const std::string& version) {
  const Value* resources = list.find("resources");
  if (!resources || !resources->is_array()) return {};
  std::map<std::string, Value> by_name;
  for (const Value& listed : resources->elements()) {
    const std::string name = discovery_text(listed, "name"),
                      plural = name.substr(0, name.find('/'));
    if (plural.empty()) continue;
    const bool own = discovery_text(listed, "version").empty();
    const Members kind{{"group", own ? group : discovery_text(listed, "group")},
                       {"version", own ? version : discovery_text(listed, "version")},
                       {"kind", discovery_text(listed, "kind")}};
    const Value* namespaced = listed.find("namespaced");
    Value& resource = by_name[plural];
    resource.set("resource", plural);
    resource.set("scope", namespaced && *namespaced == Value(true) ? "Namespaced" : "Cluster");
    if (name != plural) {
      // Servers of custom metrics list subresources without their resource.
      if (!resource.find("responseKind")) resource.set("responseKind", Value::object());
      array_at(resource, "subresources")
          .push_back(Members{{"subresource", name.substr(plural.size() + 1)},
                             {"responseKind", kind},
                             {"verbs", texts_at(listed, "verbs")}});
      continue;
    }
    resource.set("responseKind", kind);
    resource.set("singularResource", discovery_text(listed, "singularName"));
    for (const auto* key : {"verbs", "shortNames", "categories"})
      resource.set(key, texts_at(listed, key));
  }
  json::Array converted;
  for (auto& [name, resource] : by_name) converted.push_back(std::move(resource));
  return converted;
}

void add_versions(std::vector<ExtensionVersion> versions, Value& document) {
  sort_by_priority(versions);
  const std::string kind = discovery_text(document, "kind");
  for (const auto& added : versions) {
    if (kind == "APIGroupDiscoveryList")
      add_to_aggregated(added, document);
    else if (kind == "APIGroupList")
      add_to_group(added, element_with(array_at(document, "groups"), "name", added.group));
    else if (kind == "APIGroup" && discovery_text(document, "name") == added.group)
      add_to_group(added, document);
    else if (Value* paths = document.find("paths"))
      add_to_openapi(added, *paths);
  }
}

}  // namespace shoal::aggregator
