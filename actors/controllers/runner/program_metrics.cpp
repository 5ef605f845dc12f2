#include "actors/controllers/runner/program_metrics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "schema/base/json/parse.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::controllers {
namespace {

bool is_counter_name(std::string_view name) {
  return name.ends_with("_total");
}

bool is_metric_name(std::string_view name) {
  return !name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) &&
         std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) || c == '_'; });
}

std::string_view defect_of(const external::Metric& metric) {
  if (!is_metric_name(metric.name)) return "needs a name of letters, digits and underscores";
  if (!std::isfinite(metric.value)) return "needs a finite value";
  if (is_counter_name(metric.name) && metric.value < 0) return "is a counter, and cannot decrease";
  std::set<std::string_view> names = {"controller"};
  size_t bytes = metric.name.size();
  for (const auto& label : metric.labels) {
    if (!is_metric_name(label.name) || !names.insert(label.name).second)
      return "has a label whose name is invalid, repeated or \"controller\"";
    bytes += label.name.size() + label.value.size();
    if (bytes > metric_bytes_max) break;
  }
  return bytes > metric_bytes_max ? "is too long with its labels" : "";
}

// The prefix and the label keep a program from forging the metrics of shoald or of another program.
std::string series_of(const std::string& controller, const external::Metric& metric) {
  std::map<std::string, std::string> labels;
  for (const auto& label : metric.labels)
    if (!label.value.empty())  // for Prometheus, it is the same as no label
      metrics::append_escaped(json::repair_utf8(label.value), true, labels[label.name]);
  std::string text = "controller_" + metric.name + "{controller=\"" + controller + '"';
  for (const auto& [name, value] : labels) text += "," + name + "=\"" + value + '"';
  return text + "}";
}

}  // namespace

Status check_metrics(const std::vector<external::Metric>& metrics) {
  if (metrics.size() > metrics_per_decision_max)
    return {Code::too_large,
            fmt::format("the decision has more than {} metrics", metrics_per_decision_max)};
  for (const auto& metric : metrics)
    if (const auto defect = defect_of(metric); !defect.empty())
      return {Code::bad_request,
              fmt::format("the metric \"{}\" {}", metric.name.substr(0, 100), defect)};
  return {};
}

std::string print_samples(MetricSamples samples) {
  std::ranges::sort(samples);
  std::string text, last;
  for (const auto& [series, value] : samples) {
    const std::string name = series.substr(0, series.find('{'));
    if (last != name) {
      last = name;
      text += fmt::format("# HELP {0} Reported by an external controller\n# TYPE {0} {1}\n", name,
                          is_counter_name(name) ? "counter" : "gauge");
    }
    text += fmt::format("{} {}\n", series, value);
  }
  return text;
}

void ProgramMetrics::set(const ObjectName& name, const std::vector<external::Metric>& metrics) {
  const auto old = gauges_.extract(name);
  changed_ |= old || !metrics.empty();
  if (old)
    for (const auto& [series, value] : old.mapped()) {
      series->second.value -= value;
      if (--series->second.parts == 0) series_.erase(series);
    }
  for (const auto& metric : metrics) {
    const std::string key = series_of(controller_, metric);
    if (series_.size() >= program_series_max && !series_.contains(key)) {
      ++series_[series_of(controller_, {"dropped_samples_total"})].value;
      continue;
    }
    const auto series = series_.try_emplace(key).first;
    series->second.value += metric.value;
    ++series->second.parts;
    if (!is_counter_name(metric.name)) gauges_[name].emplace_back(series, metric.value);
  }
}

void ProgramMetrics::clear() {
  gauges_.clear();
  series_.clear();
  changed_ = true;
}

std::optional<MetricSamples> ProgramMetrics::take_changed() {
  if (!changed_) return std::nullopt;
  changed_ = false;
  MetricSamples samples;
  for (const auto& [key, sum] : series_) samples.emplace_back(key, static_cast<double>(sum.value));
  return samples;
}

}  // namespace shoal::controllers
