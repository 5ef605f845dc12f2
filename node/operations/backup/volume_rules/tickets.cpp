// Checks a ticket against the view, and then signs its request or records its report.

#include "node/operations/backup/volume_rules/tickets.hpp"

#include <fmt/format.h>

#include "actors/cluster/backup/rules/signature.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

constexpr std::string_view restic_folders[] = {"data", "index", "keys", "snapshots"};
constexpr size_t restic_name_digits = 64;

// What a valid ticket refers to.
struct Permit {
  Source source;
  Repository repository;
};

// Only a replica has pushed images.
std::optional<Source> own_source(const Situation& situation, const Ticket& ticket) {
  if (is_for_images(ticket)) return situation.is_self ? std::optional(Source()) : std::nullopt;

  const auto source = held_source(situation.view, situation.node, ticket);
  if (!source || is_being_deleted(situation.view, *source->claim)) return std::nullopt;
  return source;
}

// Returns the only repository that an order of this kind may use for the source.
std::optional<Repository> usable_repository(const Situation& situation, const Ticket& ticket,
                                            const Source& source) {
  if (!ticket.restores) return current_repository(situation, source);
  if (source.volume) return repository_to_restore(situation.view, source);
  return find_repository(situation.view, ticket.repository);  // a replica may search any for blobs
}

// The error is `forbidden`.
Result<Permit> check_ticket(const Situation& situation, const Ticket& ticket) {
  const Status refusal(Code::forbidden,
                       "the repository is not, or no longer, for " + situation.node);
  auto source = own_source(situation, ticket);
  if (!source || ticket.bucket != situation.settings.bucket->location()) return refusal;

  auto repository = usable_repository(situation, ticket, *source);
  if (!repository || repository->id != ticket.repository || repository->is_damaged) return refusal;
  return Permit{std::move(*source), std::move(*repository)};
}

// Whether the ticket belongs to the attempt to save that the repository waits for.
bool is_running_attempt(const Situation& situation, const Ticket& ticket,
                        const Repository& repository) {
  return !ticket.restores && ticket.attempt == repository.attempts &&
         is_due(repository, situation.settings, situation.now_s);
}

objects::Operation store_repository(const Situation& situation, const Repository& repository) {
  return objects::update_of(config_map_of(situation.view, repository));
}

void add_good_backup(Repository& repository, const Ticket& ticket, const OrderResult& result,
                     int64_t began_s) {
  repository.bucket = ticket.bucket;
  repository.good_s = began_s;
  repository.content.bytes = result.bytes;
  if (repository.claim.empty()) repository.content.images = ticket.images;

  auto& backups = repository.content.backups;
  std::erase_if(backups, [&](const GoodBackup& each) {
    return std::ranges::count(result.snapshots, each.time_s) == 0;
  });
  if (backups.size() >= snapshots_listed_max) backups.erase(backups.begin());
  backups.push_back({.id = result.id, .time_s = began_s, .changed = result.changed});

  if (is_part_due(repository, began_s)) {
    ++repository.parts_read;
    repository.part_read_s = began_s;
  }
}

Repository after_attempt(Repository repository, const Ticket& ticket, const OrderResult& result,
                         int64_t now_s) {
  // The ticket has passed through the node, which may have changed its time.
  const int64_t earliest_s = std::max(repository.created_s, repository.attempted_s);
  const int64_t began_s = std::min(std::max(ticket.began_s, earliest_s), now_s);

  ++repository.attempts;
  repository.attempted_s = now_s;
  repository.activity.clear();
  repository.command_unfinished = result.command_failed;
  if (ticket.request == repository.request) repository.served_request = repository.request;

  repository.error = result.error;
  repository.failures = result.error.empty() ? 0 : repository.failures + 1;
  if (result.error.empty()) add_good_backup(repository, ticket, result, began_s);
  return repository;
}

std::vector<objects::Operation> record_restore(const Situation& situation, const Ticket& ticket,
                                               const Source& source, const OrderResult& result) {
  std::vector<objects::Operation> writes;
  const std::string* request = source.volume->metadata.annotations.get(restore_annotation);
  if (*request != ticket.request) return writes;
  writes.push_back(end_restore(*source.volume, result));

  // The volume's backups have failed while its folder was missing. A request ends their backoff.
  auto repository = current_repository(situation, source);
  if (result.error.empty() && repository && repository->failures > 0) {
    repository->request = "restored " + std::to_string(situation.now_s);
    writes.push_back(store_repository(situation, *repository));
  }
  return writes;
}

// Returns the place of a file or folder in restic's layout for S3, or nothing for any other path.
std::optional<std::string> stored_path(const std::string& path) {
  if (path == "config") return path;
  const auto parts = split_at(path, '/');
  if (parts.size() != 2 || std::ranges::count(restic_folders, parts[0]) == 0) return std::nullopt;

  const std::string_view name = parts[1];
  if (name.empty()) return path;
  const bool is_hexadecimal = name.find_first_not_of("0123456789abcdef") == name.npos;
  if (!is_hexadecimal || name.size() != restic_name_digits) return std::nullopt;
  return parts[0] == "data" ? fmt::format("data/{}/{}", name.substr(0, 2), name) : path;
}

}  // namespace

Result<std::vector<objects::Operation>> record_activity(const Situation& situation,
                                                        const Ticket& ticket, Activity doing) {
  SHOAL_ASSIGN(Permit permit, check_ticket(situation, ticket));
  Repository& repository = permit.repository;
  const std::string word = node::message_to_json(doing).text();
  const bool is_new = repository.activity != word;

  // These two conditions also bound the writes that a worker can cause.
  std::vector<objects::Operation> writes;
  if (!is_running_attempt(situation, ticket, repository)) return writes;
  const int64_t pause_s = is_new ? 1 : alive_every_s;
  if (!has_passed(pause_s, repository.alive_s, situation.now_s)) return writes;

  if (is_new) repository.activity_began_s = situation.now_s;
  repository.activity = word;
  repository.alive_s = situation.now_s;
  repository.command_unfinished = doing == Activity::command;
  writes.push_back(store_repository(situation, repository));
  return writes;
}

std::vector<objects::Operation> record_result(const Situation& situation, const Ticket& ticket,
                                              const OrderResult& result) {
  const auto permit = check_ticket(situation, ticket);
  if (!permit.ok()) return {};
  const auto& [source, repository] = *permit;
  if (ticket.restores && source.volume) return record_restore(situation, ticket, source, result);

  std::vector<objects::Operation> writes;
  if (is_running_attempt(situation, ticket, repository)) {
    const Repository used = as_used_last(situation.view, repository, source);
    const Repository next = after_attempt(used, ticket, result, situation.now_s);
    writes.push_back(store_repository(situation, next));
  }
  return writes;
}

Result<std::string> grant(const Situation& situation, const Ticket& ticket,
                          const FileRequest& request) {
  SHOAL_ASSIGN(const Permit permit, check_ticket(situation, ticket));
  const auto path = stored_path(request.path);
  const bool is_folder = request.path.ends_with('/');
  const bool reads = request.method == "GET";
  const bool writes = request.method == "PUT" || request.method == "DELETE";
  const bool may_write = !ticket.restores && !is_folder;
  const bool is_permitted = reads || (writes && may_write);
  if (!path || !is_permitted)
    return Status(Code::forbidden, "the order does not permit this request");

  SHOAL_INVARIANT(reads || permit.repository.id == repository_id(situation, permit.source),
                  "a node may change only the current repository of a source that it holds");
  const Bucket& bucket = *situation.settings.bucket;
  const std::string key = bucket.prefix + permit.repository.folder() + *path;
  if (!is_folder)
    return signed_url(bucket, request.method, "/" + bucket.name + "/" + key, {}, situation.now_s);

  UrlQuery query{{"list-type", "2"}, {"prefix", key}};
  if (!request.page.empty()) query["continuation-token"] = request.page;
  return signed_url(bucket, "GET", "/" + bucket.name, query, situation.now_s);
}

}  // namespace shoal::backup
