#include "node/daemon/control_plane/bootstrap_actor.hpp"

#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration check_soon = std::chrono::milliseconds(5);
constexpr Duration check_members = std::chrono::milliseconds(250);
constexpr Duration check_rarely = std::chrono::seconds(2);
constexpr Duration outcome_timeout = std::chrono::seconds(31);  // more than a proposal takes

}  // namespace

BootstrapActor::BootstrapActor(Context& context, std::shared_ptr<const BootstrapSetup> setup)
    : Actor(context), setup_(std::move(setup)) {}

Status BootstrapActor::start() {
  send_later(Duration::zero(), Reconcile{});
  return {};
}

void BootstrapActor::on(const Reconcile&) {
  const auto leader = setup_->leadership->leader();
  if (leader == setup_->self && is_due() && write_missing()) return;  // reconciles again afterwards
  if (leader) setup_->done->store(true);
  send_later(leader ? poll_delay(context().now(), check_members) : check_soon, Reconcile{});
}

// Pods must stop using the API server of a dead node soon. Everything else may wait.
bool BootstrapActor::is_due() {
  const Revision members = setup_->replica->view().snapshot().last_change(
      store::ResourceFilter::bit_of(cluster::members_prefix));
  if (members_seen_ == members && context().now() < due_) return false;
  members_seen_ = members;
  due_ = context().now() + check_rarely;
  return true;
}

// Returns true if something was missing and is written now.
bool BootstrapActor::write_missing() {
  auto view = setup_->replica->view();
  auto plan = controllers::plan_bootstrap(view, setup_->servers());
  add_defaults(view, plan);
  api::WriteContext write;
  write.caller = {"system:apiserver", "", {std::string(api::group_masters)}};
  write.manager.name = api::manager_server;
  write.now = context().wall();
  write.seed = context().random().seed();
  auto admitted = controllers::admit(write, view, plan);
  pending_ = admitted.proposals.size();
  committed_ = refused_ = 0;
  for (auto& proposal : admitted.proposals)
    setup_->propose(std::move(proposal.transaction),
                    reply_here<store::Outcome>(outcome_timeout, [this](auto result) {
                      note_outcome(result.ok() && result->committed());
                    }));
  return pending_ > 0;
}

// An object that is missing after a refusal may depend on other objects that were refused. The node
// does not wait for objects that are always refused.
void BootstrapActor::note_outcome(bool committed) {
  ++(committed ? committed_ : refused_);
  if (--pending_ > 0) return;
  due_ = {};
  if (committed_ == 0) setup_->done->store(true);
  send_later(refused_ ? check_soon : Duration::zero(), Reconcile{});
}

// Administrators may change or delete default objects, so they are completed only once.
void BootstrapActor::add_defaults(const objects::View& view, objects::Plan& plan) {
  if (has_defaults_) return;
  const auto wanted = setup_->servers().service_range;
  const auto range = api::cluster_service_range(view, wanted);
  if (!defaults_) defaults_ = std::make_unique<controllers::DefaultObjects>(range);
  auto missing = defaults_->plan(view, context().wall());
  if (setup_->storage_class)
    for (auto& unit : controllers::plan_local_path_class(view).units)
      missing.units.push_back(std::move(unit));
  has_defaults_ = missing.units.empty();
  if (has_defaults_) defaults_.reset();
  if (has_defaults_ && range != wanted)
    log_warning("service_range_kept", {{"flag", "--service-cluster-ip-range"},
                                       {"wanted", wanted.to_string()},
                                       {"used", range.to_string()}});
  for (auto& unit : missing.units) plan.units.push_back(std::move(unit));
}

}  // namespace shoal::daemon
