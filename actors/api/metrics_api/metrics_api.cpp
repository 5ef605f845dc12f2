#include "actors/api/metrics_api/metrics_api.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/filter.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::metrics_api {
namespace {

using json::Members;
using json::Value;

Value quantities(const usage::ContainerUsage& used) {
  return Members{{"cpu", std::to_string(used.cpu_milli) + "m"},
                 {"memory", std::to_string(used.memory_bytes / 1024) + "Ki"}};
}

Value item_of(const meta::ObjectMeta& of, WallTime time, Duration window) {
  const std::string timestamp = api::Time::from_unix_ns(to_unix_ns(time)).to_string();
  Members metadata{{"name", of.name}, {"creationTimestamp", timestamp}}, labels;
  if (!of.namespace_.empty()) metadata.push_back({"namespace", of.namespace_});
  for (const auto& [key, value] : of.labels) labels.push_back({key, value});
  if (!labels.empty()) metadata.push_back({"labels", std::move(labels)});
  const Duration rounded = std::chrono::round<std::chrono::milliseconds>(window);
  return Members{{"metadata", std::move(metadata)},
                 {"timestamp", timestamp},
                 {"window", api::Duration::from_ns(rounded.count()).to_string()}};
}

// These two functions return null if there is no measurement.
Value pod_metrics(const meta::ObjectMeta& pod, const Measurement& measured) {
  const auto found = measured.usage.find(pod.uid);
  if (found == measured.usage.end() || found->second.containers.empty()) return {};
  json::Array containers;
  for (const auto& [name, used] : found->second.containers)
    containers.push_back(Members{{"name", name}, {"usage", quantities(used)}});
  Value item = item_of(pod, measured.time, found->second.window);
  item.set("containers", std::move(containers));
  return item;
}

Value node_metrics(const meta::ObjectMeta& node, const objects::View& view,
                   const Measurement& measured) {
  usage::ContainerUsage sum;
  std::optional<Duration> window;
  const auto add = [&](const Uid& key) {
    const auto found = measured.usage.find(key);
    if (found == measured.usage.end()) return;
    window = found->second.window;
    for (const auto& [name, used] : found->second.containers) {
      sum.cpu_milli += used.cpu_milli;
      sum.memory_bytes += used.memory_bytes;
    }
  };
  add(usage::machine_key(node.name));
  if (!window)
    for (const auto& pod : view.by_index<core::Pod>("node", node.name)) add(pod->metadata.uid);
  if (!window) return {};
  Value item = item_of(node, measured.time, *window);
  item.set("usage", quantities(sum));
  return item;
}

}  // namespace

Value metrics_resources(const std::string& version) {
  const auto resource = [](const char* name, const char* kind, bool namespaced) {
    return Members{{"name", name},
                   {"singularName", ""},
                   {"namespaced", namespaced},
                   {"kind", kind},
                   {"verbs", json::Array{Value("get"), Value("list")}}};
  };
  return Members{{"kind", "APIResourceList"},
                 {"apiVersion", "v1"},
                 {"groupVersion", metrics_group + ("/" + version)},
                 {"resources", json::Array{resource("nodes", "NodeMetrics", false),
                                           resource("pods", "PodMetrics", true)}}};
}

Result<Value> read_metrics(const api::Call& call, const objects::View& view,
                           const Measurement& measured) {
  const api::Target& target = call.target;
  const bool pods = target.plural == "pods";
  // A permission in one namespace must not apply to nodes.
  const bool nodes = target.plural == "nodes" && target.namespace_.empty();
  if ((!pods && !nodes) || !target.subresource.empty()) return api::no_such_resource();
  const auto& kind = pods ? view.kind_of<core::Pod>() : view.kind_of<core::Node>();
  const auto measure = [&](const objects::BoxPtr& object) {
    if (!object) return Value();
    const auto& metadata = objects::metadata_of(kind, *object);
    return pods ? pod_metrics(metadata, measured) : node_metrics(metadata, view, measured);
  };
  Value document;
  if (target.verb == api::Verb::get) {
    document = measure(view.get(kind, target.namespace_, target.name));
    if (document.is_null()) return api::not_found({metrics_group, target.plural, ""}, target.name);
  } else if (target.verb == api::Verb::list) {
    SHOAL_ASSIGN(const auto options, api::list_options(call.query, false));
    SHOAL_ASSIGN(const auto filter, api::Filter::make(kind, options));
    document.set("metadata", Value::object());
    auto& items = document.set("items", Value::array()).elements();
    view.each(kind, target.namespace_, [&](const objects::BoxPtr& object) {
      Value item = filter.matches(kind, *object) ? measure(object) : Value();
      if (!item.is_null()) items.push_back(std::move(item));
      return true;
    });
  } else {
    return api::method_not_allowed();
  }
  document.set("kind", std::string(kind.kind) + (target.name.empty() ? "MetricsList" : "Metrics"));
  document.set("apiVersion", target.group + "/" + target.version);
  return document;
}

}  // namespace shoal::metrics_api
