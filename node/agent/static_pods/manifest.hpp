#pragma once
// Converts a manifest to a static pod, and decides how its mirror pod must change. Pure.

#include <optional>

#include "node/agent/lifecycle/static_pod.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::agent {

// Returns the pod with defaults and the status Pending. Its name ends with that of the node, and
// its uid is a hash of the content. Accepts any bytes; the error says what is wrong.
Result<core::Pod> parse_static_pod(std::string_view manifest, const NodeName& node);

// Whether `stored` shows this version of the static pod, and is not being deleted.
bool mirrors(const core::Pod& stored, const core::Pod& pod);

// After a restart of shoald, restores restart counts, readiness and completion from the mirror pod.
// Others can write that status too, so it never ends a pod that runs or must restart.
void resume_status(core::Pod& pod, const core::Pod& stored, bool has_sandbox);

// Returns the next write, if any. The static pod and the stored pod have the same name; either may
// be null. Errors: already_exists (the name belongs to another pod).
Result<std::optional<objects::Operation>> plan_mirror(const core::Pod* pod, const core::Pod* stored,
                                                      const meta::ObjectMeta& node);

}  // namespace shoal::agent
