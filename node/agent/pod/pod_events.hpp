#pragma once
// PodEvents records Events about a pod, with the messages of the kubelet. Each actor of a pod has
// its own.

#include <map>

#include "node/agent/parts/node_parts.hpp"

namespace shoal::agent {

// The minimum time between two Events that report the same state.
inline constexpr Duration event_repeat_gap = 10s;

// Returns the path that an Event uses for a container, such as spec.containers{app}.
std::string field_of(const core::Pod& pod, const std::string& container);

class PodEvents {
 public:
  // All arguments must outlive this object.
  PodEvents(const Context& context, const AgentSetup& setup, const PodName& pod)
      : context_(context), setup_(setup), pod_(pod) {}

  void record(bool warning, const char* reason, std::string message, std::string field = {}) const;
  // Reports a problem that may still exist at the next check. The Event is repeated only if its
  // message changes or after event_repeat_gap.
  void record_problem(const char* reason, const std::string& message, const std::string& field = {},
                      bool warning = true);

 private:
  const Context& context_;
  const AgentSetup& setup_;
  const PodName& pod_;
  // By reason and field: the last message and its time.
  std::map<std::string, std::pair<std::string, MonoTime>> recorded_;
};

}  // namespace shoal::agent
