#pragma once
// Some kinds require a resourceVersion in every update. Pure.

#include "schema/base/status.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Checks an update that replaces a whole object, or its status. Code::invalid: metadata lacks the
// resourceVersion that the kind requires.
Status check_version_given(const objects::View& view, const schema::Kind& kind,
                           const std::string& namespace_, const std::string& name,
                           const schema::Box& next);

}  // namespace shoal::api
