#include "schema/kinds/common/size_limits.hpp"

#include <algorithm>
#include <array>

#include "schema/base/json/extent.hpp"
#include "schema/model/api/json.hpp"
#include "schema/model/walk/element_access.hpp"

namespace shoal {
namespace {

constexpr FieldLimit limits_of_fields[] = {
    {"Container", "envFrom", 1024},
    {"Container", "ports", 4096},
    {"Container", "resizePolicy", 512},
    {"Container", "restartPolicyRules", 1024},
    {"Container", "volumeDevices", 256},
    {"Container", "volumeMounts", 8192},
    {"CustomResourceDefinitionNames", "categories", 256},
    {"CustomResourceDefinitionNames", "shortNames", 256},
    {"CustomResourceDefinitionSpec", "versions", 64},
    {"CustomResourceDefinitionVersion", "additionalPrinterColumns", 1024},
    {"DeviceClaim", "config", 256},
    {"DeviceClaim", "constraints", 256},
    {"DeviceClaim", "requests", 256},
    {"Endpoints", "subsets", 1024},
    {"EnvVarSource", "configMapKeyRef", 4096},
    {"EnvVarSource", "secretKeyRef", 4096},
    {"EphemeralContainer", "envFrom", 1024},
    {"EphemeralContainer", "ports", 256},
    {"EphemeralContainer", "volumeDevices", 256},
    {"EphemeralContainer", "volumeMounts", 2048},
    {"HorizontalPodAutoscalerSpec", "metrics", 1024},
    {"JSONSchemaProps", "x-kubernetes-list-map-keys", 4096},
    {"LabelSelector", "matchExpressions", 4096},
    {"LabelSelectorRequirement", "values", 10'000},
    {"LimitRangeItem", "default", 128},
    {"LimitRangeItem", "defaultRequest", 128},
    {"LimitRangeItem", "max", 128},
    {"LimitRangeItem", "maxLimitRequestRatio", 128},
    {"LimitRangeItem", "min", 128},
    {"LimitRangeSpec", "limits", 64},
    {"NodeSelectorRequirement", "values", 10'000},
    {"NodeSelectorTerm", "matchExpressions", 4096},
    {"NodeSelectorTerm", "matchFields", 5000},
    {"ObjectMeta", "finalizers", 1024},
    {"ObjectMeta", "labels", 4096},
    {"ObjectMeta", "managedFields", 256},
    {"ObjectMeta", "ownerReferences", 256},
    {"PodAffinity", "preferredDuringSchedulingIgnoredDuringExecution", 64},
    {"PodAffinity", "requiredDuringSchedulingIgnoredDuringExecution", 64},
    {"PodAffinityTerm", "matchLabelKeys", 256},
    {"PodAffinityTerm", "mismatchLabelKeys", 256},
    {"PodAntiAffinity", "preferredDuringSchedulingIgnoredDuringExecution", 64},
    {"PodAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution", 64},
    {"PodSpec", "containers", 128},
    {"PodSpec", "ephemeralContainers", 128},
    {"PodSpec", "imagePullSecrets", 256},
    {"PodSpec", "initContainers", 128},
    {"PodSpec", "overhead", 64},
    {"PodSpec", "readinessGates", 256},
    {"PodSpec", "resourceClaims", 128},
    {"PodSpec", "schedulingGates", 256},
    {"PodSpec", "tolerations", 1024},
    {"PodSpec", "topologySpreadConstraints", 64},
    {"PodSpec", "volumes", 1024},
    {"PodStatus", "conditions", 1024},
    {"PodStatus", "containerStatuses", 256},
    {"PodStatus", "ephemeralContainerStatuses", 256},
    {"PodStatus", "initContainerStatuses", 256},
    {"ProjectedVolumeSource", "sources", 1024},
    {"RBDVolumeSource", "monitors", 256},
    {"ResourceQuotaSpec", "hard", 1024},
    {"ResourceQuotaSpec", "scopes", 32},
    {"ResourceRequirements", "claims", 512},
    {"ResourceRequirements", "limits", 4096},
    {"ResourceRequirements", "requests", 4096},
    {"ScopeSelector", "matchExpressions", 32},
    {"ServiceSpec", "ports", 4096},
    {"StatefulSetSpec", "volumeClaimTemplates", 128},
    {"TopologySpreadConstraint", "matchLabelKeys", 256},
    {"VolumeProjection", "clusterTrustBundle", 256},
    {"VolumeProjection", "serviceAccountToken", 64},
};

static_assert(std::ranges::is_sorted(limits_of_fields, {}, &FieldLimit::type));

bool is_name_or_path(const schema::Field& field) {
  constexpr std::string_view names[] = {"name",  "key",       "path",        "subPath",
                                        "image", "mountPath", "subPathExpr", "prefix"};
  return !field.enumeration.empty() || std::ranges::find(names, field.name) != std::end(names);
}

// Adds up the parts of a value, and stops at the first limit that they exceed.
class SizeWalk {
 public:
  std::string excess;  // empty: none
  std::string path;    // of the field that has exceeded a limit

  bool object(const schema::Struct& type, const void* value) {
    const auto limits =
        std::ranges::equal_range(limits_of_fields, type.name, {}, &FieldLimit::type);
    for (const schema::Field& field : type.fields) {
      const void* held = schema::member(field, value);
      const size_t count = schema::count(field, held);
      if (count == 0 || (items(field, count, limits) && elements(field, held, count))) continue;
      path = std::string(field.name) + (path.empty() ? "" : "." + path);
      return false;
    }
    return true;
  }

 private:
  bool within(size_t count, size_t limit, std::string_view what) {
    return count <= limit || exceeded(limit, what);
  }

  [[gnu::cold]] bool exceeded(size_t limit, std::string_view what) {
    excess = "at most " + std::to_string(limit) + " " + std::string(what);
    return false;
  }

  bool items(const schema::Field& field, size_t count, std::span<const FieldLimit> limits) {
    if (field.shape == schema::Shape::single) return true;
    const auto limit = std::ranges::find(limits, field.name, &FieldLimit::field);
    if (limit != limits.end()) {
      auto& total = counts_[&*limit - limits_of_fields];
      total += count;
      if (!within(total, limit->items_max, "items of this field in one object")) return false;
    }
    if (field.shape == schema::Shape::optional) return true;
    return (field.shape == schema::Shape::map ||
            within(count, list_items_max, "items in a list")) &&
           within(items_ += count, object_items_max, "items in all lists and maps of an object");
  }

  bool elements(const schema::Field& field, const void* held, size_t count) {
    for (size_t i = 0; i < count; ++i) {
      const size_t key_bytes = schema::key_at(field, held, i).size();
      text_bytes_ += key_bytes;
      if (!within(key_bytes, name_max_bytes, "bytes in a key") ||
          !element(field, schema::element_at(field, held, i)))
        return false;
    }
    return within(text_bytes_, object_text_max_bytes, "bytes of text in an object");
  }

  bool element(const schema::Field& field, const void* value) {
    if (field.type == schema::Type::structure) return object(*field.structure, value);
    if (field.type == schema::Type::json) {
      const std::string_view text = schema::element_as<api::Json>(value).text();
      const json::Extent extent = json::extent_of(text);
      text_bytes_ += text.size();
      return within(extent.depth, json_depth_max, "levels of nesting") &&
             within(values_ += extent.values, json::values_max, "values in an object");
    }
    if (field.type != schema::Type::text && field.type != schema::Type::data) return true;
    const size_t bytes = schema::element_as<std::string>(value).size();
    text_bytes_ += bytes;
    return bytes <= name_max_bytes || !is_name_or_path(field) ||
           within(bytes, name_max_bytes, "bytes in a name or a path");
  }

  std::array<size_t, std::size(limits_of_fields)> counts_{};
  size_t items_ = 0, values_ = 0, text_bytes_ = 0;
};

}  // namespace

std::span<const FieldLimit> field_limits() {
  return limits_of_fields;
}

Status check_size(const schema::Struct& type, const void* value) {
  SizeWalk walk;
  if (walk.object(type, value)) return {};
  return {Code::too_large,
          "Request entity too large: " + walk.path + ": shoal allows " + walk.excess};
}

size_t footprint_of(const schema::Struct& type, const void* value) {
  size_t bytes = type.size;
  for (const schema::Field& field : type.fields) {
    const void* held = schema::member(field, value);
    for (size_t i = 0; i < schema::count(field, held); ++i) {
      const void* element = schema::element_at(field, held, i);
      if (field.shape != schema::Shape::single)
        bytes += sizeof(std::string) + schema::key_at(field, held, i).size();
      if (field.type == schema::Type::structure) bytes += footprint_of(*field.structure, element);
      if (field.type == schema::Type::json)
        bytes += schema::element_as<api::Json>(element).text().size();
      if (field.type == schema::Type::text || field.type == schema::Type::data)
        bytes += schema::element_as<std::string>(element).size();
    }
  }
  return bytes;
}

}  // namespace shoal
