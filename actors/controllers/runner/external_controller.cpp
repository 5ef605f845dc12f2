#include "actors/controllers/runner/external_controller.hpp"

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

ExternalState::ExternalState(ExternalOptions given, std::shared_ptr<ProgramLink> given_link)
    : scope(scope_of(given)),
      controller_key(
          objects::key_of(objects::View::kind_of<external::Controller>(), "", given.name)),
      options(std::move(given)),
      link(std::move(given_link)) {}

std::string external_shard(std::string_view controller) {
  return ControllerRow{.name = controller, .external_user = "any"}.shard(0);
}

ActorSpec external_controller(std::shared_ptr<const ControllersSetup> setup,
                              ExternalOptions options, std::shared_ptr<ProgramLink> link) {
  const auto external_state = std::make_shared<ExternalState>(std::move(options), std::move(link));
  const auto& scope = external_state->scope;
  const auto& account = scope.spec.serviceAccount;
  const ControllerRow row{
      .name = scope.name,  // the ShardSetup keeps the state alive
      .records_reads = true,
      .external_user = "system:serviceaccount:" + account.namespace_ + ":" + account.name};
  auto supervised = make_supervisor_ref();
  auto shard = shard_actor({std::move(setup), row, 0, external_state}, supervised,
                           external_state->link->shard);
  shard.kind = "ExternalControllerActor";  // for `shoal tree` and the selectors of chaos runs
  return supervisor(scope.name, {.strategy = Strategy::simple_one_for_one}, {std::move(shard)},
                    std::move(supervised));
}

}  // namespace shoal::controllers
