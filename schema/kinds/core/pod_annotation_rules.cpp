// Annotations of pods that have a meaning for Kubernetes.

#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/core/apparmor_annotation.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr const char* cost_annotation = "controller.kubernetes.io/pod-deletion-cost";
constexpr const char* seccomp_of_pod = "seccomp.security.alpha.kubernetes.io/pod";
constexpr const char* seccomp_prefix = "container.seccomp.security.alpha.kubernetes.io/";
constexpr std::string_view localhost = "localhost/";

bool is_int32(const std::string& text) {
  return parse_integer<int32_t>(text) && (text == "0" || text.front() != '0');
}

// Both sorts of profiles use the same words. Returns an empty text for an unknown value.
std::string_view profile_type(std::string_view value, bool of_seccomp) {
  if (value == "runtime/default" || (of_seccomp && value == "docker/default"))
    return "RuntimeDefault";
  if (value == "unconfined") return "Unconfined";
  return value.starts_with(localhost) ? "Localhost" : "";
}

void validate_seccomp(const std::string& value, const std::string& path, FieldErrors& errors) {
  if (value.starts_with(localhost))
    validate_relative_path(value.substr(localhost.size()), path, errors);
  else if (profile_type(value, true).empty())
    errors.push_back(
        schema::invalid(path, schema::quoted(value), "must be a valid seccomp profile"));
}

template <class Profile>
void compare_profile(const std::string* annotated, const schema::Boxed<Profile>& profile,
                     const std::string& owner, FieldErrors& errors) {
  constexpr bool of_seccomp = std::is_same_v<Profile, core::SeccompProfile>;
  if (!annotated || !profile) return;
  const std::string& type = profile->type;
  if (type != "Localhost" && type != "RuntimeDefault" && type != "Unconfined") return;
  const auto refuse = [&](const char* field, const char* what) {
    const std::string sort = of_seccomp ? "seccomp" : "appArmor";
    errors.push_back(
        schema::forbidden(owner + ".securityContext." + sort + "Profile." + field,
                          to_lower(sort) + what + " in annotation and field must match"));
  };
  if (profile_type(*annotated, of_seccomp) != type)
    refuse("type", " type");
  else if (type == "Localhost" && profile->localhostProfile != annotated->substr(localhost.size()))
    refuse("localhostProfile", " profile");
}

}  // namespace

void validate_pod_annotations(const Labels& annotations, const core::PodSpec& spec,
                              const std::string& path, FieldErrors& errors) {
  if (annotations.empty()) return;
  std::set<std::string_view> containers;
  each_container(spec, "",
                 [&](const auto& container, const auto&) { containers.insert(container.name); });
  for (const auto& entry : annotations) {
    const auto& [key, value] = entry;
    const auto refuse = [&](const std::string& shown, const std::string& why) {
      errors.push_back(schema::invalid(key_path(path, entry.first), schema::quoted(shown), why));
    };
    if (key == mirror_annotation && spec.nodeName.empty())
      refuse(value, "must set spec.nodeName if mirror pod annotation is set");
    if (key == cost_annotation && !is_int32(value)) refuse(value, "must be a 32bit integer");
    if (key == seccomp_of_pod || key.starts_with(seccomp_prefix))
      validate_seccomp(value, join_path(path, key), errors);
    if (!key.starts_with(apparmor_annotation_prefix)) continue;
    const std::string container = key.substr(apparmor_annotation_prefix.size());
    if (!containers.contains(container)) refuse(container, "container not found");
    if (!value.empty() && !annotated_apparmor_profile(value))
      refuse(value, "invalid AppArmor profile name: " + schema::quoted(value));
  }
}

void validate_annotated_profiles(const Labels& annotations, const core::PodSpec& spec,
                                 const std::string& path, FieldErrors& errors) {
  if (annotations.empty()) return;
  const auto& all = spec.securityContext;
  if (all) compare_profile(annotations.get(seccomp_of_pod), all->seccompProfile, path, errors);
  each_container(spec, path, [&](const auto& container, const std::string& place) {
    const auto& own = container.securityContext;
    if (own)
      compare_profile(annotations.get(seccomp_prefix + container.name), own->seccompProfile, place,
                      errors);
    const auto* annotated =
        annotations.get(std::string(apparmor_annotation_prefix) + container.name);
    if (own && own->appArmorProfile)
      compare_profile(annotated, own->appArmorProfile, place, errors);
    else if (all)
      compare_profile(annotated, all->appArmorProfile, place, errors);
  });
}

}  // namespace shoal
