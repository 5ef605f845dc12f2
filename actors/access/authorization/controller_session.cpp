#include "actors/access/authorization/controller_session.hpp"

#include "actors/access/authorization/act_as.hpp"
#include "actors/access/request/errors.hpp"
#include "schema/kinds/external/controller.hpp"

namespace shoal::api {

Status check_controller_session(const objects::View& view, const Caller& caller,
                                const std::string& controller) {
  const ResourceName resource{"shoal.dev", "controllers", "Controller"};
  if (!caller.in_group(group_authenticated))
    return forbidden(resource, controller, "a session needs the token of its service account");
  const auto found = view.get<external::Controller>("", controller);
  if (!found) return not_found(resource, controller);
  const auto& account = found->spec.serviceAccount;
  return check_acts_as(Authorizer(view), caller, {account.namespace_, account.name});
}

}  // namespace shoal::api
