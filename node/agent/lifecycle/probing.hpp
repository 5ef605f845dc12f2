#pragma once
// Turns the probes and hooks of a container's spec into plans that need no further lookup, and
// applies the thresholds of a probe. The fields are described in schema/messages/pod.capnp. Pure.

#include <optional>
#include <string>
#include <vector>

#include "node/runtime/spec.hpp"

namespace shoal::core {
struct Container;
struct LifecycleHandler;
struct Probe;
}  // namespace shoal::core

namespace shoal::agent {

enum class ProbeKind : uint8_t { startup, readiness, liveness };
inline constexpr size_t probe_kinds = 3;
inline constexpr size_t probe_message_bytes_max = 256;
const char* name_of(ProbeKind kind);  // "startup"

struct NetworkCheck {
  enum class Protocol : uint8_t { tcp, http, grpc } protocol = Protocol::tcp;
  std::string host;
  uint16_t port = 0;
  bool tls = false;
  std::string path;
  runtime::Pairs headers;
  std::string service;
  bool of_hook = false;
};

// One execution of a probe or a hook.
struct Check {
  std::vector<std::string> command;
  std::optional<NetworkCheck> network;
  std::string error;
};

struct ProbePlan {
  Check check;
  Duration timeout{}, period{};
  int32_t success_threshold = 1, failure_threshold = 1;
};
ProbePlan plan_probe(const core::Container& container, const core::Probe& probe,
                     const std::string& pod_ip);

struct Hook {
  std::optional<Check> check;
  Duration sleep{};
  std::string description;
};
Hook plan_hook(const core::Container& container, const core::LifecycleHandler& hook,
               const std::string& pod_ip);

// Both are false until a threshold is reached.
struct ProbeVerdict {
  bool passed = false, failed = false;
  bool operator==(const ProbeVerdict&) const = default;
};

struct ProbeStreak {
  ProbeVerdict verdict;
  int32_t successes = 0, failures = 0;  // in a row
  void add(const ProbePlan& plan, bool success);
};

}  // namespace shoal::agent
