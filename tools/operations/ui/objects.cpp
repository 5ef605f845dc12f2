#include "tools/operations/ui/objects.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::ui {
namespace {

constexpr const char* as_table = "application/json;as=Table;v=v1;g=meta.k8s.io";

std::string group_of(const std::string& api_version) {
  const size_t slash = api_version.find('/');
  return slash == std::string::npos ? "" : api_version.substr(0, slash);
}

std::string path_of(const std::string& api_version) {
  return (api_version == "v1" ? "/api/" : "/apis/") + http::percent_encode(api_version, true);
}

Result<json::Value> get_json(const Get& get, const std::string& target,
                             const std::string& accept = "") {
  SHOAL_ASSIGN(const auto body, get(target, accept));
  return json::parse(body);
}

void add_resources(const json::Value& list, const std::string& api_version,
                   std::vector<Resource>& resources) {
  const std::string group = group_of(api_version);
  for (const auto& entry : list_at(list, "resources")) {
    const std::string plural = text_at(entry, "name");
    const std::string id = group.empty() ? plural : plural + "." + group;
    const bool stored = std::ranges::count(list_at(entry, "verbs"), json::Value("watch")) > 0;
    if (!stored || id == "events" || id == "events.events.k8s.io" || !check_segment(plural).ok() ||
        std::ranges::count(resources, id, &Resource::id) > 0)
      continue;
    resources.push_back({id, api_version, text_at(entry, "kind"), plural,
                         at(entry, "namespaced") == json::Value(true)});
    for (const auto& name : list_at(entry, "shortNames"))
      resources.back().short_names.emplace_back(name.text_or_empty());
  }
}

json::Value object_of(const Resource& resource, const json::Array& headings,
                      const json::Value& row) {
  const auto& metadata = at(at(row, "object"), "metadata");
  const auto& cells = list_at(row, "cells");
  json::Array columns;
  for (size_t i = 0; i < std::min(cells.size(), headings.size()); ++i)
    columns.emplace_back(json::Array{at(headings[i], "name"), cells[i]});
  return json::Members{{"resource", resource.id},
                       {"kind", resource.kind},
                       {"namespace", text_at(metadata, "namespace")},
                       {"name", text_at(metadata, "name")},
                       {"uid", text_at(metadata, "uid")},
                       {"deleting", at(metadata, "deletionTimestamp").is_text()},
                       {"owners", list_at(metadata, "ownerReferences")},
                       {"columns", std::move(columns)}};
}

struct Rows {
  json::Array objects;
  bool truncated = false;
};

// An empty name means all objects.
Result<Rows> read_rows(const Get& get, const Resource& resource, const std::string& namespace_,
                       const std::string& name) {
  std::string target = path_of(resource.api_version);
  if (resource.namespaced && !namespace_.empty()) {
    SHOAL_TRY(check_segment(namespace_));
    target += "/namespaces/" + http::percent_encode(namespace_, false);
  }
  target += "/" + http::percent_encode(resource.plural, false);
  if (!name.empty()) target += "/" + http::percent_encode(name, false);
  target += "?resourceVersion=0";
  if (name.empty()) target += "&limit=" + std::to_string(listed_objects_max);
  SHOAL_ASSIGN(const auto table, get_json(get, target, as_table));
  const auto& found = list_at(table, "rows");
  Rows rows;
  for (size_t i = 0; i < std::min(found.size(), listed_objects_max); ++i)
    rows.objects.push_back(object_of(resource, list_at(table, "columnDefinitions"), found[i]));
  rows.truncated =
      found.size() > listed_objects_max || !text_at(at(table, "metadata"), "continue").empty();
  return rows;
}

Result<json::Value> read_object(const Get& get, const Resource& resource,
                                const std::string& namespace_, const std::string& name) {
  SHOAL_TRY(check_segment(name));
  if (resource.namespaced && namespace_.empty())
    return Status(Code::bad_request, "the namespace of " + name + " is missing");
  SHOAL_ASSIGN(auto rows, read_rows(get, resource, namespace_, name));
  if (rows.objects.empty()) return Status(Code::not_found, name + " was not found");
  return std::move(rows.objects.front());
}

// Follows owner references in both directions. They may form cycles, so it visits each uid once.
class RelativesSearch {
 public:
  RelativesSearch(const Get& get, const std::vector<Resource>& resources)
      : get_(get), resources_(resources) {}

  json::Value run(const json::Value& object) {
    visited_.insert(text_at(object, "uid"));
    index_by_owner(text_at(object, "namespace"));
    add_owners(object, 1);
    add_dependents(object, 1);
    return json::Value(json::Members{{"object", object},
                                     {"owners", owners_},
                                     {"dependents", dependents_},
                                     {"truncated", truncated_},
                                     {"unread", unread_}});
  }

 private:
  // An object in a namespace can own only objects in that namespace.
  void index_by_owner(const std::string& namespace_) {
    for (const auto& resource : resources_) {
      if (!namespace_.empty() && !resource.namespaced) continue;
      const auto rows = read_rows(get_, resource, namespace_, "");
      if (!rows.ok()) {
        unread_.emplace_back(resource.id);
        continue;
      }
      truncated_ |= rows->truncated;
      for (const auto& object : rows->objects)
        for (const auto& owner : list_at(object, "owners"))
          by_owner_[text_at(owner, "uid")].push_back(object);
    }
  }

  Result<json::Value> read_owner(const json::Value& reference, const std::string& namespace_) {
    const auto resource = std::ranges::find_if(resources_, [&](const Resource& each) {
      return each.kind == text_at(reference, "kind") &&
             group_of(each.api_version) == group_of(text_at(reference, "apiVersion"));
    });
    if (resource == resources_.end()) return Status(Code::not_found, "the kind does not exist");
    SHOAL_ASSIGN(auto owner, read_object(get_, *resource, namespace_, text_at(reference, "name")));
    if (text_at(owner, "uid") != text_at(reference, "uid"))
      return Status(Code::not_found, "the owner was deleted; another object has its name");
    return owner;
  }

  bool has_room(const json::Array& found, size_t depth) {
    const bool room = found.size() < dependents_max && depth <= generations_max;
    truncated_ |= !room;
    return room;
  }

  void add_owners(const json::Value& object, size_t depth) {
    for (const auto& reference : list_at(object, "owners")) {
      if (!visited_.insert(text_at(reference, "uid")).second || !has_room(owners_, depth)) continue;
      const auto owner = read_owner(reference, text_at(object, "namespace"));
      owners_.push_back(owner.ok() ? *owner : reference);
      owners_.back().set("depth", static_cast<int64_t>(depth));
      if (owner.ok())
        add_owners(*owner, depth + 1);
      else
        owners_.back().set("problem", owner.status().message());
    }
  }

  void add_dependents(const json::Value& object, size_t depth) {
    for (const auto& dependent : by_owner_[text_at(object, "uid")]) {
      if (!visited_.insert(text_at(dependent, "uid")).second || !has_room(dependents_, depth))
        continue;
      dependents_.push_back(dependent);
      dependents_.back().set("depth", static_cast<int64_t>(depth));
      add_dependents(dependent, depth + 1);
    }
  }

  const Get& get_;
  const std::vector<Resource>& resources_;
  std::map<std::string, json::Array> by_owner_;  // by the uid of the owner
  std::set<std::string> visited_;
  json::Array owners_, dependents_, unread_;
  bool truncated_ = false;
};

}  // namespace

Status check_segment(const std::string& name) {
  if (name.empty() || name == "." || name == ".." || name.find_first_of("/%") != name.npos)
    return {Code::bad_request, "'" + name + "' is not a valid name"};
  return {};
}

Result<std::vector<Resource>> discover_resources(const Get& get) {
  std::vector<Resource> resources;
  SHOAL_ASSIGN(const auto core, get_json(get, path_of("v1")));
  add_resources(core, "v1", resources);
  SHOAL_ASSIGN(const auto groups, get_json(get, "/apis"));
  for (const auto& group : list_at(groups, "groups")) {
    // The preferred version comes first.
    for (const auto& version : list_at(group, "versions")) {
      const std::string api_version = text_at(version, "groupVersion");
      if (const auto list = get_json(get, path_of(api_version)); list.ok())
        add_resources(*list, api_version, resources);
    }
  }
  return resources;
}

Result<json::Value> list_objects(const Get& get, const Resource& resource,
                                 const std::string& namespace_) {
  SHOAL_ASSIGN(auto rows, read_rows(get, resource, namespace_, ""));
  return json::Value(
      json::Members{{"items", std::move(rows.objects)}, {"truncated", rows.truncated}});
}

Result<json::Value> relatives_of(const Get& get, const std::vector<Resource>& resources,
                                 const Resource& resource, const std::string& namespace_,
                                 const std::string& name) {
  SHOAL_ASSIGN(const auto object, read_object(get, resource, namespace_, name));
  return RelativesSearch(get, resources).run(object);
}

}  // namespace shoal::ui
