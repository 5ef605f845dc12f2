#include "node/api/sessions/rules/reviews.hpp"

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/controllers/decision/scope.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/external/reviews.hpp"

namespace shoal::sessions {
namespace {

using external::ReviewTask;

bool names_reviewer(const objects::View& view, const custom::CustomKind& kind,
                    const ControllerReview& asked) {
  if (asked.review.task == ReviewTask::convert)
    return kind.conversion &&
           kind.conversion->clientConfig->url == external::review_url(asked.controller, "convert");
  const auto definition = view.get<apiextensions::CustomResourceDefinition>("", kind.definition);
  const auto annotation =
      asked.review.task == ReviewTask::validate ? external::validated_by : external::defaulted_by;
  const auto* named = definition ? definition->metadata.annotations.get(annotation) : nullptr;
  return named && *named == asked.controller && asked.review.api_version == kind.api_version;
}

}  // namespace

Result<objects::Typed<external::Controller>> find_reviewer(const objects::View& view,
                                                           const ControllerReview& asked) {
  const auto refused = [](const std::string& why) { return Status(Code::unavailable, why); };
  const auto controller = view.get<external::Controller>("", asked.controller);
  if (!controller) return refused("its Controller object does not exist");
  const auto& primary = controller->spec.primary;
  const auto found = decision::find_kind(view, primary.apiVersion, primary.kind);
  const auto* kind = found.ok() ? custom::as_custom(**found) : nullptr;
  if (!kind || kind->kind != asked.kind ||
      !asked.review.api_version.starts_with(std::string(kind->group) + "/"))
    return refused("its spec.primary is not the storage version of " + asked.kind);
  if (!names_reviewer(view, *kind, asked))
    return refused("the definition " + kind->definition + " does not name it");
  decision::Scope scope;
  scope.spec = controller->spec;
  const auto caller = decision::caller_of(scope, view);
  api::Attributes wanted;
  wanted.verb = "create";
  wanted.group = kind->group;
  wanted.resource = kind->plural;
  wanted.subresource = external::review_subresource;
  const Status allowed =
      caller.ok() ? api::Authorizer(view).check(*caller, wanted) : caller.status();
  if (!allowed.ok()) return refused(allowed.message());
  return controller;
}

}  // namespace shoal::sessions
