#include "node/operations/backup/volume_rules/repository.hpp"

#include <map>
#include <set>

#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::backup {
namespace {

constexpr std::pair<const char*, std::string Repository::*> text_entries[] = {
    {"salt", &Repository::salt},
    {"node", &Repository::node},
    {"claim", &Repository::claim},
    {"claim-uid", &Repository::claim_uid},
    {"size", &Repository::size},
    {"class", &Repository::storage_class},
    {"access-mode", &Repository::access_modes},
    {"claim-metadata", &Repository::claim_metadata},
    {"activity", &Repository::activity},
    {"reclaim-policy", &Repository::reclaim_policy},
    {"request", &Repository::request},
    {"served", &Repository::served},
    {"error", &Repository::error},
    {"bucket", &Repository::bucket}};
constexpr std::pair<const char*, int64_t Repository::*> number_entries[] = {
    {"created", &Repository::created_s},
    {"rank", &Repository::rank},
    {"cluster-epoch", &Repository::cluster_epoch},
    {"command-unfinished", &Repository::command_unfinished},
    {"activity-began", &Repository::activity_s},
    {"alive", &Repository::alive_s},
    {"attempts", &Repository::attempts},
    {"attempted", &Repository::attempted_s},
    {"failures", &Repository::failures},
    {"good", &Repository::good_s},
    {"reads", &Repository::reads},
    {"read", &Repository::read_s}};

Repository repository_in(const core::ConfigMap& map) {
  const auto entry = [&](const char* name) {
    return map.data.contains(name) ? *map.data.get(name) : "";
  };
  Repository repository{.id = map.metadata.name.substr(std::string_view(repository_prefix).size())};
  for (const auto& [name, field] : text_entries) repository.*field = entry(name);
  for (const auto& [name, field] : number_entries)
    repository.*field = parse_integer<int64_t>(entry(name)).value_or(0);
  const json::Value content = json::parse_or_null(entry("content"));
  repository.backups = good_backups_in(json::list_at(content, "snapshots"));
  repository.bytes = json::integer_at(content, "bytes");
  repository.images = json::texts_at(content, {"images"});
  return repository;
}

// By the uid of the claim, or by the node of the images.
std::map<std::string, Coverage> known_coverage(const objects::View& view,
                                               const std::string& bucket) {
  std::map<std::string, Coverage> known;
  for (const auto& each : all_repositories(view)) {
    Coverage& coverage = known[each.claim.empty() ? "node/" + each.node : each.claim_uid];
    const auto follows = [&](const std::optional<Repository>& other) {
      return !other ||
             std::pair(each.rank, each.created_s) > std::pair(other->rank, other->created_s);
    };
    if (follows(coverage.current)) coverage.current = each;
    if (each.bucket == bucket && each.good_s > 0 && follows(coverage.best)) coverage.best = each;
  }
  return known;
}

}  // namespace

// If an administrator deletes the ConfigMap, the next one has the same id but another password.
std::string Repository::folder() const {
  return "volumes/" + id + "-" + sha256_hex(salt).substr(0, 8) + "/";
}

core::ConfigMap config_map_of(const objects::View& view, const Repository& repository) {
  const auto old = view.get<core::ConfigMap>(objects_namespace, repository_prefix + repository.id);
  core::ConfigMap map = old ? *old : core::ConfigMap();
  map.metadata.namespace_ = objects_namespace;
  map.metadata.name = repository_prefix + repository.id;
  map.metadata.labels[repository_label] = "true";
  for (const auto& [name, field] : text_entries) map.data[name] = repository.*field;
  for (const auto& [name, field] : number_entries)
    map.data[name] = std::to_string(repository.*field);
  map.data["content"] = json::print(json::Members{{"snapshots", json_of(repository.backups)},
                                                  {"bytes", repository.bytes},
                                                  {"images", json_list(repository.images)}});
  return map;
}

std::optional<Repository> find_repository(const objects::View& view, const std::string& id) {
  const auto map = view.get<core::ConfigMap>(objects_namespace, repository_prefix + id);
  return map ? std::optional(repository_in(*map)) : std::nullopt;
}

std::vector<Repository> all_repositories(const objects::View& view) {
  std::vector<Repository> all;
  for (const auto& map : view.list<core::ConfigMap>(objects_namespace))
    if (map->metadata.name.starts_with(repository_prefix)) all.push_back(repository_in(*map));
  return all;
}

std::optional<Source> source_of(const objects::View& view, const std::string& name) {
  const auto volume = view.get<core::PersistentVolume>("", name);
  if (!volume || !volume->spec.claimRef) return std::nullopt;
  const auto& reference = *volume->spec.claimRef;
  const auto claim = view.get<core::PersistentVolumeClaim>(reference.namespace_, reference.name);
  if (!claim || claim->metadata.uid != reference.uid) return std::nullopt;
  if (const auto folder = controllers::local_folder_of(*volume))
    return Source{volume, claim, folder->node, folder->name};
  using namespace replicated;
  const std::string handle = handle_of(*volume);
  if (handle.empty()) return std::nullopt;
  Source source{volume, claim, "", mount_point(handle) + "/" + data_folder, true};
  const auto data = view.get<ReplicatedVolume>("", handle);
  if (!data || view.derived<Space>()->is_lost(*data)) return source;
  source.data = data;
  if (data->status.writer.phase == phase::mounted) source.node = data->status.writer.node;
  return source;
}

bool is_excluded(const core::PersistentVolumeClaim& claim) {
  if (const auto* wanted = claim.metadata.annotations.get(backup_annotation))
    return *wanted == "false";
  // The claims of a StatefulSet belong to their pod only while it is scaled down.
  return std::ranges::count(claim.metadata.ownerReferences, "Pod", &meta::OwnerReference::kind) > 0;
}

bool is_being_deleted(const objects::View& view, const core::PersistentVolumeClaim& claim) {
  const auto home = view.get<core::Namespace>("", claim.metadata.namespace_);
  return home && !home->metadata.deletionTimestamp.is_zero();
}

std::string full_name(const core::PersistentVolumeClaim& claim) {
  return claim.metadata.namespace_ + "/" + claim.metadata.name;
}

std::vector<Coverage> coverage_of_claims(const objects::View& view, const std::string& bucket) {
  auto known = known_coverage(view, bucket);
  std::vector<Coverage> all;
  for (const auto& claim : view.list<core::PersistentVolumeClaim>("")) {
    if (claim->status.phase != "Bound" && claim->status.phase != "Lost") continue;
    Coverage& coverage = all.emplace_back(std::move(known[claim->metadata.uid]));
    coverage.claim = full_name(*claim);
    coverage.excluded = is_excluded(*claim);
    coverage.is_being_deleted = is_being_deleted(view, *claim);
    const auto source = source_of(view, claim->spec.volumeName);
    if (!source || source->claim->metadata.uid != claim->metadata.uid) continue;
    coverage.node = source->is_replicated ? any_node : source->node;
    coverage.is_lost = source->is_replicated && !source->data;
    coverage.is_being_restored = source->volume->metadata.annotations.contains(restore_annotation);
    coverage.size = controllers::storage_in(source->volume->spec.capacity).to_string();
  }
  return all;
}

std::vector<Coverage> coverage_of_images(const objects::View& view, const std::string& bucket) {
  auto known = known_coverage(view, bucket);
  std::set<std::string> nodes;
  for (const auto& image : view.list<images::PushedImage>(""))
    nodes.insert(image->status.nodes.begin(), image->status.nodes.end());
  std::vector<Coverage> all;
  for (const auto& node : nodes) all.emplace_back(std::move(known["node/" + node])).node = node;
  return all;
}

}  // namespace shoal::backup
