#pragma once
// Types for identifiers and counters. Each has its own type, so that for example a term cannot be
// used as an index.

#include <compare>
#include <cstdint>
#include <functional>
#include <string>

namespace shoal {

// An integer with its own type. It has no arithmetic operators, because adding two terms is a bug;
// use next() and value.
template <class Tag>
struct Ordinal {
  uint64_t value = 0;
  constexpr auto operator<=>(const Ordinal&) const = default;
  constexpr Ordinal next() const { return {value + 1}; }
  constexpr Ordinal previous() const { return {value - 1}; }
  constexpr explicit operator bool() const { return value != 0; }
};

using Term = Ordinal<struct TermTag>;              // Raft's election term; 0: none yet
using LogIndex = Ordinal<struct LogIndexTag>;      // position in the log; the first entry is 1
using Revision = Ordinal<struct RevisionTag>;      // resourceVersion: +1 for each changed object
using MemberId = Ordinal<struct MemberIdTag>;      // 64 random bits, never reused; 0: none
using ShardEpoch = Ordinal<struct ShardEpochTag>;  // prevents writes of a shard's former host
using NodeEpoch = Ordinal<struct NodeEpochTag>;  // prevents writes of a node that was declared dead
// Changes when the cluster is recovered or restored.
using ClusterEpoch = Ordinal<struct ClusterEpochTag>;
using TraceId = Ordinal<struct TraceIdTag>;  // identifies a request in all messages that it causes
using OriginSequence = Ordinal<struct OriginSequenceTag>;  // number of a transaction of one origin

using NodeName = std::string;
using Uid = std::string;  // text in the format of RFC 4122

}  // namespace shoal

template <class Tag>
struct std::hash<shoal::Ordinal<Tag>> {
  size_t operator()(shoal::Ordinal<Tag> o) const noexcept { return std::hash<uint64_t>()(o.value); }
};
