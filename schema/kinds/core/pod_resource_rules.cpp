#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

void validate_claims(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < spec.resourceClaims.size(); ++i) {
    const core::PodResourceClaim& claim = spec.resourceClaims[i];
    const std::string place = item_path(path, "resourceClaims", i);
    if (!claim.name.empty() && !names.insert(claim.name).second)
      errors.push_back(schema::duplicate(place + ".name", schema::quoted(claim.name)));
    else if (!claim.name.empty())
      add_invalid(errors, place + ".name", claim.name, schema::check_dns1123_label(claim.name));
    if (claim.resourceClaimName && claim.resourceClaimTemplateName)
      errors.push_back(schema::invalid(
          place, as_json(claim),
          "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified"));
    if (!claim.resourceClaimName && !claim.resourceClaimTemplateName)
      errors.push_back(
          schema::invalid(place, as_json(claim),
                          "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`"));
    for (const auto& [name, field] :
         {std::pair(&claim.resourceClaimName, ".resourceClaimName"),
          {&claim.resourceClaimTemplateName, ".resourceClaimTemplateName"}})
      if (*name)
        add_invalid(errors, place + field, **name, schema::check_dns1123_subdomain(**name));
  }
}

// Containers can use only the claims of their pod, each once.
void validate_claims_of(const std::vector<core::ResourceClaim>& claims,
                        const std::set<std::string>& known, const std::string& path,
                        FieldErrors& errors) {
  constexpr size_t choice_max_bytes = 4096;
  std::string choice = known.empty() ? " which is empty" : "";
  for (const std::string& name : known)
    if (choice.size() < choice_max_bytes) {
      choice += choice.empty() ? ": " : ", ";
      choice += name;
    }
  std::set<std::string> seen;
  for (size_t i = 0; i < claims.size(); ++i) {
    const auto& [name, request] = claims[i];
    const std::string place = item_path(path, "claims", i);
    if (name.empty()) {
      errors.push_back(schema::required(place));
      continue;
    }
    if (!request.empty() && !seen.contains(name))
      add_invalid(errors, place + ".request", request, schema::check_dns1123_label(request));
    const std::string key = request.empty() ? name : name + "/" + request;
    const auto part = seen.lower_bound(name + "/");
    const bool includes_part =
        request.empty() && part != seen.end() && part->starts_with(name + "/");
    if (seen.contains(name) || !seen.insert(key).second || includes_part)
      errors.push_back(schema::duplicate(place, schema::quoted(seen.contains(name) ? name : key)));
    if (known.contains(name)) continue;
    Cause cause = schema::not_found(place, schema::quoted(name));
    cause.message += ": must be one of the names in pod.spec.resourceClaims" + choice;
    errors.push_back(std::move(cause));
  }
}

void validate_totals(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const core::ResourceRequirements& pod = *spec.resources;
  if (schema::was_sent(pod.claims))
    errors.push_back(
        schema::forbidden(path + ".claims", "claims may not be set for Resources at pod-level"));
  const auto cover = [&](const Amounts& own, const Amounts& total, const std::string& which) {
    for (const auto& [name, needed] : total) {
      const api::Quantity* asked = own.get(name);
      if (!asked || needed <= *asked || (which == "limits" && !name.starts_with("hugepages-")))
        continue;
      errors.push_back(schema::invalid(key_path(path + "." + which, name),
                                       schema::quoted(asked->to_string()),
                                       "must be greater than or equal to aggregate container " +
                                           which + " of " + needed.to_string()));
    }
  };
  cover(pod.requests, container_requests(spec), "requests");
  cover(pod.limits, container_total(spec, &core::ResourceRequirements::limits), "limits");
  for (size_t i = 0; i < spec.containers.size(); ++i)
    for (const auto& [name, limit] : spec.containers[i].resources.limits) {
      const api::Quantity* most = pod.limits.get(name);
      if (most && limit > *most)
        errors.push_back(
            schema::invalid(key_path(item_path(path, "containers", i), name) + ".limits",
                            schema::quoted(limit.to_string()),
                            "must be less than or equal to pod limits of " + most->to_string()));
    }
}

}  // namespace

void validate_pod_resources(const core::PodSpec& spec, const std::string& path,
                            FieldErrors& errors) {
  validate_claims(spec, path, errors);
  std::set<std::string> known;
  for (const core::PodResourceClaim& claim : spec.resourceClaims)
    if (!claim.name.empty()) known.insert(claim.name);
  each_container(spec, path, [&](const auto& container, const std::string& place) {
    validate_claims_of(container.resources.claims, known, place + ".resources", errors);
  });
  if (!spec.overhead.empty())
    validate_resources({.limits = spec.overhead}, path + ".overhead", errors);
  if (!spec.resources) return;
  if (spec.os && spec.os->name == "windows")
    return errors.push_back(
        schema::forbidden(path + ".resources", "may not be set for a windows pod"));
  validate_totals(spec, path + ".resources", errors);
  validate_claims_of(spec.resources->claims, known, path + ".resources", errors);
}

}  // namespace shoal
