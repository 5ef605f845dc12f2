#pragma once
// Each write waits for all three copies, so a disk that hangs or crawls holds up all volumes. Such
// a disk is *taken out*: Ceph keeps it down, as if it were dead. That deletes nothing, and writes
// still need two copies. Pure.

#include "schema/kinds/replicated/replicated.hpp"

namespace shoal::replicated {

// Sets `fault` and `takenOutAt` of the disks in `status`, which are those of a new check.
void judge_disks(const std::vector<PoolDisk>& before, StoragePoolStatus& status);

// Returns the time of a write from which this disk is too slow beside the others.
int32_t crawl_ms(const PoolDisk& disk, const StoragePoolStatus& status);

// Returns one sentence for each disk or monitor that has a fault, with the next step.
std::vector<std::string> sick_parts(const StoragePoolStatus& status);

}  // namespace shoal::replicated
