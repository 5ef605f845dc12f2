#include "actors/api/server/kubelet_responder.hpp"

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "schema/base/text.hpp"

namespace shoal::api {
namespace {

struct KubeletPermission {
  std::string_view path;  // includes the paths below it
  std::string_view subresource;
  bool or_proxy = false;  // nodes/proxy is enough, too
};

// All other paths need nodes/proxy.
constexpr KubeletPermission kubelet_permissions[] = {
    {"/stats", "stats"},           {"/metrics", "metrics"},      {"/logs", "log"},
    {"/checkpoint", "checkpoint"}, {"/pods", "pods", true},      {"/runningpods", "pods", true},
    {"/healthz", "healthz", true}, {"/configz", "configz", true}};

KubeletPermission kubelet_permission(const std::string& path) {
  for (const auto& each : kubelet_permissions)
    if ((path + '/').starts_with(std::string(each.path) + '/')) return each;
  return {"", "proxy"};
}

std::string kubelet_verb(std::string_view method) {
  if (method == "POST") return "create";
  if (method == "PUT") return "update";
  return to_lower(std::string(method));
}

}  // namespace

Result<KubeletRequest> authorize_kubelet_request(const objects::View& view,
                                                 const Authentication& who, const std::string& node,
                                                 const std::string& method,
                                                 const std::string& path) {
  SHOAL_TRY(who.status);
  if (!who.caller.in_group(group_authenticated)) return unauthorized();
  const Authorizer authorizer(view);
  const auto permission = kubelet_permission(path);
  Attributes wanted{.verb = kubelet_verb(method),
                    .version = "v1",
                    .resource = "nodes",
                    .subresource = "proxy",
                    .name = node};
  if (!permission.or_proxy || !authorizer.allows(who.caller, wanted)) {
    wanted.subresource = permission.subresource;
    SHOAL_TRY(authorizer.check(who.caller, wanted));
  }
  return kubelet_request(node, method, path);
}

void KubeletResponder::handle_from(Authentication who, const http::Request& request,
                                   std::shared_ptr<http::Exchange> exchange) {
  const auto allowed =
      authorize_kubelet_request(setup_->view(), who, node_, request.method, request.path);
  if (!allowed.ok()) return respond(*exchange, status_answer(allowed.status(), {}));
  setup_->streams->answer_kubelet(*allowed, std::move(exchange));
}

}  // namespace shoal::api
