#pragma once
// The diagnoses of single kinds, and their shared helpers. For this folder only. Pure.

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/common/obstacle.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/external/controller.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/quarantine.hpp"
#include "tools/operations/advice/why.hpp"

namespace shoal::advice {

Diagnosis why(const objects::View& view, const core::Pod& pod);
Diagnosis why(const objects::View& view, const core::PersistentVolumeClaim& claim);
Diagnosis why(const objects::View& view, const apps::Deployment& deployment);
Diagnosis why(const objects::View& view, const apps::StatefulSet& set);
Diagnosis why(const objects::View& view, const apps::DaemonSet& set);
Diagnosis why(const objects::View& view, const batch::Job& job);
Diagnosis why(const objects::View& view, const external::Controller& controller);
Diagnosis why(const objects::View& view, const core::Service& service);
Diagnosis why(const objects::View& view, const networking::Ingress& ingress);

// Repeats the warnings of admission. `obstacles` must not be empty.
Diagnosis diagnosis_of(std::string cause, const std::vector<Obstacle>& obstacles);
Diagnosis why_unscheduled(const objects::View& view, const core::Pod& pod);
// Returns nothing if none of the pod's claims keeps it from being scheduled.
std::optional<Diagnosis> why_claims_block(const objects::View& view, const core::Pod& pod);
Diagnosis why_terminating(const meta::ObjectMeta& metadata);
std::vector<std::string> claims_of(const core::Pod& pod);
std::string restore_command(const core::PersistentVolumeClaim& claim);

inline Diagnosis healthy(std::string summary) {
  return {std::string(no_problem), std::move(summary)};
}
// Returns nothing unless the object has the condition Quarantined.
template <class T>
std::optional<Diagnosis> why_quarantined(const T& object) {
  for (const auto& condition : object.status.conditions)
    if (condition.type == objects::quarantined_condition && condition.status == "True")
      return Diagnosis{"Quarantined",
                       "it is quarantined, because it has made shoald fail twice",
                       {"Change or delete it, or ask an administrator to release it."},
                       {condition.message}};
  return std::nullopt;
}
// Like why(), but a quarantine comes first, because the rest of the status may be outdated.
template <class T>
Diagnosis first_cause(const objects::View& view, const T& object) {
  auto quarantined = why_quarantined(object);
  return quarantined ? std::move(*quarantined) : why(view, object);
}
// An Ingress has no conditions.
inline Diagnosis first_cause(const objects::View& view, const networking::Ingress& ingress) {
  return why(view, ingress);
}
// Records that the cause was found in another object, such as "pod/web-1".
inline Diagnosis found_in(std::string object, Diagnosis diagnosis) {
  diagnosis.path.insert(diagnosis.path.begin(), std::move(object));
  return diagnosis;
}
// Returns the message of the object's latest Event with this reason, or "". With `container`, only
// Events about that container count, and with `prefix` only messages that begin with it.
std::string last_event(const objects::View& view, const meta::ObjectMeta& about,
                       std::string_view reason, const std::string& container = "",
                       std::string_view prefix = "");
inline bool mentions(std::string_view text, std::string_view part) {
  return text.find(part) != text.npos;
}

}  // namespace shoal::advice
