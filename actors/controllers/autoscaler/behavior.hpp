#pragma once
// The behavior of an autoscaler: stabilization windows and limits on the rate of change. They need
// the recent sizes and recommendations, which are kept in Inputs::times for as long as a window or
// period can refer to them. A node that takes over the controller has none; it starts with the
// current size as a recommendation, so it never scales down earlier than its predecessor. Pure.

#include <map>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"

namespace shoal::controllers {

inline constexpr Duration autoscale_every = std::chrono::seconds(15);

// A number of replicas, with the reason and message of the condition that explains it.
struct Adjusted {
  int32_t replicas = 0;
  std::string reason, message;
};

class ScaleHistory {
 public:
  // Construct one in every reconcile, or the history is lost. The arguments must outlive it.
  ScaleHistory(const autoscaling_v2::HorizontalPodAutoscaler& autoscaler, const Inputs& inputs);

  void note_size(int32_t current);
  // Records a recommendation, and returns the size that all recent ones agree with.
  Adjusted stabilize(int32_t current, int32_t recommended);
  // Applies the scaling policies, minReplicas and maxReplicas.
  Adjusted limit(int32_t current, int32_t wanted) const;

 private:
  struct Series {
    std::string prefix;                // of its facts
    std::map<int32_t, Duration> ages;  // how long ago each number was last noted
    // The smallest and the largest of `now` and the numbers that are younger than the window.
    std::pair<int32_t, int32_t> range(int32_t now, int32_t window_s) const;
  };
  Series load(std::string prefix) const;
  void note(Series& series, int32_t replicas);
  int64_t bound(const autoscaling_v2::HPAScalingRules& rules, int32_t current, bool up) const;

  const autoscaling_v2::HorizontalPodAutoscalerSpec& spec_;
  const Inputs& inputs_;
  Series sizes_, recommendations_;
};

}  // namespace shoal::controllers
