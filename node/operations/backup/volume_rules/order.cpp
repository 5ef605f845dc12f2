#include "node/operations/backup/volume_rules/order.hpp"

#include <algorithm>

#include "schema/base/json/lookup.hpp"

namespace shoal::backup {
namespace {

constexpr size_t result_error_bytes_max = 500;
constexpr int64_t snapshot_time_max_s = int64_t{1} << 33;

}  // namespace

json::Value json_of(const Ticket& ticket) {
  return json::Members{{"volume", ticket.volume},   {"repository", ticket.repository},
                       {"bucket", ticket.bucket},   {"restores", ticket.restores},
                       {"request", ticket.request}, {"attempt", ticket.attempt},
                       {"began", ticket.began_s},   {"images", json_list(ticket.images)},
                       {"epoch", ticket.epoch}};
}

Ticket ticket_in(const json::Value& value) {
  return {json::text_at(value, "volume"),   json::text_at(value, "repository"),
          json::text_at(value, "bucket"),   json::is_true_at(value, {"restores"}),
          json::text_at(value, "request"),  json::integer_at(value, "attempt"),
          json::integer_at(value, "began"), json::texts_at(value, {"images"}),
          json::integer_at(value, "epoch")};
}

json::Value json_of(const GoodBackups& backups) {
  json::Array list;
  for (const auto& each : backups)
    list.push_back(
        json::Members{{"id", each.id}, {"time", each.time_s}, {"changed", each.changed}});
  return list;
}

// Earlier versions have recorded only the times.
GoodBackups good_backups_in(const json::Array& list) {
  GoodBackups backups;
  for (const auto& each : list)
    backups.push_back({json::text_at(each, "id"),
                       each.is_integer() ? each.integer() : json::integer_at(each, "time"),
                       json::is_true_at(each, {"changed"})});
  return backups;
}

json::Value json_of(const Busy& busy) {
  return json::Members{{"volumes", json_list(busy.volumes)},
                       {"pods", json_list(busy.pods)},
                       {"namespaces", json_list(busy.namespaces)}};
}

Busy busy_in(const json::Value& value) {
  return {json::texts_at(value, {"volumes"}), json::texts_at(value, {"pods"}),
          json::texts_at(value, {"namespaces"})};
}

json::Value json_of(const Order& order) {
  const Bucket& bucket = order.bucket;
  const PodCommand& command = order.command;
  return json::Members{{"ticket", json_of(order.ticket)},
                       {"folder", order.folder},
                       {"password", order.password},
                       {"endpoint", bucket.endpoint},
                       {"bucket", bucket.name},
                       {"prefix", bucket.prefix},
                       {"ca", bucket.ca_pem},
                       {"keep", order.retention.newest},
                       {"keep_daily", order.retention.days},
                       {"pod", command.pod},
                       {"pod_uid", command.pod_uid},
                       {"container", command.container},
                       {"restarts", command.restarts},
                       {"command", json_list(command.words)},
                       {"obstacle", command.obstacle},
                       {"read_part", order.read_part},
                       {"at", order.at_s},
                       {"files", json_list(order.files)},
                       {"work", order.work},
                       {"free_min", order.free_min},
                       {"replicated", order.is_replicated},
                       {"monitors", json_list(order.monitors)},
                       {"namespace", order.namespace_},
                       {"recorded", json_of(order.recorded)},
                       {"outdated", order.record_is_outdated}};
}

Order order_in(const json::Value& value) {
  const auto text = [&](const char* name) { return json::text_at(value, name); };
  const auto number = [&](const char* name) { return json::integer_at(value, name); };
  return {.ticket = ticket_in(json::at(value, "ticket")),
          .folder = text("folder"),
          .password = text("password"),
          .bucket = {.endpoint = text("endpoint"),
                     .name = text("bucket"),
                     .prefix = text("prefix"),
                     .ca_pem = text("ca")},
          .retention = {number("keep"), number("keep_daily")},
          .command = {text("pod"), text("pod_uid"), text("container"), number("restarts"),
                      json::texts_at(value, {"command"}), text("obstacle")},
          .read_part = number("read_part"),
          .at_s = number("at"),
          .files = json::texts_at(value, {"files"}),
          .work = text("work"),
          .free_min = number("free_min"),
          .is_replicated = json::is_true_at(value, {"replicated"}),
          .monitors = json::texts_at(value, {"monitors"}),
          .namespace_ = text("namespace"),
          .recorded = good_backups_in(json::list_at(value, "recorded")),
          .record_is_outdated = json::is_true_at(value, {"outdated"})};
}

json::Value json_of(const OrderResult& result) {
  return json::Members{{"error", result.error},
                       {"folder_exists", result.folder_exists},
                       {"snapshots", json_list(result.snapshots)},
                       {"bytes", result.bytes},
                       {"id", result.id},
                       {"changed", result.changed},
                       {"command_failed", result.command_failed}};
}

OrderResult result_in(const json::Value& value) {
  OrderResult result{
      .error =
          json::text_at(value, "error", "there is no result").substr(0, result_error_bytes_max),
      .folder_exists = json::is_true_at(value, {"folder_exists"}),
      .bytes = std::max<int64_t>(json::integer_at(value, "bytes"), 0),
      .id = json::text_at(value, "id").substr(0, snapshot_id_digits),
      .changed = json::is_true_at(value, {"changed"}),
      .command_failed = json::is_true_at(value, {"command_failed"})};
  if (result.id.find_first_not_of("0123456789abcdef") != result.id.npos) result.id.clear();
  std::ranges::replace_if(result.error, [](char c) { return c < ' ' || c > '~'; }, ' ');
  auto& times = result.snapshots;
  for (const auto& time : json::list_at(value, "snapshots"))
    if (time.is_integer() && time.integer() > 0 && time.integer() < snapshot_time_max_s)
      times.push_back(time.integer());
  times.erase(times.begin(), times.end() - std::min(times.size(), snapshots_listed_max));
  return result;
}

}  // namespace shoal::backup
