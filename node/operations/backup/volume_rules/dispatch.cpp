#include "node/operations/backup/volume_rules/dispatch.hpp"

#include <fmt/format.h>

#include <map>

#include "actors/cluster/backup/rules/schedule.hpp"
#include "actors/cluster/backup/rules/signature.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "node/operations/backup/volume_rules/claim.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t read_every_s = 86400;
// The idle volumes of the cluster that are attached for a backup. Each has a client of Ceph, which
// needs memory. They have no pod and so no command. It takes two namespaces to fill the places.
constexpr int idle_attachments_max = 3, idle_attachments_of_namespace_max = 2;
constexpr std::string_view restic_folders[] = {"data", "index", "keys", "snapshots"};

const std::string* restore_request(const core::PersistentVolume& volume) {
  return volume.metadata.annotations.get(restore_annotation);
}

// The names of the volumes by their node, and by whether they wait for a restore. Replicated
// volumes that no pod uses are also listed under any_node.
struct VolumesByNode {
  static constexpr std::string_view sources[] = {"/persistentvolumes/",
                                                 "shoal.dev/replicatedvolumes/"};
  static VolumesByNode derive(const objects::View& view) {
    VolumesByNode index;
    for (const auto& volume : view.list<core::PersistentVolume>("")) {
      const auto add = [&](const std::string& node) {
        index.names[{node, restore_request(*volume) != nullptr}].push_back(volume->metadata.name);
      };
      if (const auto folder = controllers::local_folder_of(*volume);
          folder && controllers::has_folder(*volume))
        add(folder->node);
      const std::string handle = replicated::handle_of(*volume);
      if (handle.empty()) continue;
      if (const auto data = view.get<replicated::ReplicatedVolume>("", handle)) {
        if (data->status.writer.phase == replicated::phase::mounted) add(data->status.writer.node);
        if (data->status.writer.pods.empty()) add(any_node);
      }
    }
    return index;
  }
  std::map<std::pair<std::string, bool>, std::vector<std::string>> names;
};

std::vector<Source> sources_of_node(const objects::View& view, const std::string& node,
                                    bool restores) {
  const auto index = view.derived<VolumesByNode>();
  const auto found = index->names.find({node, restores});
  std::vector<Source> sources;
  if (found != index->names.end())
    for (const auto& name : found->second)
      if (auto source = source_of(view, name); source && (!source->is_replicated || source->data))
        sources.push_back(std::move(*source));
  return sources;
}

// Here and below, a Source without a volume stands for the images of the node.
std::string id_of(const Situation& situation, const Source& source) {
  const std::string subject = source.volume
                                  ? source.volume->metadata.uid + " " + source.claim->metadata.uid
                                  : situation.node;
  return sha256_hex(situation.series + " " + subject).substr(0, 24);
}

std::optional<Source> own_source(const Situation& situation, const Ticket& ticket) {
  if (ticket.volume.empty()) return situation.is_self ? std::optional(Source()) : std::nullopt;
  const auto source = held_source(situation.view, situation.node, ticket);
  return source && !is_being_deleted(situation.view, *source->claim) ? source : std::nullopt;
}

bool wants_backups(const objects::View& view, const Source& source) {
  return !is_excluded(*source.claim) && !is_being_deleted(view, *source.claim);
}

int64_t cluster_epoch_in(const objects::View& view) {
  return int64_t(view.snapshot().cluster_epoch().value);
}

// Makes this the repository that was used last for the source.
Repository described(const objects::View& view, Repository repository, const Source& source) {
  if (source.volume) describe_claim(repository, source);
  repository.cluster_epoch = cluster_epoch_in(view);
  for (const auto& other : all_repositories(view))
    if (other.claim == repository.claim && other.id != repository.id)
      repository.rank = std::max(repository.rank, other.rank + 1);
  return repository;
}

objects::Operation new_repository(const Situation& situation, const Source& source,
                                  const std::string& salt) {
  const Repository made{.id = id_of(situation, source),
                        .salt = salt,
                        .node = situation.node,
                        .created_s = situation.now_s};
  return objects::create_of(config_map_of(situation.view, described(situation.view, made, source)));
}

bool asks_for_attachment(const Source& source) {
  return source.volume->metadata.annotations.contains(replicated::backup_due_annotation);
}

// Any replica asks the controller to attach the idle volume that has waited longest for a backup.
std::optional<objects::Operation> request_for_attachment(const Situation& situation,
                                                         const std::string& salt) {
  std::multimap<int64_t, Source> due;
  std::vector<std::string> attached;  // the namespace of each
  for (const Source& source : sources_of_node(situation.view, any_node, false)) {
    const auto& status = source.data->status;
    if (asks_for_attachment(source) && status.problem.empty())
      attached.push_back(source.claim->metadata.namespace_);
    if (asks_for_attachment(source) || !status.writer.phase.empty() ||
        !wants_backups(situation.view, source))
      continue;
    const auto found = find_repository(situation.view, id_of(situation, source));
    if (!found) return new_repository(situation, source, salt);
    if (is_due(*found, situation.settings, situation.now_s))
      due.emplace(found->attempted_s, source);
  }
  std::erase_if(due, [&](const auto& each) {
    return std::ranges::count(attached, each.second.claim->metadata.namespace_) >=
           idle_attachments_of_namespace_max;
  });
  if (due.empty() || std::ssize(attached) >= idle_attachments_max) return std::nullopt;
  core::PersistentVolume volume = *due.begin()->second.volume;
  volume.metadata.annotations[replicated::backup_due_annotation] = "true";
  return objects::update_of(std::move(volume));
}

// The request is withdrawn when the node that has the volume finds nothing to do.
std::optional<objects::Operation> end_of_attachment(const Situation& situation,
                                                    const std::vector<Source>& sources) {
  for (const Source& source : sources) {
    if (!asks_for_attachment(source)) continue;
    const auto found = find_repository(situation.view, id_of(situation, source));
    if (found && is_due(*found, situation.settings, situation.now_s) &&
        wants_backups(situation.view, source))
      continue;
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

// Data never leaves its namespace.
std::optional<Repository> repository_to_restore(const objects::View& view, const Source& source) {
  const std::string* request = restore_request(*source.volume);
  if (!request) return std::nullopt;
  const auto found = find_repository(view, request->substr(0, request->find(' ')));
  return found && found->claim.starts_with(source.claim->metadata.namespace_ + "/") ? found
                                                                                    : std::nullopt;
}

std::optional<Repository> permitted_repository(const Situation& situation, const Ticket& ticket) {
  const auto source = own_source(situation, ticket);
  if (!source || ticket.bucket != situation.settings.bucket->location()) return std::nullopt;
  const auto found = !ticket.restores ? find_repository(situation.view, id_of(situation, *source))
                     : source->volume ? repository_to_restore(situation.view, *source)
                                      : find_repository(situation.view, ticket.repository);
  return found && found->id == ticket.repository ? found : std::nullopt;
}

Status not_permitted(const Situation& situation) {
  return {Code::forbidden, "the repository is not, or no longer, for " + situation.node};
}

// A time in the future counts as long ago, so that a wrong clock cannot stop the backups.
bool has_passed(int64_t duration_s, int64_t since_s, int64_t now_s) {
  return std::abs(now_s - since_s) >= duration_s;
}

// Returns nothing if the backup must wait.
std::optional<Order> backup_order(const Situation& situation, const Source& source,
                                  const Repository& repository, const Busy& busy) {
  Order order = order_for(situation, repository);
  if (source.volume) set_source(order, source);
  if (std::ranges::count(busy.volumes, order.ticket.volume) ||
      std::ranges::count(busy.namespaces, order.namespace_))
    return std::nullopt;
  // A part with damage is read again by each attempt, so the error stays.
  if (has_passed(read_every_s, repository.read_s, situation.now_s))
    order.read_part = repository.reads % check_parts + 1;
  if (!source.volume) return order;
  const auto command = command_before(situation.view, source, repository);
  if (!command || std::ranges::count(busy.pods, command->pod_uid)) return std::nullopt;
  order.command = *command;
  const auto pool = situation.view.get<replicated::StoragePool>("", replicated::pool_name);
  if (pool && source.is_replicated)
    for (const auto& monitor : pool->status.monitors) order.monitors.push_back(monitor.address);
  return order;
}

objects::Operation end_restore(core::PersistentVolume volume, const OrderResult& result) {
  volume.metadata.annotations.erase(restore_annotation);
  volume.metadata.annotations[restored_annotation] = json::print(json_of(result));
  return objects::update_of(std::move(volume));
}

Repository after_backup(Repository next, const Ticket& ticket, const OrderResult& result,
                        int64_t now_s) {
  // The ticket has passed through the node, which may have changed its time.
  const int64_t began_s =
      std::min(std::max({ticket.began_s, next.created_s, next.attempted_s}), now_s);
  next.activity.clear();
  next.command_unfinished = result.command_failed;
  ++next.attempts;
  next.attempted_s = now_s;
  if (ticket.request == next.request) next.served = next.request;
  next.error = result.error;
  next.failures = result.error.empty() ? 0 : next.failures + 1;
  if (!result.error.empty()) return next;
  next.bucket = ticket.bucket;
  next.good_s = began_s;
  next.bytes = result.bytes;
  std::erase_if(next.backups, [&](const GoodBackup& each) {
    return !std::ranges::count(result.snapshots, each.time_s);
  });
  if (next.backups.size() >= snapshots_listed_max) next.backups.erase(next.backups.begin());
  next.backups.push_back({result.id, began_s, result.changed});
  if (next.claim.empty()) next.images = ticket.images;
  if (has_passed(read_every_s, next.read_s, next.good_s)) {
    ++next.reads;
    next.read_s = next.good_s;
  }
  return next;
}

// Returns the place of a file or folder in restic's layout for S3, or nothing for any other path.
std::optional<std::string> stored_path(const std::string& path) {
  if (path == "config") return path;
  const auto parts = split_at(path, '/');
  if (parts.size() != 2 || !std::ranges::count(restic_folders, parts[0])) return std::nullopt;
  const std::string_view name = parts[1];
  if (name.empty()) return path;
  if (name.size() != 64 || name.find_first_not_of("0123456789abcdef") != name.npos)
    return std::nullopt;
  return parts[0] == "data" ? fmt::format("data/{}/{}", name.substr(0, 2), name) : path;
}

}  // namespace

bool is_due(const Repository& repository, const Settings& settings, int64_t now_s) {
  if (repository.attempted_s == now_s) return false;  // bounds the writes that a worker can cause
  if (repository.request != repository.served) return true;
  if (settings.interval_s == 0) return false;
  if (repository.failures > 0)
    return has_passed(retry_delay_s(int(repository.failures)), repository.attempted_s, now_s);
  return repository.bucket != settings.bucket->location() ||
         has_passed(settings.interval_s, repository.good_s, now_s);
}

bool has_volume_work(const objects::View& view, const std::string& node, bool restores) {
  return view.derived<VolumesByNode>()->names.contains({node, restores});
}

std::optional<Source> held_source(const objects::View& view, const std::string& node,
                                  const Ticket& ticket) {
  const auto source = source_of(view, ticket.volume);
  return source && source->node == node && source->epoch() == ticket.epoch ? source : std::nullopt;
}

Order order_for(const Situation& situation, const Repository& repository) {
  Order order{.bucket = *situation.settings.bucket, .retention = situation.settings.retention};
  order.bucket.access_key_id = order.bucket.secret_access_key = "";
  order.ticket = {.repository = repository.id,
                  .bucket = order.bucket.location(),
                  .request = repository.request,
                  .attempt = repository.attempts,
                  .began_s = situation.now_s};
  order.recorded = repository.backups;
  order.record_is_outdated = repository.cluster_epoch != cluster_epoch_in(situation.view);
  return order;
}

Dispatch next_backup(const Situation& situation, std::vector<std::string> images,
                     const std::string& salt, const Busy& busy) {
  auto sources = sources_of_node(situation.view, situation.node, false);
  Dispatch next{.write = end_of_attachment(situation, sources)};
  if (!next.write && situation.is_self) next.write = request_for_attachment(situation, salt);
  std::erase_if(sources, [&](const Source& each) { return !wants_backups(situation.view, each); });
  if (!images.empty()) sources.emplace_back();
  int64_t chosen_s = INT64_MAX;  // the last attempt of the one that has waited longest
  for (const Source& source : sources) {
    const auto found = find_repository(situation.view, id_of(situation, source));
    if (!found) {
      if (!next.write) next.write = new_repository(situation, source, salt);
      continue;
    }
    if (!is_due(*found, situation.settings, situation.now_s) || found->attempted_s >= chosen_s)
      continue;
    if (auto order = backup_order(situation, source, *found, busy)) {
      next.order = std::move(order);
      chosen_s = found->attempted_s;
    }
  }
  if (next.order && next.order->ticket.volume.empty())
    next.order->ticket.images = std::move(images);
  return next;
}

Dispatch next_restore(const Situation& situation, const Busy& busy) {
  auto sources = sources_of_node(situation.view, situation.node, true);
  std::erase_if(sources, [&](const Source& each) {
    return std::ranges::count(busy.volumes, each.volume->metadata.name) > 0;
  });
  if (sources.empty()) return {};
  const Source& source = sources.front();
  if (!source.claim->metadata.deletionTimestamp.is_zero() ||
      is_being_deleted(situation.view, *source.claim))
    return {.write = end_restore(*source.volume, {"the claim is being deleted"})};
  const std::string& request = *restore_request(*source.volume);
  const auto repository = repository_to_restore(situation.view, source);
  const auto at_s = parse_integer<int64_t>(split_at(request, ' ').back());
  if (!repository || !at_s)
    return {.write = end_restore(*source.volume, {"the claim's namespace has no such backup"})};
  Order order = order_for(situation, *repository);
  set_source(order, source);
  order.ticket.restores = true;
  order.ticket.request = request;
  order.at_s = *at_s;
  return {.order = std::move(order)};
}

Result<std::vector<objects::Operation>> record_activity(const Situation& situation,
                                                        const Ticket& ticket,
                                                        const std::string& doing) {
  auto next = permitted_repository(situation, ticket);
  if (!next) return not_permitted(situation);
  if (doing != activity::command && doing != activity::waiting && doing != activity::saving)
    return Status(Code::bad_request, "the broker does not know this activity");
  std::vector<objects::Operation> writes;
  const int64_t now_s = situation.now_s;
  const bool is_new = next->activity != doing;
  // These conditions also bound the writes that a worker can cause.
  if (ticket.restores || ticket.attempt != next->attempts ||
      !is_due(*next, situation.settings, now_s) ||
      !has_passed(is_new ? 1 : alive_every_s, next->alive_s, now_s))
    return writes;
  if (is_new) next->activity_s = now_s;
  next->activity = doing;
  next->alive_s = now_s;
  next->command_unfinished = doing == activity::command;
  writes.push_back(objects::update_of(config_map_of(situation.view, *next)));
  return writes;
}

std::vector<objects::Operation> record_result(const Situation& situation, const Ticket& ticket,
                                              const OrderResult& result) {
  const auto repository = permitted_repository(situation, ticket);
  if (!repository) return {};
  const Source source = *own_source(situation, ticket);
  std::vector<objects::Operation> writes;
  const auto store = [&](const Repository& next) {
    writes.push_back(objects::update_of(config_map_of(situation.view, next)));
  };
  if (!ticket.restores) {
    if (ticket.attempt == repository->attempts &&
        is_due(*repository, situation.settings, situation.now_s))
      store(after_backup(described(situation.view, *repository, source), ticket, result,
                         situation.now_s));
  } else if (source.volume && *restore_request(*source.volume) == ticket.request) {
    writes.push_back(end_restore(*source.volume, result));
    // Its backups have failed while the folder was missing.
    if (auto own = find_repository(situation.view, id_of(situation, source));
        own && result.error.empty()) {
      own->request = "restored " + std::to_string(situation.now_s);
      if (own->failures > 0) store(*own);
    }
  }
  return writes;
}

Result<std::string> grant(const Situation& situation, const Ticket& ticket,
                          const FileRequest& request) {
  const auto repository = permitted_repository(situation, ticket);
  if (!repository) return not_permitted(situation);
  const auto path = stored_path(request.path);
  const bool lists = request.path.ends_with('/');
  const bool writes = request.method == "PUT" || request.method == "DELETE";
  if (!path || (writes ? lists || ticket.restores : request.method != "GET"))
    return Status(Code::forbidden, "the order does not permit this request");
  const Bucket& bucket = *situation.settings.bucket;
  const std::string key = bucket.prefix + repository->folder() + *path;
  if (!lists)
    return signed_url(bucket, request.method, "/" + bucket.name + "/" + key, {}, situation.now_s);
  UrlQuery query{{"list-type", "2"}, {"prefix", key}};
  if (!request.page.empty()) query["continuation-token"] = request.page;
  return signed_url(bucket, "GET", "/" + bucket.name, query, situation.now_s);
}

}  // namespace shoal::backup
