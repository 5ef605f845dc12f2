#pragma once
// Resolves the kind of a request, authorizes it and chooses the format of its response. Pure.

#include <functional>
#include <string_view>

#include "actors/api/rest/call.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Sets the kind and the subresource that the path names. Returns an error if they, or the verb, are
// not served. `view` is called only if the kind is not built in. If `call.kind` is null afterwards,
// a newer view may contain the definition of the kind.
Status resolve(Call& call, const std::function<objects::View()>& view);

// Returns Forbidden if the user may not send the request, or may not act as another user. After a
// successful impersonation, `call.caller` is the impersonated user. `view` is only called if the
// answer depends on it. If the request is refused, a newer view may contain the permission.
Status authorize(Call& call, const std::function<objects::View()>& view);

// Sets the format of the response. `accept` is the Accept header.
Status negotiate(Call& call, std::string_view accept);

bool is_write(Verb verb);

// The answer if resolve() failed. Kubernetes answers with plain text if the group does not exist.
Answer not_served(const Call& call, const Status& status);

}  // namespace shoal::api
