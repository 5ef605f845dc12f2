#pragma once
// Checks the types of messages that a Fault names.

#include <span>
#include <string_view>

#include "actors/chaos/faults/family.hpp"

namespace shoal::chaos {

// The types that the mailboxes in schema/messages declare, sorted. The build generates the list.
std::span<const std::string_view> declared_messages();

// Refuses a spec.message or spec.moment.handling that is not one of `known`, and suggests the most
// similar type.
Status check_message_types(const live::FaultSpec& spec, std::span<const std::string_view> known);

}  // namespace shoal::chaos
