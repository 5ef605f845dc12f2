#include "actors/controllers/autoscaler/adapter_metrics.hpp"

#include <algorithm>

#include "actors/controllers/autoscaler/behavior.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"

namespace shoal::controllers {
namespace {

// Kubernetes, too, ignores the CPU of a pod that has become ready for at most this long.
constexpr Duration window_max = std::chrono::minutes(5);

Result<std::string> path_segment(const std::string& name) {
  if (name.empty() || name == "." || name == ".." || name.find('/') != name.npos)
    return Status(Code::invalid, "\"" + name + "\" is not a valid name");
  return "/" + percent_encode(name);
}

Result<std::string> adapter_root(const objects::View& view, const std::string& group) {
  for (const std::string version : {"v1beta2", "v1beta1"})
    if (view.get<apiregistration::APIService>("", version + "." + group))
      return "/apis/" + group + "/" + version;
  return Status(Code::not_found, "no APIService serves " + group + "; install a metrics adapter");
}

// Returns an empty path if no server replaces the metrics API of the nodes.
std::string resource_metrics_root(const objects::View& view) {
  for (const std::string version : {"v1", "v1beta1"}) {
    const auto api = view.get<apiregistration::APIService>("", version + ".metrics.k8s.io");
    if (api && api->spec.service) return "/apis/metrics.k8s.io/" + version;
  }
  return {};
}

Result<std::string> object_segments(const objects::View& view,
                                    const autoscaling_v2::CrossVersionObjectReference& object) {
  meta::OwnerReference reference;
  reference.apiVersion = object.apiVersion.empty() ? "v1" : object.apiVersion;
  reference.kind = object.kind;
  const auto kind = kind_of_owner(view, reference);
  if (!kind) return Status(Code::not_found, "the kind \"" + object.kind + "\" does not exist");
  if (kind->group.empty() && kind->plural == "namespaces") return std::string("/metrics");
  SHOAL_ASSIGN(const auto name, path_segment(object.name));
  const std::string group = kind->group.empty() ? "" : "." + std::string(kind->group);
  return "/" + std::string(kind->plural) + group + name;
}

std::string text_of(const json::Value* object, std::string_view field) {
  const json::Value* value = object ? object->find(field) : nullptr;
  return value && value->is_text() ? std::string(value->text()) : "";
}

Result<double> thousandths_of(const json::Value* object, std::string_view field) {
  const auto amount = api::Quantity::parse(text_of(object, field));
  if (!amount.ok()) return Status(Code::unavailable, "the metrics API returned an invalid value");
  return double(amount->milli_value());
}

// Adds the readings "POD", which is the window in milliseconds, "POD/CONTAINER/cpu" and
// "POD/CONTAINER/memory".
Status read_pod_metrics(const json::Value& item, const json::Value& containers,
                        usage::Readings& readings) {
  const std::string pod = text_of(item.find("metadata"), "name");
  const auto window = api::Duration::parse(text_of(&item, "window"));
  readings[pod] = window.ok() ? double(window->ns()) / 1e6 : 0;
  for (const json::Value& container : containers.elements()) {
    const std::string prefix = pod + "/" + text_of(&container, "name") + "/";
    for (const std::string resource : {"cpu", "memory"}) {
      SHOAL_ASSIGN(const double amount, thousandths_of(container.find("usage"), resource));
      readings[prefix + resource] = amount;
    }
  }
  return {};
}

}  // namespace

bool needs_adapter(const objects::View& view, const autoscaling_v2::MetricSpec& metric) {
  return metric.pods || metric.object || metric.external || !resource_metrics_root(view).empty();
}

Result<std::string> adapter_path(const objects::View& view, const std::string& namespace_,
                                 const autoscaling_v2::MetricSpec& metric,
                                 const std::string& pods) {
  if (!needs_adapter(view, metric)) return std::string();
  if (!metric.pods && !metric.object && !metric.external)
    return resource_metrics_root(view) + "/namespaces/" + namespace_ +
           "/pods?labelSelector=" + percent_encode(pods);
  const auto& wanted = metric.external ? metric.external->metric
                       : metric.pods   ? metric.pods->metric
                                       : metric.object->metric;
  SHOAL_ASSIGN(const auto name, path_segment(wanted.name));
  SHOAL_ASSIGN(
      const auto selector,
      schema::label_selector_of(wanted.selector ? *wanted.selector : meta::LabelSelector()));
  const std::string labels = percent_encode(selector.to_string());
  const std::string group = metric.external ? "external.metrics.k8s.io" : "custom.metrics.k8s.io";
  SHOAL_ASSIGN(auto path, adapter_root(view, group));
  path += "/namespaces/" + namespace_;
  if (metric.external) return path + name + "?labelSelector=" + labels;
  const std::string end = name + "?metricLabelSelector=" + labels;
  if (metric.pods) return path + "/pods/%2A" + end + "&labelSelector=" + percent_encode(pods);
  SHOAL_ASSIGN(const auto object, object_segments(view, metric.object->describedObject));
  return path + object + end;
}

Result<usage::Readings> read_adapter_response(std::string_view body) {
  const auto document = json::parse(body);
  const json::Value* items = document.ok() ? document->find("items") : nullptr;
  if (!items || !items->is_array() || items->elements().empty())
    return Status(Code::unavailable, "no metrics returned from the metrics API");
  usage::Readings readings;
  for (const json::Value& item : items->elements()) {
    if (const json::Value* list = item.find("containers"); list && list->is_array()) {
      SHOAL_TRY(read_pod_metrics(item, *list, readings));
      continue;
    }
    SHOAL_ASSIGN(const double amount, thousandths_of(&item, "value"));
    readings[text_of(item.find("describedObject"), "name")] += amount;
  }
  return readings;
}

std::optional<usage::PodUsage> usage_in(const usage::Readings& readings, const std::string& pod) {
  const auto found = readings.find(pod);
  if (found == readings.end()) return std::nullopt;
  const auto bounded = [](double amount) { return int64_t(std::clamp(amount, 0.0, 1e12)); };
  const Duration window = std::chrono::milliseconds(bounded(found->second));
  usage::PodUsage used{std::min<Duration>(2 * window + autoscale_every, window_max), {}};
  const std::string prefix = pod + "/";
  for (auto at = readings.lower_bound(prefix);
       at != readings.end() && at->first.starts_with(prefix); ++at) {
    const std::string rest = at->first.substr(prefix.size());
    auto& container = used.containers[rest.substr(0, rest.find('/'))];
    if (rest.ends_with("/cpu"))
      container.cpu_milli = bounded(at->second);
    else
      container.memory_bytes = int64_t(std::max(at->second, 0.0) / 1000);
  }
  return used;
}

}  // namespace shoal::controllers
