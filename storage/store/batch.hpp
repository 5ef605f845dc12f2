#pragma once
// Batch: the difference between two states of a worker, which has only a part of the objects
// (docs/internals/workers.md). Pure.

#include <string>
#include <vector>

#include "storage/store/object.hpp"
#include "storage/store/record_entry.hpp"

namespace shoal::store {

// A worker keeps this much history, and at most one batch more. A reader that falls further behind
// reads all objects again.
inline constexpr size_t batch_history_bytes_max = 1u << 20;

struct Batch {
  // The position of the replica whose state the worker then reflects.
  LogIndex applied;
  Revision revision;
  ClusterEpoch cluster_epoch;
  uint32_t feature_level = 0;
  // The sorted prefixes of the resources that the worker may read; empty: as before. A
  // Snapshot throws std::logic_error if it is asked for any other resource.
  std::vector<std::string> readable;
  std::vector<std::string> removed;  // keys, which need not exist
  std::vector<Object> objects;       // with whole bodies; their revisions may be old
  std::vector<RecordEntry> records;
};

}  // namespace shoal::store
