#pragma once
// The errors of the API, with the exact messages of Kubernetes, because some clients compare them.
// Pure.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/status.hpp"

namespace shoal::api {

// The name used in messages: the resource for most errors, the kind for Invalid.
struct ResourceName {
  std::string group;
  std::string plural;
  std::string kind;
};

Status not_found(const ResourceName& resource, std::string_view name);
Status already_exists(const ResourceName& resource, std::string_view name);
// `why` follows the fixed text, for example "the object has been modified; please apply …".
Status conflict(const ResourceName& resource, std::string_view name, std::string_view why);
Status forbidden(const ResourceName& resource, std::string_view name, std::string_view why,
                 std::vector<Cause> causes = {});
// One or more invalid fields. The message lists them as Kubernetes does.
Status invalid(const ResourceName& resource, std::string_view name, std::vector<Cause> causes);
Status bad_request(std::string message);
// The path does not name a served resource.
Status no_such_resource();
Status method_not_allowed();
Status unauthorized();
Status expired(std::string message);
// The error for a paged list whose revision is no longer in the history. status_json() adds the
// token to continue with.
Status expired_continue();

inline constexpr std::string_view object_modified =
    "the object has been modified; please apply your changes to the latest version and try again";

// Causes for single fields, with the reasons that Kubernetes uses.
Cause field_required(std::string field, std::string_view detail = {});
Cause field_invalid(std::string field, std::string_view value_json, std::string_view detail);
Cause field_forbidden(std::string field, std::string_view detail);

// Writes a Status as the JSON of a metav1.Status.
std::string status_json(const Status& status, const std::string& continue_token = "");
// The response to a successful create that returns no object (a binding, an eviction).
std::string created_status();

}  // namespace shoal::api
