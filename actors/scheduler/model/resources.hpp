#pragma once
// Amounts of resources that pods request and nodes offer, as integers: cpu in thousandths of a
// core, the rest in units or bytes, rounded up. Plain values; pure.

#include <cstdint>
#include <string>

#include "schema/model/api/string_map.hpp"

namespace shoal::api {
class Quantity;
}
namespace shoal::core {
struct PodSpec;
}

namespace shoal::scheduler {

struct Resources {
  int64_t cpu_milli = 0;
  int64_t memory_bytes = 0;
  int64_t ephemeral_bytes = 0;
  api::StringMap<int64_t> others;  // nvidia.com/gpu, hugepages-2Mi, ...

  Resources& operator+=(const Resources& more);
  Resources& operator-=(const Resources& less);
  // Sets each amount to the larger of the two.
  void raise_to(const Resources& other);
  bool operator==(const Resources&) const = default;
};

// Ignores the resource "pods", which is counted and not summed.
Resources resources_of(const api::StringMap<api::Quantity>& amounts);

// Returns the resources that a pod reserves on its node. This is the larger of two values: the sum
// of its containers, and the most that its init containers need at one time (sidecars keep
// running). Requests that are set for the pod as a whole take precedence. The pod's overhead is
// added.
Resources requests_of(const core::PodSpec& spec);

// Requests that scores assume for containers without any, so that these pods are spread, too.
inline constexpr int64_t assumed_cpu_milli = 100;
inline constexpr int64_t assumed_memory_bytes = 200ll << 20;
struct Assumed {
  int64_t cpu_milli = 0;
  int64_t memory_bytes = 0;
};
Assumed assumed_requests_of(const core::PodSpec& spec);

}  // namespace shoal::scheduler
