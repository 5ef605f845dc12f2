#pragma once
// The hash that identifies a pod template. It is the value of the label pod-template-hash and the
// suffix of the ReplicaSet's name. Different versions of this program may compute different hashes
// for the same template. To find the ReplicaSet of a template, therefore compare templates, not
// hashes. Pure.

#include <cstdint>
#include <string>

#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr std::string_view template_hash_label = "pod-template-hash";

// Returns ten characters: letters without vowels, and digits. `collisions`: how often the resulting
// name was already taken.
std::string template_hash(const core::PodTemplateSpec& pods, int32_t collisions);

// Whether two templates are equal, ignoring the label pod-template-hash.
bool same_template(const core::PodTemplateSpec& a, const core::PodTemplateSpec& b);

}  // namespace shoal::controllers
