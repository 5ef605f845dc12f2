#include "node/api/sessions/leads_actor.hpp"

#include "actors/api/server/answer.hpp"
#include "actors/controllers/table/controllers.hpp"
#include "node/api/sessions/rules/reviews.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "node/api/sessions/session_actor.hpp"

namespace shoal::sessions {
namespace {

// Changes of shards and of members are not announced, so the actor polls for them.
constexpr Duration tick_period = 100ms;
// All Controllers are examined after one has changed. These are the bounds of the interval.
constexpr Duration sweep_period_min = 200ms, sweep_period_max = 2s;
// A node that is cut off or whose disk hangs never sees the leader's verdict about itself. It only
// notices that it cannot catch up with the leader. Ticks do not count a pause of this process.
constexpr uint32_t confirm_after_ticks = 10, behind_after_ticks = 50;
constexpr Duration confirm_deadline = 2s;
constexpr size_t session_letters_max = 65536;

}  // namespace

LeadsActor::LeadsActor(Context& context, std::shared_ptr<const SessionsSetup> setup)
    : Actor(context), setup_(std::move(setup)) {}

Status LeadsActor::start() {
  tick_after(Duration::zero());
  return {};
}

void LeadsActor::on(const Changed&) {
  update();
}

ControllerSessions& LeadsActor::sessions_of(const std::string& controller) {
  return controllers_.try_emplace(controller, context(), setup_, controller).first->second;
}

size_t LeadsActor::sessions() const {
  size_t count = 0;
  for (const auto& [name, controller] : controllers_) count += controller.sessions();
  return count;
}

std::optional<external::Goodbye> LeadsActor::why_unfit(const objects::View& view) const {
  const bool is_behind = unconfirmed_ticks_ >= behind_after_ticks;
  const auto& has_leader = setup_->controllers->has_leader;
  if (is_behind && has_leader && !has_leader())
    return external::Goodbye{"NoLeader", setup_->node() + " has no leader; use another node", true};
  if (!is_behind && is_fit(view.snapshot(), setup_->node())) return std::nullopt;
  return external::Goodbye{
      "NodeStalled", setup_->node() + " does not keep up with the cluster; use another node", true};
}

Status LeadsActor::check_room(const std::string& controller) const {
  if (const auto unfit = why_unfit(setup_->controllers->view()))
    return {Code::unavailable, unfit->message};
  // Validation refuses these names, but a later release may add a built-in controller.
  if (controllers::find_controller(controller))
    return {Code::conflict, "a built-in controller is named " + controller + "; use another name"};
  const SessionBounds& bounds = setup_->bounds;
  const auto found = controllers_.find(controller);
  if (found != controllers_.end() && found->second.sessions() >= bounds.per_controller_max)
    return {Code::too_many_requests, "the Controller " + controller + " has " +
                                         std::to_string(bounds.per_controller_max) +
                                         " sessions on this node; use another node"};
  // It takes many registered controllers to fill this, because each has the limit above.
  if (sessions() >= bounds.per_node_max)
    return {Code::too_many_requests, "this node has too many sessions; use another node"};
  return {};
}

void LeadsActor::on(const OpenSession& m) {
  const auto known = controllers_.find(m.controller);
  if (known != controllers_.end() && known->second.has(m.id)) return;  // a repeated message
  if (const Status room = check_room(m.controller); !room.ok())
    return api::respond(*m.exchange, api::status_answer(room, {}));
  const auto actor = make_ref<SessionActor>(session_letters_max);
  sessions_of(m.controller).add(m, actor);
  auto spec = worker<SessionActor>(m.controller + "/" + std::to_string(m.id), actor, setup_, m);
  spec.restart(Restart::temporary).on(Scheduler::requests);
  const Reply<Done> started([exchange = m.exchange](const Result<Done>& result) {
    if (!result.ok()) exchange->abort();
  });
  setup_->supervisor.start_child_unbounded(std::move(spec), started);
  tick_after(tick_period);
}

void LeadsActor::on(const SessionReport& m) {
  const auto known = controllers_.find(m.controller);
  if (known != controllers_.end() && known->second.note(m)) update();
}

void LeadsActor::on(const cluster::AskController& m) {
  const auto known = controllers_.find(m.controller);
  if (known == controllers_.end()) return m.reply.answer(no_active_process());
  known->second.ask(m);
}

void LeadsActor::update() {
  const objects::View view = setup_->controllers->view();
  const Revision changed =
      view.snapshot().last_change(store::ResourceFilter::bit_of(controllers_prefix));
  const Duration period = swept_ == changed ? sweep_period_max : sweep_period_min;
  if (!swept_ || context().now() - swept_at_ >= period) {
    swept_ = changed;
    sweep(view);
  }
  const auto unfit = sessions() > 0 ? why_unfit(view) : std::nullopt;
  for (auto at = controllers_.begin(); at != controllers_.end();) {
    if (unfit) at->second.end_all(*unfit);
    at->second.update(view);
    at = at->second.is_idle() ? controllers_.erase(at) : std::next(at);
  }
  if (!controllers_.empty() || swept_ != changed || unconfirmed_ticks_ > 0)
    tick_after(tick_period);
  else if (view.snapshot().count(controllers_prefix) > 0)
    tick_after(sweep_period_max);
}

// Finds what an earlier incarnation has left behind. The leader also looks after the status of
// Controllers that have no sessions, or whose nodes have died.
void LeadsActor::sweep(const objects::View& view) {
  swept_at_ = context().now();
  const bool leads = setup_->is_raft_leader();
  for (const auto& controller : view.list<external::Controller>("")) {
    const std::string& name = controller->metadata.name;
    if (leads || lists_node(controller->status, setup_->node()) ||
        view.snapshot().shard_host(controllers::external_shard(name)) == setup_->node())
      sessions_of(name);
  }
}

void LeadsActor::tick_after(Duration delay) {
  const MonoTime at = context().now() + delay;
  if (timer_ && timer_at_ <= at) return;
  if (timer_) context().cancel(*timer_);
  timer_at_ = at;
  const auto tick = [this] {
    timer_.reset();
    check_catch_up();
    update();
  };
  timer_ = context().later(delay, tick, "tick");
}

void LeadsActor::check_catch_up() {
  if (sessions() == 0 && unconfirmed_ticks_ < behind_after_ticks) {
    unconfirmed_ticks_ = 0;
    return;
  }
  unconfirmed_ticks_ = std::min(unconfirmed_ticks_ + 1, behind_after_ticks);
  if (unconfirmed_ticks_ < confirm_after_ticks || confirming_) return;
  confirming_ = true;
  setup_->catch_up(reply_here<Done>(confirm_deadline, [this](const Result<Done>& current) {
    confirming_ = false;
    if (current.ok()) unconfirmed_ticks_ = 0;
  }));
}

}  // namespace shoal::sessions
