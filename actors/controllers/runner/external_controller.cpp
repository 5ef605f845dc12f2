#include "actors/controllers/runner/external_controller.hpp"

#include <algorithm>

#include "actors/controllers/runner/controller_actor.hpp"
#include "actors/controllers/runner/external_state.hpp"
#include "storage/objects/key.hpp"

namespace shoal::controllers {
namespace {

decision::Scope scope_of(const ExternalOptions& options) {
  return {.name = options.name,
          .spec = options.spec,
          .account_uid = options.account_uid,
          .audit = options.audit,
          .shortage = options.shortage};
}

}  // namespace

ExternalState::ExternalState(ExternalOptions given)
    : scope(scope_of(given)),
      controller_key(
          objects::key_of(objects::View::kind_of<external::Controller>(), "", given.name)),
      to_program(std::exchange(given.send, nullptr)),
      options(std::move(given)) {
  report_.failing = options.suspects;
  std::erase_if(report_.failing, [](const FailingObject& each) { return each.crashes == 0; });
  report_.failing_count = report_.failing.size();
}

ControllerReport ExternalState::report() const {
  const std::lock_guard lock(mutex_);
  return report_;
}

void ExternalState::publish(ControllerReport report) {
  const std::lock_guard lock(mutex_);
  report_ = std::move(report);
}

std::string external_shard(std::string_view controller) {
  return ControllerRow{.name = controller, .external_user = "any"}.shard(0);
}

ProgramLink::ProgramLink(ExternalOptions options)
    : state_(std::make_shared<ExternalState>(std::move(options))) {}

Status ProgramLink::deliver(external::FromProgram message) {
  ExternalState& external_state = *state_;
  if (auto* read = std::get_if<external::Read>(&message))
    return external_state.reconciles.deliver(std::move(*read));
  if (auto* decided = std::get_if<external::Decision>(&message))
    external_state.reconciles.deliver(std::move(*decided));
  else if (auto* report = std::get_if<external::ActorReport>(&message))
    external_state.actors.deliver(std::move(*report));
  else if (auto* sent = std::get_if<external::ActorMessage>(&message))
    external_state.actors.deliver(std::move(*sent));
  else if (auto* ended = std::get_if<external::ActorEnded>(&message))
    external_state.actors.deliver(std::move(*ended));
  return {};
}

ControllerReport ProgramLink::report() const {
  return state_->report();
}

ControllerReport ProgramLink::close() {
  const auto open = state_->reconciles.clear();
  state_->to_program.close();
  ControllerReport report = state_->report();
  // Most programs work in order, so the oldest reconciles are the likeliest causes of a crash.
  std::vector<FailingObject> suspects;
  for (const auto& name : open) {
    if (suspects.size() == reported_objects_max / 2) break;
    FailingObject suspect{name.namespace_, name.name, "ProgramEnded",
                          "the session ended while the program was reconciling this object", 1};
    const auto known = std::ranges::find_if(report.failing, [&](const FailingObject& each) {
      return each.namespace_ == name.namespace_ && each.name == name.name;
    });
    if (known == report.failing.end()) {
      ++report.failing_count;
    } else {
      suspect.crashes += known->crashes;
      report.failing.erase(known);
    }
    suspects.push_back(std::move(suspect));
  }
  report.failing.insert(report.failing.begin(), suspects.begin(), suspects.end());
  std::ranges::stable_sort(report.failing, std::greater(), &FailingObject::crashes);
  if (report.failing.size() > reported_objects_max) report.failing.resize(reported_objects_max);
  return report;
}

ActorSpec external_controller(std::shared_ptr<const ControllersSetup> setup,
                              const std::shared_ptr<ProgramLink>& link) {
  const auto& external_state = link->state();
  const auto& scope = external_state->scope;
  const auto& account = scope.spec.serviceAccount;
  const ControllerRow row{
      .name = scope.name,  // the ShardSetup keeps the state alive
      .records_reads = true,
      .external_user = "system:serviceaccount:" + account.namespace_ + ":" + account.name};
  auto supervised = make_supervisor_ref();
  auto shard = shard_actor({std::move(setup), row, 0, external_state}, supervised,
                           make_ref<ControllerActor>(controller_letters_max));
  shard.kind = "ExternalControllerActor";  // for `shoal tree` and the selectors of chaos runs
  return supervisor(scope.name, {.strategy = Strategy::simple_one_for_one}, {std::move(shard)},
                    std::move(supervised));
}

}  // namespace shoal::controllers
