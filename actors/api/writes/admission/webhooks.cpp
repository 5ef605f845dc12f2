// Shows requests to the webhooks of the cluster.

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/webhook/admit.hpp"

namespace shoal::api {
namespace {

struct ActionName {
  std::string_view operation, options;
};

ActionName name_of(Action action) {
  switch (action) {
    case Action::create:
      return {"CREATE", "CreateOptions"};
    case Action::update:
      return {"UPDATE", "UpdateOptions"};
    case Action::remove:
      return {"DELETE", "DeleteOptions"};
    case Action::connect:
      return {"CONNECT", ""};
  }
  return {};
}

}  // namespace

webhook::AdmissionAttributes admission_attributes(const AdmissionRequest& request) {
  const auto& context = request.context;
  const ActionName action = name_of(request.action);
  return {request.view,
          context.caller,
          action.operation,
          request.kind,
          request.subresource,
          request.namespace_,
          request.name,
          request.old,
          request.object,
          action.options,
          context.options,
          context.dry_run,
          context.seed,
          context.webhook_calls ? context.webhook_calls->conversions().get() : nullptr,
          context.audit.get()};
}

Status ask_mutating_webhooks(AdmissionRequest& request) {
  if (!request.context.webhook_calls) return {};
  return webhook::mutate(*request.context.webhook_calls, admission_attributes(request),
                         request.object, request.reinvocation, request.planned.warnings);
}

Status ask_validating_webhooks(AdmissionRequest& request) {
  if (!request.context.webhook_calls) return {};
  return webhook::validate(*request.context.webhook_calls, admission_attributes(request),
                           request.planned.warnings);
}

}  // namespace shoal::api
