#include "actors/controllers/autoscaler/adapter_metrics.hpp"

#include "actors/controllers/ownership.hpp"
#include "schema/json/parse.hpp"
#include "schema/kinds/apiregistration.hpp"

namespace shoal::controllers {
namespace {

std::string escaped_for_url(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (const uint8_t c : text) {
    if (isalnum(c) || c == '-' || c == '_' || c == '.')
      out += char(c);
    else
      out += {'%', digits[c >> 4], digits[c & 15]};
  }
  return out;
}

Result<std::string> path_segment(const std::string& name) {
  if (name.empty() || name == "." || name == ".." || name.find('/') != name.npos)
    return Status(Code::invalid, "\"" + name + "\" is not a valid name");
  return "/" + escaped_for_url(name);
}

Result<std::string> adapter_root(const objects::View& view, const std::string& group) {
  for (const std::string version : {"v1beta2", "v1beta1"})
    if (view.get<apiregistration::APIService>("", version + "." + group))
      return "/apis/" + group + "/" + version;
  return Status(Code::not_found, "no APIService serves " + group + "; install a metrics adapter");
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

}  // namespace

Result<std::string> adapter_path(const objects::View& view, const std::string& namespace_,
                                 const autoscaling_v2::MetricSpec& metric,
                                 const std::string& pods) {
  if (!metric.pods && !metric.object && !metric.external) return std::string();
  const auto& wanted = metric.external ? metric.external->metric
                       : metric.pods   ? metric.pods->metric
                                       : metric.object->metric;
  SHOAL_ASSIGN(const auto name, path_segment(wanted.name));
  SHOAL_ASSIGN(
      const auto selector,
      schema::label_selector_of(wanted.selector ? *wanted.selector : meta::LabelSelector()));
  const std::string labels = escaped_for_url(selector.to_string());
  const std::string group = metric.external ? "external.metrics.k8s.io" : "custom.metrics.k8s.io";
  SHOAL_ASSIGN(auto path, adapter_root(view, group));
  path += "/namespaces/" + namespace_;
  if (metric.external) return path + name + "?labelSelector=" + labels;
  const std::string end = name + "?metricLabelSelector=" + labels;
  if (metric.pods) return path + "/pods/%2A" + end + "&labelSelector=" + escaped_for_url(pods);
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
    const json::Value* value = item.find("value");
    const auto amount = api::Quantity::parse(value && value->is_text() ? value->text() : "");
    if (!amount.ok()) return Status(Code::unavailable, "the metrics API returned an invalid value");
    const json::Value* object = item.find("describedObject");
    const json::Value* name = object ? object->find("name") : nullptr;
    readings[name && name->is_text() ? name->text() : ""] += double(amount->milli_value());
  }
  return readings;
}

}  // namespace shoal::controllers
