#pragma once
// Explains the objects that external controllers reconcile, which may be of any kind. Pure.

#include <optional>

#include "schema/base/json/value.hpp"
#include "tools/operations/advice/why.hpp"

namespace shoal::advice {

// Whether a Controller of the view reconciles this kind, in any version.
bool has_controller(const objects::View& view, std::string_view api_version, std::string_view kind);

// `object` is as the API serves it. The view should have the Controllers, and the Events of the
// object's namespace. If `sees_controllers` is false, the diagnosis relies on the Events.
Diagnosis diagnose_primary(const objects::View& view, const json::Value& object,
                           bool sees_controllers);

// Returns what the status of a Controller says about this primary object, if it lists it.
std::optional<Diagnosis> why_controller_fails(const objects::View& view,
                                              std::string_view api_version, std::string_view kind,
                                              const std::string& namespace_,
                                              const std::string& name);

}  // namespace shoal::advice
