#pragma once
// An annotation of a Node announces that its shoald is about to restart. While its port refuses
// connections, its machine and its pods still run, so the leader waits longer before it declares
// the node dead. The announcement expires, because its writer may fail to remove it. Pure.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::cluster {

// Its value begins with the number of seconds for which it is valid. Any text may follow.
inline constexpr std::string_view planned_restart_annotation = "shoal.dev/planned-restart-seconds";
inline constexpr std::chrono::seconds planned_restart_max = std::chrono::minutes(30);
// A member without a Node, such as a witness, has its annotations on a ConfigMap in kube-system.
inline std::string stand_in_name(std::string_view member) {
  return "shoal-member-" + std::string(member);
}

// A leader counts the seconds from when it first sees a value, so no clocks are compared.
class PlannedRestarts {
 public:
  struct Plans {
    std::map<NodeName, Duration> valid;  // for DeathRules
    std::set<NodeName> expired;          // or malformed
  };
  // `announced` has the annotation's values from all Nodes and from these ConfigMaps.
  Plans decide(const std::map<NodeName, std::string>& announced, MonoTime now);

 private:
  struct Announcement {
    std::string value;
    MonoTime end;
  };
  std::map<NodeName, Announcement> seen_;
};

}  // namespace shoal::cluster
