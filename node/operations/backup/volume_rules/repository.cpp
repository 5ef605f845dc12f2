// Reads repositories and sources from a view, and converts a repository to its ConfigMap.

#include "node/operations/backup/volume_rules/repository.hpp"

#include <map>
#include <set>

#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::backup {
namespace {

constexpr size_t folder_suffix_digits = 8;

// The entry claim-uid stores the JSON field claim_uid.
std::string entry_name(std::string field) {
  std::ranges::replace(field, '_', '-');
  return field;
}

// A ConfigMap has only texts. The JSON of an empty state tells which of them contain JSON.
Result<RepositoryState> parse_state(const Entries& entries) {
  json::Value state = node::message_to_json(RepositoryState());
  for (json::Member& field : state.members()) {
    const std::string name = entry_name(field.key);
    const std::string* text = entries.get(name);
    if (!text) return Status(Code::invalid, "the entry " + name + " is missing");

    field.value = field.value.is_text() ? json::Value(*text) : json::parse_or_null(*text);
    if (field.value.is_null()) return Status(Code::invalid, "the entry " + name + " is malformed");
  }
  return node::message_from_json<RepositoryState>(state);
}

Repository repository_in(const core::ConfigMap& map) {
  const std::string id = map.metadata.name.substr(std::string_view(repository_prefix).size());
  auto state = parse_state(map.data);
  if (state.ok()) return {std::move(*state), id};

  // These entries let `shoal volume list` show the error beside its claim.
  Entries entries = map.data;
  RepositoryState damaged{.node = entries["node"],
                          .claim = entries["claim"],
                          .claim_uid = entries["claim-uid"],
                          .error = "the ConfigMap kube-system/" + map.metadata.name +
                                   " is damaged, so repair it: " + state.status().message()};
  return {std::move(damaged), id, /*is_damaged=*/true};
}

std::string images_key(const std::string& node) {
  return "node/" + node;
}

bool was_used_after(const Repository& repository, const std::optional<Repository>& other) {
  if (!other) return true;
  if (repository.rank != other->rank) return repository.rank > other->rank;
  return repository.created_s > other->created_s;
}

// Fills `current` and `best`. The key is the uid of a claim, or images_key().
std::map<std::string, Coverage> known_coverage(const objects::View& view,
                                               const std::string& bucket) {
  std::map<std::string, Coverage> known;
  for (const Repository& each : all_repositories(view)) {
    Coverage& coverage = known[each.claim.empty() ? images_key(each.node) : each.claim_uid];
    if (was_used_after(each, coverage.current)) coverage.current = each;

    const bool has_backup = each.bucket == bucket && each.good_s > 0;
    if (has_backup && was_used_after(each, coverage.best)) coverage.best = each;
  }
  return known;
}

}  // namespace

// If an administrator deletes the ConfigMap, the next one has the same id but another password.
std::string Repository::folder() const {
  return "volumes/" + id + "-" + sha256_hex(salt).substr(0, folder_suffix_digits) + "/";
}

core::ConfigMap config_map_of(const objects::View& view, const Repository& repository) {
  const std::string name = repository_prefix + repository.id;
  const auto old = view.get<core::ConfigMap>(objects_namespace, name);
  const std::string* old_salt = old ? old->data.get("salt") : nullptr;
  const bool keeps_salt = !old || (old_salt && *old_salt == repository.salt);
  SHOAL_INVARIANT(keeps_salt && !repository.is_damaged,
                  "a write must not lose the salt, without which no backup can be opened");

  core::ConfigMap map = old ? *old : core::ConfigMap();
  map.metadata.namespace_ = objects_namespace;
  map.metadata.name = name;
  map.metadata.labels[repository_label] = "true";

  const json::Value state = node::message_to_json<RepositoryState>(repository);
  for (const auto& [field, value] : state.members())
    map.data[entry_name(field)] = value.is_text() ? value.text() : json::print(value);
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
    return Source{.volume = volume, .claim = claim, .node = folder->node, .folder = folder->name};

  const std::string handle = replicated::handle_of(*volume);
  if (handle.empty()) return std::nullopt;
  Source source{.volume = volume,
                .claim = claim,
                .folder = replicated::mount_point(handle) + "/" + replicated::data_folder,
                .is_replicated = true};
  const auto data = view.get<replicated::ReplicatedVolume>("", handle);
  if (!data || view.derived<replicated::Space>()->is_lost(*data)) return source;

  source.data = data;
  const auto& writer = data->status.writer;
  if (writer.phase == replicated::phase::mounted) source.node = writer.node;
  return source;
}

std::optional<Source> held_source(const objects::View& view, const std::string& node,
                                  const Ticket& ticket) {
  const auto source = source_of(view, ticket.volume);
  const bool is_held = source && source->node == node && source->epoch() == ticket.epoch;
  return is_held ? source : std::nullopt;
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
    coverage.is_lost = source->is_lost();
    coverage.is_being_restored = source->volume->metadata.annotations.contains(restore_annotation);
    coverage.size = controllers::storage_in(source->volume->spec.capacity).to_string();
  }
  return all;
}

std::vector<Coverage> coverage_of_images(const objects::View& view, const std::string& bucket) {
  std::set<std::string> nodes;
  for (const auto& image : view.list<images::PushedImage>(""))
    nodes.insert(image->status.nodes.begin(), image->status.nodes.end());

  auto known = known_coverage(view, bucket);
  std::vector<Coverage> all;
  for (const std::string& node : nodes) {
    Coverage& coverage = all.emplace_back(std::move(known[images_key(node)]));
    coverage.node = node;
  }
  return all;
}

}  // namespace shoal::backup
