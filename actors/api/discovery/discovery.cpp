#include "actors/api/discovery/discovery.hpp"

#include <algorithm>
#include <span>
#include <vector>

#include "schema/base/contains.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::api {
namespace {

using schema::Kind;

constexpr size_t storage_hash_bytes = 8;

// Calls visit for each comma-separated word.
template <class Visit>
void each_word(std::string_view list, Visit visit) {
  while (!list.empty()) {
    auto comma = list.find(',');
    visit(list.substr(0, comma));
    list = comma == std::string_view::npos ? std::string_view() : list.substr(comma + 1);
  }
}

void words(json::Writer& out, std::string_view key, std::string_view list) {
  out.plain_key(key);
  out.begin_array();
  each_word(list, [&](std::string_view word) { out.text(word); });
  out.end_array();
}

void words(json::Writer& out, std::string_view key, std::span<const std::string_view> list) {
  if (list.empty()) return;
  out.plain_key(key);
  out.begin_array();
  for (auto word : list) out.text(word);
  out.end_array();
}

void put_member(json::Writer& out, std::string_view key, std::string_view value) {
  out.plain_key(key);
  out.text(value);
}

std::string group_version(std::string_view group, std::string_view version) {
  return group.empty() ? std::string(version) : std::string(group) + "/" + std::string(version);
}

// Groups, and versions within a group, are in the order of the table. The first version is the
// preferred one.
std::vector<std::string_view> groups_of(Kinds kinds) {
  std::vector<std::string_view> groups;
  for (const Kind& kind : kinds) {
    if (kind.group.empty()) continue;
    if (!contains(groups, kind.group)) groups.push_back(kind.group);
  }
  return groups;
}

std::vector<std::string_view> versions_of_group(Kinds kinds, std::string_view group) {
  std::vector<std::string_view> versions;
  for (const Kind& kind : kinds) {
    if (kind.group != group) continue;
    if (!contains(versions, kind.version)) versions.push_back(kind.version);
  }
  return versions;
}

std::vector<const Kind*> resources_of(Kinds kinds, std::string_view group,
                                      std::string_view version) {
  std::vector<const Kind*> found;
  for (const Kind& kind : kinds) {
    if (kind.group == group && kind.version == version) found.push_back(&kind);
  }
  std::sort(found.begin(), found.end(),
            [](const Kind* a, const Kind* b) { return a->plural < b->plural; });
  return found;
}

void write_group_version(json::Writer& out, std::string_view group, std::string_view version) {
  out.begin_object();
  put_member(out, "groupVersion", group_version(group, version));
  put_member(out, "version", version);
  out.end_object();
}

void write_group_body(json::Writer& out, Kinds kinds, std::string_view group) {
  auto versions = versions_of_group(kinds, group);
  put_member(out, "name", group);
  out.plain_key("versions");
  out.begin_array();
  for (auto version : versions) write_group_version(out, group, version);
  out.end_array();
  out.plain_key("preferredVersion");
  write_group_version(out, group, versions.front());
}

// Kubernetes 1.37 stores these kinds in an older version than the one that it prefers.
struct StorageVersion {
  std::string_view group, kind, version;
};
constexpr StorageVersion older_storage_versions[] = {
    {"apiextensions.k8s.io", "CustomResourceDefinition", "v1beta1"},
    {"certificates.k8s.io", "ClusterTrustBundle", "v1beta1"},
    {"certificates.k8s.io", "PodCertificateRequest", "v1beta1"},
    {"resource.k8s.io", "DeviceTaintRule", "v1beta2"},
    {"storagemigration.k8s.io", "StorageVersionMigration", "v1beta1"}};

std::string_view storage_version(const Kind& stored) {
  for (const auto& older : older_storage_versions)
    if (older.group == stored.group && older.kind == stored.kind) return older.version;
  return stored.version;
}

// Identifies the version in which objects are stored. Clients compare it to find out whether
// objects must be migrated. Kinds that are not stored have none. The form in which this program
// stores objects does not depend on the version, so this reports the version of Kubernetes.
void write_storage_version(json::Writer& out, const Kind& kind) {
  if (kind.verbs.find("watch") == std::string_view::npos) return;
  const Kind& stored = kind.stored ? *kind.stored : kind;
  std::string put_member(stored.group);
  ((put_member += '/') += storage_version(stored)) += '/';
  put_member += stored.kind;
  const auto digest = sha256(put_member);
  out.plain_key("storageVersionHash");
  out.base64({reinterpret_cast<const char*>(digest.data()), storage_hash_bytes});
}

void write_resource(json::Writer& out, const Kind& kind) {
  out.begin_object();
  put_member(out, "name", kind.plural);
  put_member(out, "singularName", kind.singular);
  out.plain_key("namespaced");
  out.boolean(kind.namespaced);
  put_member(out, "kind", kind.kind);
  words(out, "verbs", kind.verbs);
  words(out, "shortNames", kind.short_names);
  words(out, "categories", kind.categories);
  write_storage_version(out, kind);
  out.end_object();
}

bool serves_own_kind(const schema::Subresource& sub, const Kind& kind) {
  return sub.group == kind.group && sub.version == kind.version;
}

void write_subresource(json::Writer& out, const Kind& kind, const schema::Subresource& sub) {
  out.begin_object();
  put_member(out, "name", std::string(kind.plural) + "/" + std::string(sub.name));
  put_member(out, "singularName", "");
  out.plain_key("namespaced");
  out.boolean(kind.namespaced);
  if (!serves_own_kind(sub, kind)) {
    put_member(out, "group", sub.group);
    put_member(out, "version", sub.version);
  }
  put_member(out, "kind", sub.kind);
  words(out, "verbs", sub.verbs);
  out.end_object();
}

void write_response_kind(json::Writer& out, std::string_view group, std::string_view version,
                         std::string_view kind) {
  out.plain_key("responseKind");
  out.begin_object();
  put_member(out, "group", group);
  put_member(out, "version", version);
  put_member(out, "kind", kind);
  out.end_object();
}

void write_aggregated_resource(json::Writer& out, const Kind& kind) {
  out.begin_object();
  put_member(out, "resource", kind.plural);
  // Built-in kinds leave out the group and version where they are those of the resource.
  const bool is_built_in = kind.self.expired();
  write_response_kind(out, is_built_in ? "" : kind.group, is_built_in ? "" : kind.version,
                      kind.kind);
  put_member(out, "scope", kind.namespaced ? "Namespaced" : "Cluster");
  put_member(out, "singularResource", kind.singular);
  words(out, "verbs", kind.verbs);
  words(out, "shortNames", kind.short_names);
  words(out, "categories", kind.categories);
  if (!kind.subresources.empty()) {
    out.plain_key("subresources");
    out.begin_array();
    for (const auto& sub : kind.subresources) {
      out.begin_object();
      put_member(out, "subresource", sub.name);
      const bool implied = is_built_in && sub.group == kind.group && sub.version == kind.version;
      write_response_kind(out, implied ? "" : sub.group, implied ? "" : sub.version, sub.kind);
      words(out, "verbs", sub.verbs);
      out.end_object();
    }
    out.end_array();
  }
  out.end_object();
}

void write_aggregated_group(json::Writer& out, Kinds kinds, std::string_view group) {
  out.begin_object();
  out.plain_key("metadata");
  out.begin_object();
  if (!group.empty()) put_member(out, "name", group);

  out.end_object();
  out.plain_key("versions");
  out.begin_array();
  for (auto version : versions_of_group(kinds, group)) {
    out.begin_object();
    put_member(out, "version", version);
    out.plain_key("resources");
    out.begin_array();
    for (const Kind* kind : resources_of(kinds, group, version))
      write_aggregated_resource(out, *kind);
    out.end_array();
    put_member(out, "freshness", "Current");
    out.end_object();
  }
  out.end_array();
  out.end_object();
}

}  // namespace

std::string api_versions(std::string_view server_address) {
  json::Writer out;
  out.begin_object();
  put_member(out, "kind", "APIVersions");
  words(out, "versions", "v1");
  out.plain_key("serverAddressByClientCIDRs");
  out.begin_array();
  out.begin_object();
  put_member(out, "clientCIDR", "0.0.0.0/0");
  put_member(out, "serverAddress", server_address);
  out.end_object();
  out.end_array();
  out.end_object();
  return out.take();
}

std::string api_group_list(Kinds kinds) {
  json::Writer out;
  out.begin_object();
  put_member(out, "kind", "APIGroupList");
  put_member(out, "apiVersion", "v1");
  out.plain_key("groups");
  out.begin_array();
  for (auto group : groups_of(kinds)) {
    out.begin_object();
    write_group_body(out, kinds, group);
    out.end_object();
  }
  out.end_array();
  out.end_object();
  return out.take();
}

std::optional<std::string> api_group(Kinds kinds, std::string_view group) {
  if (group.empty() || versions_of_group(kinds, group).empty()) return std::nullopt;
  json::Writer out;
  out.begin_object();
  put_member(out, "kind", "APIGroup");
  put_member(out, "apiVersion", "v1");
  write_group_body(out, kinds, group);
  out.end_object();
  return out.take();
}

std::optional<std::string> api_resource_list(Kinds kinds, std::string_view group,
                                             std::string_view version) {
  auto resources = resources_of(kinds, group, version);
  if (resources.empty()) return std::nullopt;
  json::Writer out;
  out.begin_object();
  put_member(out, "kind", "APIResourceList");
  if (!group.empty()) put_member(out, "apiVersion", "v1");
  put_member(out, "groupVersion", group_version(group, version));
  out.plain_key("resources");
  out.begin_array();
  for (const Kind* kind : resources) {
    write_resource(out, *kind);
    for (const auto& sub : kind->subresources) write_subresource(out, *kind, sub);
  }
  out.end_array();
  out.end_object();
  return out.take();
}

std::string aggregated_discovery(Kinds kinds, bool core) {
  json::Writer out;
  out.begin_object();
  put_member(out, "kind", "APIGroupDiscoveryList");
  put_member(out, "apiVersion", "apidiscovery.k8s.io/v2");
  out.plain_key("metadata");
  out.begin_object();
  out.end_object();
  out.plain_key("items");
  out.begin_array();
  if (core) write_aggregated_group(out, kinds, "");
  if (!core) {
    for (auto group : groups_of(kinds)) write_aggregated_group(out, kinds, group);
  }
  out.end_array();
  out.end_object();
  return out.take();
}

bool wants_aggregated(std::string_view accept) {
  while (!accept.empty()) {
    auto comma = accept.find(',');
    auto clause = accept.substr(0, comma);
    if (clause.find("g=apidiscovery.k8s.io") != std::string_view::npos &&
        clause.find("v=v2") != std::string_view::npos &&
        clause.find("v=v2beta1") == std::string_view::npos &&
        clause.find("application/json") != std::string_view::npos)
      return true;
    accept = comma == std::string_view::npos ? std::string_view() : accept.substr(comma + 1);
  }
  return false;
}

}  // namespace shoal::api
