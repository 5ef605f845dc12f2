#include "node/replicated/rules/sick_disks.hpp"

#include <algorithm>

namespace shoal::replicated {
namespace {

// These limits are also in shoal_ceph/probes.py.
constexpr int32_t slow_write_ms = 100;       // a faster disk never crawls
constexpr int32_t slower_factor = 10;        // a disk crawls if it is this much slower than others
constexpr int32_t write_deadline_ms = 3000;  // a disk with this time hangs
constexpr int64_t read_errors_max = 4;       // Ceph repairs single errors from another copy
// A disk with this time is reported even if the others are no faster.
constexpr int32_t very_slow_write_ms = 1000;
// If the other disks take this long, all are slow, and none is taken out.
constexpr int32_t all_slow_write_ms = 500;

// The values of PoolDisk::fault.
constexpr const char* hung_disk = "Hung";
constexpr const char* slow_disk = "Slow";
constexpr const char* damaged_disk = "Damaged";

// The disks that hold data, apart from one.
struct OtherDisks {
  bool all_work = true;                  // there are at least two, and none is down or taken out
  int32_t write_ms = write_deadline_ms;  // their median; of two, the slower one

  int32_t crawl_ms() const { return std::max(slow_write_ms, slower_factor * write_ms); }
};

OtherDisks disks_beside(const PoolDisk& disk, const StoragePoolStatus& status) {
  OtherDisks others;
  std::vector<int32_t> times;
  for (const PoolDisk& each : status.disks) {
    if (each.uuid == disk.uuid || each.draining) continue;
    const bool is_in_use = each.up && each.takenOutAt == 0 && each.node != status.isolated;
    if (is_in_use)
      times.push_back(each.writeMilliseconds);
    else
      others.all_work = false;
  }

  std::ranges::sort(times);
  if (times.size() < 2) others.all_work = false;
  if (!times.empty()) others.write_ms = times[times.size() / 2];
  return others;
}

void judge_disk_in_use(PoolDisk& disk, const OtherDisks& others, int64_t now_s) {
  const int32_t write_ms = disk.writeMilliseconds;
  const bool hangs = write_ms >= write_deadline_ms;
  const bool crawls = write_ms >= others.crawl_ms();
  const bool is_damaged = disk.readErrors > read_errors_max;
  if (hangs)
    disk.fault = hung_disk;
  else if (crawls || write_ms >= very_slow_write_ms)
    disk.fault = slow_disk;
  else if (is_damaged)
    disk.fault = damaged_disk;

  const bool others_can_take_over = others.all_work && others.write_ms < all_slow_write_ms;
  // A disk that hangs serves nothing, so its copies do not help even if others lack them.
  const bool is_harmful = hangs || (disk.dispensable && (crawls || is_damaged));
  if (others_can_take_over && is_harmful) disk.takenOutAt = now_s;
}

bool has_recovered(const PoolDisk& disk, const StoragePoolStatus& status) {
  const auto node = std::ranges::find(status.nodes, disk.uuid, &PoolNode::disk);
  return node != status.nodes.end() && node->recoveredFrom == disk.takenOutAt;
}

// Copies what a new check cannot know from the disk's previous status.
void keep_judgement(const PoolDisk& old, PoolDisk& disk, const StoragePoolStatus& status) {
  const bool copies_are_counted = status.health.copies != 0;
  if (!copies_are_counted) disk.dispensable = old.dispensable;
  if (old.takenOutAt == 0 || has_recovered(old, status)) return;

  // A sick disk is better than none.
  const bool is_needed = status.health.copies < 2 && !disks_beside(disk, status).all_work;
  if (is_needed) return;
  disk.takenOutAt = old.takenOutAt;
  disk.fault = old.fault;
}

std::string fault_text(const PoolDisk& disk) {
  const std::string subject = "the disk of " + disk.node;
  const bool is_out = disk.takenOutAt != 0;
  if (disk.fault == damaged_disk)
    return subject + " has returned damaged data" + (is_out ? " and is taken out" : "") +
           " (replace it, or reboot the node to try it again)";

  const char* fault = disk.fault == hung_disk ? " hangs" : " is slow";
  const char* effect =
      is_out ? " and is taken out until it works" : ", but the others cannot take over";
  return subject + fault + effect + " (check its load and the kernel log)";
}

}  // namespace

void judge_disks(const std::vector<PoolDisk>& before, StoragePoolStatus& status) {
  for (PoolDisk& disk : status.disks) {
    const auto old = std::ranges::find(before, disk.uuid, &PoolDisk::uuid);
    if (old != before.end()) keep_judgement(*old, disk, status);
  }

  for (PoolDisk& disk : status.disks) {
    if (disk.up && disk.takenOutAt == 0)
      judge_disk_in_use(disk, disks_beside(disk, status), status.health.checkedAt);
    // The check has still counted the copies of a disk that the next one marks down.
    if (disk.up && disk.takenOutAt != 0) {
      status.health.settled = false;
      status.health.copies = std::min(status.health.copies, 2);
    }
  }
}

int32_t crawl_ms(const PoolDisk& disk, const StoragePoolStatus& status) {
  return disks_beside(disk, status).crawl_ms();
}

std::vector<std::string> sick_parts(const StoragePoolStatus& status) {
  std::vector<std::string> parts;
  for (const PoolDisk& disk : status.disks)
    if (!disk.fault.empty()) parts.push_back(fault_text(disk));
  for (const PoolNode& node : status.nodes)
    if (!node.monitorProblem.empty())
      parts.push_back("the monitor of " + node.name + " " + node.monitorProblem);
  return parts;
}

}  // namespace shoal::replicated
