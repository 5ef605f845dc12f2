#pragma once
// History holds the versions of the pod template of a StatefulSet or DaemonSet. Each version is a
// ControllerRevision. Its data is a strategic merge patch that replaces the pod template, because
// `kubectl rollout history` and `kubectl rollout undo` apply it to the object. If the template is
// changed back to an older version, this ControllerRevision gets the highest number. Pure.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/apps/daemon_set.hpp"

namespace shoal::controllers {

using Revisions = std::vector<objects::Typed<apps::ControllerRevision>>;

// The object whose pod template has versions.
struct Versioned {
  const schema::Kind& kind;
  const meta::ObjectMeta& metadata;
  const core::PodTemplateSpec& pods;
  int32_t collisions = 0;  // status.collisionCount
  // The label of a ControllerRevision that contains the hash in its name.
  std::string_view hash_label;
};

struct History {
  Revisions owned;                // sorted by number
  Revisions unowned;              // in the same namespace, without a controller
  std::optional<size_t> current;  // the owned one with the object's template
  // There is no such revision, and its name is taken by another one.
  bool name_taken = false;
};
History history_of(const objects::View& view, const Versioned& object);

// Plans to create the revision with the object's template, or to give it the highest number.
// Returns false if nothing had to be planned. Call it only if the name is not taken.
bool update_history(const History& history, const Versioned& object, objects::Plan& plan);

// Plans to delete the oldest revisions beyond `limit`. Those named in `used` stay and do not count.
// A negative limit keeps all.
void clean_up_history(const History& history, const std::set<std::string>& used, int32_t limit,
                      objects::Plan& plan);

// Returns nothing if the data is not a patch of a pod template.
std::optional<core::PodTemplateSpec> template_of(const apps::ControllerRevision& revision);

}  // namespace shoal::controllers
