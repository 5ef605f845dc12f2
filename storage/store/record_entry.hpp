#pragma once
// Records: replicated state that is not an API object, such as epochs and counters. A record has a
// key, a number and a text, whose meaning depends on the key (docs/internals/formats.md). Pure.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"
#include "storage/store/tree.hpp"

namespace shoal::store {

struct RecordEntry {
  std::string key;
  uint64_t number = 0;
  std::string text;
};
using RecordPtr = std::shared_ptr<const RecordEntry>;

struct RecordKey {
  std::string_view operator()(const RecordPtr& record) const { return record->key; }
};
using RecordTree = Tree<RecordPtr, RecordKey>;

// The keys of records, or their prefixes. The comments state what follows after a prefix, and the
// meaning of the record's number and text.
namespace record_key {
inline constexpr std::string_view state = "state";           // Registers, see below
inline constexpr std::string_view level = "level";           // number: the feature level
inline constexpr std::string_view shard = "shard/";          // number: epoch; text: host
inline constexpr std::string_view node = "node/";            // number: epoch
inline constexpr std::string_view placement = "placement/";  // number: sequence
inline constexpr std::string_view counter = "counter/";      // number
inline constexpr std::string_view claim = "claim/";          // pool, 0x00, value; text: holder
inline constexpr std::string_view origin = "origin/";  // number: instance; text: "closed" or empty
inline constexpr std::string_view outcome = "outcome/";  // origin, 0x00, row; not in the tree
inline constexpr std::string_view skip = "skip/";        // index as 8 bytes big-endian
}  // namespace record_key

std::string join(std::string_view prefix, std::string_view name);
std::string claim_key(std::string_view pool, std::string_view value);

// The stored form: the number as 8 bytes, little-endian, then the text. parse_record() returns null
// if the value is too short.
std::string print_record(uint64_t number, std::string_view text);
RecordPtr parse_record(std::string key, std::string_view value);

const RecordEntry* find_record(const RecordTree& records, std::string_view prefix,
                               std::string_view name);

// Registers: the numbers that change with every entry. They are stored as one record. Pure.
struct Registers {
  Revision revision;
  Revision horizon;  // where the watch window begins
  ClusterEpoch cluster_epoch;
  WallTime time{};          // the timestamp of the newest entry
  uint64_t state_hash = 0;  // over everything that was applied, see chain_hash()
};

std::string print_registers(const Registers& registers);
std::optional<Registers> parse_registers(std::string_view value);

}  // namespace shoal::store
