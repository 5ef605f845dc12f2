#pragma once
// ProgramMetrics adds up the metrics in the decisions of one external controller
// (docs/reference/controllers.md#metrics). Pure; not thread safe.

#include <map>
#include <string>
#include <vector>

#include "actors/controllers/external/external.capnp.hpp"
#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

inline constexpr size_t metrics_per_decision_max = 64;
inline constexpr size_t metric_bytes_max = 512;  // of its name and its labels
inline constexpr size_t program_series_max = 10'000;

// Each series as Prometheus prints it, name{labels}, with its value.
using MetricSamples = std::vector<std::pair<std::string, double>>;

Status check_metrics(const std::vector<external::Metric>& metrics);
// Returns Prometheus' text format. The samples may be those of several controllers.
std::string print_samples(MetricSamples samples);

class ProgramMetrics {
 public:
  explicit ProgramMetrics(std::string controller) : controller_(std::move(controller)) {}

  // Replaces the gauges of the object, and adds to the counters. The metrics must be checked.
  void set(const ObjectName& name, const std::vector<external::Metric>& metrics);
  void clear();
  // Returns nothing if there was no change since the last call.
  std::optional<MetricSamples> take_changed();

 private:
  struct Sum {
    long double value = 0;
    size_t parts = 0;
  };
  using Series = std::map<std::string, Sum>;

  const std::string controller_;
  Series series_;
  std::map<ObjectName, std::vector<std::pair<Series::iterator, double>>> gauges_;
  bool changed_ = false;
};

}  // namespace shoal::controllers
