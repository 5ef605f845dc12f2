#pragma once
// A Pod Security Standard is a level (privileged, baseline or restricted) in the form that it had
// in a version of Kubernetes. The labels of a namespace choose three standards for its pods. Pure.

#include <limits>
#include <string>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/model/api/string_map.hpp"

namespace shoal::meta {
struct ObjectMeta;
}
namespace shoal::core {
struct PodSpec;
}

namespace shoal::pod_security {

enum class Level : uint8_t { privileged, baseline, restricted };

struct Standard {
  static constexpr int latest = std::numeric_limits<int>::max();
  Level level = Level::privileged;
  int minor = latest;        // of the version: 25 for v1.25
  std::string text() const;  // baseline:latest
  bool operator==(const Standard&) const = default;
};

struct Policy {
  Standard enforce;  // pods that violate it are refused
  Standard audit;
  Standard warn;
};

// Reads the labels pod-security.kubernetes.io/… of a namespace. Adds an error for each invalid
// label; a standard with an invalid level to enforce is restricted.
Policy policy_of(const api::StringMap<std::string>& labels, std::vector<Cause>& errors);

struct Violation {
  std::string reason;  // "privileged"
  std::string detail;  // "container "c" must not set securityContext.privileged=true"
};
std::vector<Violation> violations(const Standard& standard, const meta::ObjectMeta& metadata,
                                  const core::PodSpec& spec);

// "host namespaces (hostPID=true), privileged (…)"
std::string text_of(const std::vector<Violation>& violations);

}  // namespace shoal::pod_security
