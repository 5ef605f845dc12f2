#pragma once
// The rules of the API's types: those of types that several kinds share, which rule_table.cpp
// lists, and those that the behaviours of the kinds add. Pure.

#include <span>

#include "schema/model/descriptor/rules.hpp"

namespace shoal {

// Sorted by type.
std::span<const schema::Rules> rules();

// The validation rules of API groups that share no types with other groups. Each function is in the
// file that is named after the group. rule_table.cpp adds them to rules().
std::span<const schema::Rules> admission_rules();
std::span<const schema::Rules> autoscaling_rules();
std::span<const schema::Rules> batch_rules();
std::span<const schema::Rules> cluster_rules();  // small groups: cluster_rules.cpp
std::span<const schema::Rules> device_rules();
std::span<const schema::Rules> device_claim_rules();
std::span<const schema::Rules> flowcontrol_rules();
std::span<const schema::Rules> networking_rules();
std::span<const schema::Rules> quota_rules();
std::span<const schema::Rules> rbac_rules();
std::span<const schema::Rules> storage_rules();
std::span<const schema::Rules> volume_driver_rules();

}  // namespace shoal
