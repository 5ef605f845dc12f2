#include "actors/controllers/public_row/public_row.hpp"

#include <xxhash.h>

#include "actors/controllers/decision/decision.hpp"
#include "actors/controllers/sdk/call.hpp"

namespace shoal::controllers {
namespace {

constexpr Duration failure_retry = std::chrono::seconds(10);
// The bounds protect shoald from foreign code. A built-in controller must work at any size.
constexpr decision::ReadBounds unbounded = {SIZE_MAX, SIZE_MAX, SIZE_MAX};

decision::Scope scope_of(const sdk::Controller& controller) {
  const auto name_kind = [](auto& name, const schema::Kind& kind) {
    name.apiVersion = kind.api_version;
    name.kind = kind.kind;
  };
  decision::Scope scope;
  scope.name = controller.name;
  scope.built_in = true;
  name_kind(scope.spec.primary, *controller.primary);
  for (const auto* kind : controller.children) name_kind(scope.spec.children.emplace_back(), *kind);
  return scope;
}

external::Reconcile request_of(decision::PrimaryObject subject, const Inputs& inputs) {
  external::Reconcile request;
  request.object = std::move(subject.object);
  request.children = std::move(subject.children);
  request.now_unix_ms = to_unix_ns(inputs.now) / 1'000'000;
  request.seed = XXH3_64bits(subject.uid.data(), subject.uid.size());
  for (const auto& refused : inputs.last.reasons)
    request.refusals.push_back(refused.why + ": " + refused.status.message());
  return request;
}

objects::Plan failed_plan(const std::string& why) {
  return {.reports = {{true, "ReconcileError", why, ""}}, .requeue_after = failure_retry};
}

}  // namespace

ControllerRow kinds_row(const sdk::Controller& controller) {
  SHOAL_CHECK(controller.actor_types.empty(), "a built-in controller has no long-lived actors");
  ControllerRow made;
  made.primaries = {&objects::View::kind_of(*controller.primary->structure)};
  for (const schema::Kind* kind : controller.children)
    made.watches.push_back({&objects::View::kind_of(*kind->structure)});
  made.records_reads = true;
  return made;
}

objects::Plan reconcile_public(const sdk::Controller& controller, const objects::View& view,
                               const ObjectName& object, const Inputs& inputs) {
  const decision::Scope scope = scope_of(controller);
  decision::Reader reader(scope, view, inputs.seed, unbounded);
  auto subject = reader.subject(object.namespace_, object.name);
  if (!subject.ok()) return failed_plan(subject.status().message());
  if (subject->object.empty()) return {};
  const external::Decision decided = sdk::decide(
      controller, request_of(std::move(*subject), inputs), [&](const external::Read& read) {
        auto found = reader.read(read);
        if (!found.ok()) return external::Objects{.error = found.status().message()};
        return external::Objects{.items = std::move(*found)};
      });
  if (inputs.reads)
    for (const RecordedRead& read : reader.recorded().all()) inputs.reads->add(read);
  if (const auto* error = std::get_if<std::string>(&decided.outcome)) return failed_plan(*error);
  auto plan = decision::plan_of(scope, view, object.namespace_, object.name, decided, inputs.now);
  if (decided.requeue_after_ms > 0)
    plan.requeue_after = std::chrono::milliseconds(decided.requeue_after_ms);
  return plan;
}

}  // namespace shoal::controllers
