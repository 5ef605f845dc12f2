#include "actors/api/access/authorization/controller_session.hpp"

#include "actors/api/access/authorization/impersonation.hpp"
#include "actors/api/access/request/errors.hpp"
#include "schema/kinds/external/controller.hpp"

namespace shoal::api {

Status check_controller_session(const objects::View& view, const Caller& caller,
                                const std::string& controller) {
  const ResourceName resource{"shoal.dev", "controllers", "Controller"};
  if (!caller.in_group(group_authenticated))
    return forbidden(resource, controller, "a session needs the token of its service account");
  const auto found = view.get<external::Controller>("", controller);
  const Authorizer authorizer(view);
  Status status = not_found(resource, controller);
  if (found) {
    const auto& account = found->spec.serviceAccount;
    status = check_acts_as(authorizer, caller, {account.namespace_, account.name});
  }
  Attributes reading;
  reading.verb = "get";
  reading.group = "shoal.dev";
  reading.resource = "controllers";
  reading.name = controller;
  // Others must not learn whether the Controller exists, or which account it has.
  if (status.ok() || authorizer.allows(caller, reading)) return status;
  return forbidden(resource, controller,
                   "it does not exist, or the user may not act as its service account");
}

}  // namespace shoal::api
