// Chooses the next order of a node, and asks for the attachment of idle replicated volumes.

#include "node/operations/backup/volume_rules/dispatch.hpp"

#include <map>

#include "actors/cluster/backup/rules/schedule.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "node/operations/backup/volume_rules/claim.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t read_part_every_s = 86400;
constexpr size_t repository_id_digits = 24;
// The idle volumes of the cluster that are attached for a backup. Each has a client of Ceph, which
// needs memory. They have no pod and so no command. It takes two namespaces to fill the places.
constexpr int idle_attachments_max = 3;
constexpr int idle_attachments_of_namespace_max = 2;

const std::string* restore_request(const core::PersistentVolume& volume) {
  return volume.metadata.annotations.get(restore_annotation);
}

// An index of a view. Replicated volumes that no pod uses are also listed under any_node.
struct VolumesByNode {
  using Names = std::map<std::string, std::vector<std::string>>;  // of the volumes, by node
  Names to_restore;                                               // those with restore_annotation
  Names to_save;                                                  // all others

  static constexpr std::string_view sources[] = {"/persistentvolumes/",
                                                 "shoal.dev/replicatedvolumes/"};
  static VolumesByNode derive(const objects::View& view) {
    VolumesByNode index;
    for (const auto& volume : view.list<core::PersistentVolume>("")) {
      Names& names = restore_request(*volume) ? index.to_restore : index.to_save;
      const std::string& name = volume->metadata.name;
      const auto folder = controllers::local_folder_of(*volume);
      if (folder && controllers::has_folder(*volume)) names[folder->node].push_back(name);

      const std::string handle = replicated::handle_of(*volume);
      if (handle.empty()) continue;
      const auto data = view.get<replicated::ReplicatedVolume>("", handle);
      if (!data) continue;
      const auto& writer = data->status.writer;
      if (writer.phase == replicated::phase::mounted) names[writer.node].push_back(name);
      if (writer.pods.empty()) names[any_node].push_back(name);
    }
    return index;
  }
};

// `list` selects the volumes to save or those to restore. Lost volumes are left out.
std::vector<Source> sources_of_node(const objects::View& view, const std::string& node,
                                    VolumesByNode::Names VolumesByNode::* list) {
  const auto index = view.derived<VolumesByNode>();
  const VolumesByNode::Names& names = (*index).*list;
  if (!names.contains(node)) return {};

  std::vector<Source> sources;
  for (const std::string& name : names.at(node)) {
    auto source = source_of(view, name);
    if (source && !source->is_lost()) sources.push_back(std::move(*source));
  }
  return sources;
}

bool wants_backups(const objects::View& view, const Source& source) {
  return !is_excluded(*source.claim) && !is_being_deleted(view, *source.claim);
}

int64_t cluster_epoch_in(const objects::View& view) {
  return int64_t(view.snapshot().cluster_epoch().value);
}

objects::Operation new_repository(const Situation& situation, const Source& source,
                                  const std::string& salt) {
  const Repository empty{{.salt = salt, .created_s = situation.now_s, .node = situation.node},
                         repository_id(situation, source)};
  const Repository described = as_used_last(situation.view, empty, source);
  return objects::create_of(config_map_of(situation.view, described));
}

bool asks_for_attachment(const Source& source) {
  return source.volume->metadata.annotations.contains(replicated::backup_due_annotation);
}

// Any replica asks the controller to attach the idle volume that has waited longest for a backup.
std::optional<objects::Operation> request_for_attachment(const Situation& situation,
                                                         const std::string& salt) {
  std::multimap<int64_t, Source> due;            // by the time of the last attempt
  std::vector<std::string> attached_namespaces;  // one entry for each attached volume
  for (const Source& source : sources_of_node(situation.view, any_node, &VolumesByNode::to_save)) {
    const auto& status = source.data->status;
    if (asks_for_attachment(source)) {
      if (status.problem.empty()) attached_namespaces.push_back(source.claim->metadata.namespace_);
      continue;
    }
    const bool is_detached = status.writer.phase.empty();
    if (!is_detached || !wants_backups(situation.view, source)) continue;

    const auto repository = current_repository(situation, source);
    if (!repository) return new_repository(situation, source, salt);
    if (is_due(*repository, situation.settings, situation.now_s))
      due.emplace(repository->attempted_s, source);
  }
  if (std::ssize(attached_namespaces) >= idle_attachments_max) return std::nullopt;

  for (const auto& [attempted_s, source] : due) {
    const auto places = std::ranges::count(attached_namespaces, source.claim->metadata.namespace_);
    if (places >= idle_attachments_of_namespace_max) continue;

    core::PersistentVolume volume = *source.volume;
    volume.metadata.annotations[replicated::backup_due_annotation] = "true";
    return objects::update_of(std::move(volume));
  }
  return std::nullopt;
}

// The request is withdrawn when the node that has the volume finds nothing to do.
std::optional<objects::Operation> end_of_attachment(const Situation& situation,
                                                    const std::vector<Source>& sources) {
  for (const Source& source : sources) {
    if (!asks_for_attachment(source)) continue;
    const auto repository = current_repository(situation, source);
    const bool still_due = repository && is_due(*repository, situation.settings, situation.now_s);
    if (still_due && wants_backups(situation.view, source)) continue;

    core::PersistentVolume volume = *source.volume;
    volume.metadata.annotations.erase(replicated::backup_due_annotation);
    return objects::update_of(std::move(volume));
  }
  return std::nullopt;
}

void set_source(Order& order, const Source& source) {
  order.ticket.volume = source.volume->metadata.name;
  order.ticket.epoch = source.epoch();
  order.folder = source.folder;
  order.is_replicated = source.is_replicated;
  order.namespace_ = source.claim->metadata.namespace_;
}

// Returns nothing if the backup must wait.
std::optional<Order> backup_order(const Situation& situation, const Source& source,
                                  const Repository& repository, const Busy& busy) {
  Order order = order_for(situation, repository);
  if (source.volume) set_source(order, source);
  if (std::ranges::count(busy.volumes, order.ticket.volume) > 0) return std::nullopt;
  if (std::ranges::count(busy.namespaces, order.namespace_) > 0) return std::nullopt;

  if (is_part_due(repository, situation.now_s))
    order.read_part = repository.parts_read % check_parts + 1;
  if (!source.volume) return order;

  const auto pool = situation.view.get<replicated::StoragePool>("", replicated::pool_name);
  if (pool && source.is_replicated)
    for (const auto& monitor : pool->status.monitors) order.monitors.push_back(monitor.address);

  const auto complete = with_command(std::move(order), situation.view, source, repository);
  const bool pod_is_busy = complete && std::ranges::count(busy.pods, complete->pod_uid) > 0;
  return pod_is_busy ? std::nullopt : complete;
}

Dispatch restore_of(const Situation& situation, const Source& source) {
  const auto refuse = [&](const std::string& error) {
    return Dispatch{.write = end_restore(*source.volume, {.error = error})};
  };
  const bool claim_is_deleted = !source.claim->metadata.deletionTimestamp.is_zero();
  if (claim_is_deleted || is_being_deleted(situation.view, *source.claim))
    return refuse("the claim is being deleted");

  const std::string& request = *restore_request(*source.volume);
  const auto repository = repository_to_restore(situation.view, source);
  const auto at_s = parse_integer<int64_t>(split_at(request, ' ').back());
  if (!repository || !at_s) return refuse("the claim's namespace has no such backup");
  if (repository->is_damaged) return refuse(repository->error);

  Order order = order_for(situation, *repository);
  set_source(order, source);
  order.ticket.restores = true;
  order.ticket.request = request;
  order.at_s = *at_s;
  return {.order = std::move(order)};
}

}  // namespace

Dispatch next_backup(const Situation& situation, std::vector<std::string> images,
                     const std::string& salt, const Busy& busy) {
  auto sources = sources_of_node(situation.view, situation.node, &VolumesByNode::to_save);
  Dispatch next{.write = end_of_attachment(situation, sources)};
  if (!next.write && situation.is_self) next.write = request_for_attachment(situation, salt);

  std::erase_if(sources, [&](const Source& each) { return !wants_backups(situation.view, each); });
  if (!images.empty()) sources.emplace_back();

  int64_t chosen_attempted_s = INT64_MAX;
  for (const Source& source : sources) {
    const auto repository = current_repository(situation, source);
    if (!repository) {
      if (!next.write) next.write = new_repository(situation, source, salt);
      continue;
    }
    const bool has_waited_longer = repository->attempted_s < chosen_attempted_s;
    if (!has_waited_longer || !is_due(*repository, situation.settings, situation.now_s)) continue;

    if (auto order = backup_order(situation, source, *repository, busy)) {
      next.order = std::move(order);
      chosen_attempted_s = repository->attempted_s;
    }
  }

  if (next.order && is_for_images(next.order->ticket))
    next.order->ticket.images = std::move(images);
  return next;
}

Dispatch next_restore(const Situation& situation, const Busy& busy) {
  const auto sources = sources_of_node(situation.view, situation.node, &VolumesByNode::to_restore);
  for (const Source& source : sources)
    if (std::ranges::count(busy.volumes, source.volume->metadata.name) == 0)
      return restore_of(situation, source);
  return {};
}

Order order_for(const Situation& situation, const Repository& repository) {
  const Bucket& bucket = *situation.settings.bucket;
  return {.ticket = {.repository = repository.id,
                     .bucket = bucket.location(),
                     .request = repository.request,
                     .attempt = repository.attempts,
                     .began_s = situation.now_s},
          .endpoint = bucket.endpoint,
          .bucket = bucket.name,
          .prefix = bucket.prefix,
          .ca_pem = bucket.ca_pem,
          .keep = situation.settings.retention.newest,
          .keep_daily = situation.settings.retention.days,
          .recorded = repository.content.backups,
          .record_is_outdated = repository.cluster_epoch != cluster_epoch_in(situation.view)};
}

bool has_volume_work(const objects::View& view, const std::string& node, bool restores) {
  const auto index = view.derived<VolumesByNode>();
  return restores ? index->to_restore.contains(node) : index->to_save.contains(node);
}

bool is_due(const Repository& repository, const Settings& settings, int64_t now_s) {
  if (repository.is_damaged) return false;
  if (repository.attempted_s == now_s) return false;  // bounds the writes that a worker can cause
  if (repository.has_open_request()) return true;
  if (settings.interval_s == 0) return false;

  if (repository.failures > 0)
    return has_passed(retry_delay_s(int(repository.failures)), repository.attempted_s, now_s);
  if (repository.bucket != settings.bucket->location()) return true;
  return has_passed(settings.interval_s, repository.good_s, now_s);
}

bool is_part_due(const Repository& repository, int64_t began_s) {
  return has_passed(read_part_every_s, repository.part_read_s, began_s);
}

bool has_passed(int64_t duration_s, int64_t since_s, int64_t now_s) {
  return std::abs(now_s - since_s) >= duration_s;
}

std::string repository_id(const Situation& situation, const Source& source) {
  const std::string subject = source.volume
                                  ? source.volume->metadata.uid + " " + source.claim->metadata.uid
                                  : situation.node;
  return sha256_hex(situation.series + " " + subject).substr(0, repository_id_digits);
}

std::optional<Repository> current_repository(const Situation& situation, const Source& source) {
  return find_repository(situation.view, repository_id(situation, source));
}

std::optional<Repository> repository_to_restore(const objects::View& view, const Source& source) {
  const std::string* request = restore_request(*source.volume);
  if (!request) return std::nullopt;

  const auto repository = find_repository(view, request->substr(0, request->find(' ')));
  const std::string& namespace_ = source.claim->metadata.namespace_;
  const bool is_of_namespace = repository && repository->claim.starts_with(namespace_ + "/");
  return is_of_namespace ? repository : std::nullopt;
}

Repository as_used_last(const objects::View& view, Repository repository, const Source& source) {
  if (source.volume) describe_claim(repository, source);
  repository.cluster_epoch = cluster_epoch_in(view);

  for (const Repository& other : all_repositories(view))
    if (other.claim == repository.claim && other.id != repository.id)
      repository.rank = std::max(repository.rank, other.rank + 1);
  return repository;
}

objects::Operation end_restore(core::PersistentVolume volume, const OrderResult& result) {
  volume.metadata.annotations.erase(restore_annotation);
  volume.metadata.annotations[restored_annotation] = node::print_message(result);
  return objects::update_of(std::move(volume));
}

}  // namespace shoal::backup
