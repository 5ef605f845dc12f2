#include "tools/client/replicated/pool_overview.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::replicated {
namespace {

using images::size_text;

constexpr int copies_for_writes = 2;

std::string repair_text(const PoolHealth& health) {
  if (health.settled || health.repairBytes == 0) return "";
  const std::string text = "; " + size_text(health.repairBytes) + " to copy";
  if (health.repairSeconds == 0) return text + ", no progress yet";
  return text + ", in about " + human_duration(std::chrono::seconds(health.repairSeconds));
}

std::set<std::string> dead_nodes(const objects::View& view, const StoragePool& pool) {
  auto names = storage_nodes(pool);
  std::erase_if(names, [&](const std::string& name) {
    const auto node = view.get<core::Node>("", name);
    return node && std::ranges::none_of(node->status.conditions, [](const auto& each) {
             return each.type == "Ready" && each.status == "Unknown";
           });
  });
  return names;
}

// Names the parts that the check has found down. health.problem names those that are sick.
std::string down_text(const StoragePoolStatus& status) {
  std::string text;
  for (const auto& disk : status.disks)
    if (!disk.up && !disk.draining && disk.fault.empty())
      text += "; the disk of " + disk.node + " is down";
  for (const auto& monitor : status.monitors)
    if (!monitor.inQuorum) text += "; the monitor of " + monitor.node + " is down";
  return text;
}

// Names the disks with too few read errors for a fault.
std::string read_errors_text(const StoragePoolStatus& status) {
  std::string text;
  for (const auto& disk : status.disks)
    if (disk.readErrors > 0 && disk.fault.empty())
      text += fmt::format(
          "; the disk of {} has returned damaged data in {} read{} (check the kernel log)",
          disk.node, disk.readErrors, disk.readErrors == 1 ? "" : "s");
  return text;
}

// Returns the longest round trip between two nodes with disks, or 0 on a local network.
int64_t round_trip_ms_of(const StoragePoolStatus& status) {
  int32_t longest_ms = 0;
  for (const auto& node : status.nodes)
    if (!node.disk.empty()) longest_ms = std::max(longest_ms, node.roundTripMilliseconds);
  return longest_ms;
}

// A read or write goes to the first copy of its block, which may be on any disk. That disk sends a
// write on to the others.
std::string distance_cost_text(int64_t round_trip_ms) {
  if (round_trip_ms == 0) return "";
  return fmt::format(
      "At this distance, each synced write waits {0} to {1} ms for the network, and a read up to "
      "{0} ms.\nA program that syncs its writes one by one makes at most {2} per second.\n"
      "Give a database that replicates itself the class local-path instead.\n",
      round_trip_ms, 2 * round_trip_ms, std::max<int64_t>(1000 / round_trip_ms, 1));
}

json::Value node_row(const StoragePool& pool, const PoolDisk& disk, bool dead, bool checked) {
  const auto state = [&](bool up) { return !checked ? "unknown" : up && !dead ? "up" : "down"; };
  std::string source = "file", monitor, problem;
  for (const auto& each : pool.spec.devices)
    if (each.node == disk.node) source = each.path;
  if (std::ranges::count(pool.spec.excludedNodes, disk.node)) source = "excluded";
  for (const auto& each : pool.status.monitors)
    if (each.node == disk.node) monitor = state(each.inQuorum);
  for (const auto& each : pool.status.nodes)
    if (each.name == disk.node) problem = each.problem;
  std::string disk_state = disk.takenOutAt != 0 ? "taken out" : state(disk.up);
  if (!disk.fault.empty()) disk_state += " (" + disk.fault + ")";
  if (disk.draining) disk_state += ", draining";
  return json::Members{{"node", disk.node},
                       {"source", source},
                       {"disk", disk.uuid.empty() ? "" : disk_state},
                       {"bytes", disk.bytes},
                       {"used_bytes", disk.usedBytes},
                       {"monitor", monitor},
                       {"problem", problem}};
}

// A node that was replaced has a row for each disk.
json::Array node_rows(const objects::View& view, const StoragePool& pool, bool checked) {
  auto disks = pool.status.disks;
  auto others = storage_nodes(pool);
  for (const auto& node : pool.status.nodes) others.insert(node.name);
  for (const auto& disk : disks) others.erase(disk.node);
  for (const auto& name : others) disks.emplace_back().node = name;
  std::ranges::sort(disks, {}, &PoolDisk::node);
  const auto dead = dead_nodes(view, pool);
  json::Array rows;
  for (const auto& disk : disks)
    rows.push_back(node_row(pool, disk, dead.contains(disk.node), checked));
  return rows;
}

json::Array volume_rows(const objects::View& view, const Redundancy& redundancy) {
  std::map<std::string, std::string> claims;
  for (const auto& volume : view.list<core::PersistentVolume>(""))
    if (const auto& claim = volume->spec.claimRef)
      claims[handle_of(*volume)] = claim->namespace_ + "/" + claim->name;
  json::Array rows;
  for (const auto& volume : view.list<ReplicatedVolume>("")) {
    const auto& status = volume->status;
    const bool lost = view.derived<Space>()->is_lost(*volume),
               stored = !lost && !status.pool.empty();
    std::string phase = status.writer.phase.empty() ? "Unused" : status.writer.phase;
    if (status.stalled) phase = "Stalled";
    const std::string absent = lost ? "Lost" : "Pending";
    const auto if_known = [&](int number) {
      return stored && redundancy.copies > 0 ? json::Value(int64_t(number)) : json::Value();
    };
    rows.push_back(json::Members{{"volume", volume->metadata.name},
                                 {"claim", claims[volume->metadata.name]},
                                 {"bytes", volume->spec.bytes},
                                 {"used_percent", stored && status.fileSystemBytes > 0
                                                      ? json::Value(int64_t(status.usedPercent))
                                                      : json::Value()},
                                 {"state", stored ? phase : absent},
                                 {"writer", status.writer.node},
                                 {"failures_without_outage", if_known(redundancy.without_outage)},
                                 {"failures_without_loss", if_known(redundancy.without_loss)},
                                 {"problem", status.problem}});
  }
  return rows;
}

// Returns why pods cannot use this volume, or "". A claim that does not fit has no `problem`, and
// that of an unused volume is left from an earlier attachment.
std::string volume_fault(const json::Value& row) {
  const std::string state = json::text_at(row, "state");
  if (state == "Stalled") return "does not answer (see `shoal why`)";
  if (json::text_at(row, "problem").empty() || state == phase::mounted || state == "Unused" ||
      state == "Lost")
    return "";
  return state == "Pending" ? "cannot be created (see `shoal why`)"
                            : "cannot be attached (see `shoal why`)";
}

std::string volume_warning(const json::Value& row) {
  const bool is_full = json::text_at(row, "state") == phase::mounted &&
                       json::integer_at(row, "used_percent") >= nearly_full_percent;
  return is_full ? "is nearly full (delete files, or raise its request)" : "";
}

// Names the first few volumes for which `describe` returns a text. Empty if there are none.
std::string name_volumes(const json::Array& volumes, std::string (*describe)(const json::Value&)) {
  constexpr int named_max = 3;
  std::string text;
  int count = 0;
  for (const auto& row : volumes) {
    const std::string finding = describe(row), claim = json::text_at(row, "claim");
    if (finding.empty() || ++count > named_max) continue;
    text += claim.empty() ? "; volume " + json::text_at(row, "volume") : "; claim " + claim;
    text += " " + finding;
  }
  return count > named_max ? fmt::format("{}; and {} more", text, count - named_max) : text;
}

// Workers write the problems of volumes, which must not control the user's terminal.
std::string cell_text(const json::Value& row, const std::string& key) {
  const json::Value& value = json::at(row, key);
  const int64_t number = json::integer_at(row, key);
  if (key.ends_with("bytes")) return number == 0 ? "-" : size_text(number);
  if (value.is_integer()) return std::to_string(number) + (key == "used_percent" ? "%" : "");
  std::string text(value.text_or_empty());
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c > '~'; }, ' ');
  return text.empty() ? "-" : text;
}

std::string rows_text(TableRow heading, const json::Array& rows) {
  std::vector<TableRow> table{std::move(heading)};
  for (const auto& row : rows) {
    TableRow& cells = table.emplace_back();
    for (const auto& [key, value] : row.members()) cells.push_back(cell_text(row, key));
  }
  return rows.empty() ? "" : "\n" + format_table(table);
}

}  // namespace

Redundancy redundancy_of(const StoragePool& pool, const std::set<std::string>& down,
                         int64_t now_s) {
  const PoolHealth& health = pool.status.health;
  const std::string problem = health.problem.empty() ? "" : "; " + health.problem;
  if (pool.spec.id.empty()) return {"Disabled", "Disabled: see `shoal storage enable --help`"};
  if (pool.status.id != pool.spec.id || !pool.status.formed)
    return {"Starting", "Starting: the monitors have had no quorum yet" + problem};
  if (std::abs(now_s - health.checkedAt) > check_age_max_s)
    return {"Unknown", "Unknown: by this machine's clock, no check was made in the last minute"};
  Redundancy now{.copies = health.copies};
  for (const auto& disk : pool.status.disks)
    if (disk.up && disk.takenOutAt == 0 && down.contains(disk.node) && now.copies > 0) --now.copies;
  for (const auto& monitor : pool.status.monitors)
    if (monitor.inQuorum && !down.contains(monitor.node)) ++now.monitors;
  const int spare_monitors = now.monitors - int(pool.status.monitors.size() / 2 + 1);
  if (health.copies == 0) {
    now.state = spare_monitors < 0 ? "Unavailable" : "Unknown";
    now.text = now.state + ": the last check could not count the copies" + problem;
    return now;
  }
  const int spare = std::min(now.copies - copies_for_writes, spare_monitors);
  now.without_outage = std::max(spare, 0);
  // No copy can be read once most monitors are gone for good.
  now.without_loss = std::max(std::min(now.copies - 1, spare_monitors), 0);
  now.state = spare > 0 && problem.empty() ? "Healthy" : "Degraded";
  if (spare < 0) now.state = "Unavailable";
  now.text = fmt::format("{}: {} of {} copies, {} of {} monitors", now.state, now.copies,
                         wanted_copies, now.monitors, pool.status.monitors.size());
  if (now.serves())
    now.text += fmt::format("; survives {} failure{} without an outage, {} without loss", spare,
                            spare == 1 ? "" : "s", now.without_loss);
  now.text +=
      repair_text(health) + down_text(pool.status) + problem + read_errors_text(pool.status);
  return now;
}

Redundancy redundancy_of(const objects::View& view, int64_t now_s) {
  const auto pool = view.get<StoragePool>("", pool_name);
  return pool ? redundancy_of(*pool, dead_nodes(view, *pool), now_s)
              : redundancy_of(StoragePool(), {}, now_s);
}

std::set<std::string> storage_nodes(const StoragePool& pool) {
  std::set<std::string> names;
  if (pool.spec.id.empty()) return names;
  for (const auto& disk : pool.status.disks) names.insert(disk.node);
  for (const auto& monitor : pool.status.monitors) names.insert(monitor.node);
  return names;
}

std::vector<const schema::Kind*> overview_kinds() {
  using objects::View;
  return {&View::kind_of<StoragePool>(), &View::kind_of<ReplicatedVolume>(),
          &View::kind_of<core::PersistentVolume>(), &View::kind_of<core::Node>()};
}

PoolOverview pool_overview(const objects::View& view, int64_t now_s) {
  Redundancy now = redundancy_of(view, now_s);
  const auto pool = view.get<StoragePool>("", pool_name);
  if (!pool) return {.line = now.text};
  const auto nodes = node_rows(view, *pool, now.monitors > 0);
  const auto volumes = volume_rows(view, now);
  const auto lost = std::ranges::count_if(
      volumes, [](const json::Value& row) { return json::text_at(row, "state") == "Lost"; });
  const std::string warnings = name_volumes(volumes, volume_warning);
  const std::string faults = name_volumes(volumes, volume_fault);
  if (now.is_healthy() && (lost > 0 || !faults.empty())) {
    now.text.replace(0, now.state.size(), "Degraded");
    now.state = "Degraded";
  }
  PoolOverview overview{now.is_healthy() && warnings.empty(), now.text + faults + warnings};
  using enum cluster::CheckState;
  if (now.is_healthy())
    overview.state = warnings.empty() ? ok : warning;
  else
    overview.state = now.state == "Unknown" ? unknown : failed;
  if (lost > 0)
    overview.line += fmt::format("; LOST volumes: {} (see `shoal volume restore --all`)", lost);
  const int64_t round_trip_ms = round_trip_ms_of(pool->status);
  if (round_trip_ms > 0)
    overview.line += fmt::format("; the round trip between disks is up to {} ms", round_trip_ms);
  const int64_t reserved = view.derived<Space>()->reserved_bytes;
  overview.tables =
      distance_cost_text(round_trip_ms) +
      fmt::format("Volumes have reserved {} of {}.\n", size_text(reserved),
                  size_text(pool->status.capacityBytes)) +
      rows_text({"NODE", "SOURCE", "DISK", "SIZE", "USED", "MONITOR", "PROBLEM"}, nodes) +
      rows_text(
          {"VOLUME", "CLAIM", "SIZE", "USED", "STATE", "WRITER", "NO-OUTAGE", "NO-LOSS", "PROBLEM"},
          volumes);
  overview.json = json::Members{{"healthy", overview.healthy},
                                {"state", now.state},
                                {"summary", overview.line},
                                {"id", pool->spec.id},
                                {"copies", int64_t(now.copies)},
                                {"monitors", int64_t(now.monitors)},
                                {"failures_without_outage", int64_t(now.without_outage)},
                                {"failures_without_loss", int64_t(now.without_loss)},
                                {"repair_bytes", pool->status.health.repairBytes},
                                {"repair_seconds", pool->status.health.repairSeconds},
                                {"round_trip_ms", round_trip_ms},
                                {"capacity_bytes", pool->status.capacityBytes},
                                {"reserved_bytes", reserved},
                                {"nodes", nodes},
                                {"volumes", volumes}};
  return overview;
}

}  // namespace shoal::replicated
