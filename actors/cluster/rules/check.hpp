#pragma once
// A Check says whether a part of the cluster was seen to work. Nodes report their checks in the
// status of their Peer, and `shoal status` adds its own (docs/reference/status.md). Pure.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"

namespace shoal::cluster {

// Each area is one row of the verdict.
enum class Area : uint8_t { nodes, network, address, ingress, storage, backups, credentials };
inline constexpr std::string_view area_names[] = {"nodes",   "network", "address",    "ingress",
                                                  "storage", "backups", "credentials"};

// The states are sorted from the best to the worst.
enum class CheckState : uint8_t {
  unused,   // the cluster does not have the part
  ok,       // it was seen to work recently
  warning,  // it works, but needs attention
  pending,  // it is starting, or has just begun to fail; a result follows within seconds
  unknown,  // it could not be checked
  failed
};
inline constexpr std::string_view check_state_names[] = {"unused",  "ok",      "warning",
                                                         "pending", "unknown", "failed"};

inline constexpr size_t check_message_bytes_max = 2048;

// Commands know the names of these parts.
inline constexpr const char* runtime_part = "container-runtime";
inline constexpr const char* proxy_part = "haproxy";
// The part that connects to the pods of other nodes.
inline constexpr const char* pod_connections_part = "pod-connections";
// This part fails only if all of those connections do, so one sick node does not fail it elsewhere.
inline constexpr const char* pod_isolation_part = "pod-isolation";
// This part is `ok` on the node that has the API address, and `unused` on the others.
inline constexpr const char* address_owner_part = "api-address-owner";

// ACME renews a certificate after two thirds of its life, which is earlier than this.
inline constexpr Duration expiry_warning = std::chrono::hours(14 * 24);

struct Check {
  Area area = Area::nodes;
  CheckState state = CheckState::unknown;
  std::string part;
  std::string message = {};  // unless the state is ok: the problem and the next step
  // Where clients reach the part, as IP:PORT. `shoal status` connects to each.
  std::vector<std::string> endpoints = {};
};

// Checks a credential that is valid for the time `left`, which is negative after its end. `subject`
// begins a sentence, and `remedy` is one.
Check check_expiry(std::string part, const std::string& subject, Duration left,
                   std::string_view remedy);

}  // namespace shoal::cluster
