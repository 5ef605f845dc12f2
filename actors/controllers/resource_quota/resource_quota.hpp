#pragma once
// ResourceQuotaController writes to the status of a quota how much of it is used. Admission adds
// the usage of new objects to counters (quota_usage.hpp); this controller corrects them when
// objects have changed or disappeared. Pure.

#include <optional>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/quota.hpp"

namespace shoal::controllers {

struct ResourceQuotaController {
  static constexpr std::string_view name = "resourcequota";
  using Primary = core::ResourceQuota;
  using Amounts = api::StringMap<api::Quantity>;

  // A pod that is being deleted. If its node does not finish this in time, the pod no longer
  // counts, so that it can be replaced.
  struct Leaving {
    std::string uid;
    WallTime since{};
    Duration grace{};
    Amounts usage;
  };
  struct Observed {
    objects::Typed<core::ResourceQuota> quota;  // null if it does not exist
    Amounts used;                               // without that of leaving pods
    std::vector<Leaving> leaving;
    api::StringMap<int64_t> counters;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
