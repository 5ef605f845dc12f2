// Keeps the sessions of a Controller, and chooses its active program.

#include "node/api/sessions/replicas.hpp"

#include <algorithm>

#include "actors/runtime/services/skewed_clock.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::sessions {
namespace {

constexpr Duration check_access_every = 1s;
// The SessionActor reports a closed connection, because it may find a better reason in the input.
constexpr Duration report_close_within = 300ms;
// Each activation costs log entries and a reconcile of all objects, even if the program fails at
// once.
constexpr Duration between_leads_min = 250ms;
constexpr Duration supervisor_deadline = 1min;

void send_to(Session& session, external::ToProgram message) {
  if (session.actor().send(SendToProgram{std::move(message)}) == Delivery::refused_full)
    session.end({"NodeBusy", "too many messages wait for the session", true});
}

std::vector<controllers::FailingObject> suspects_in(const external::ControllerStatus& status) {
  std::vector<controllers::FailingObject> suspects;
  for (const auto& each : status.failing)
    if (each.crashes > 0)
      suspects.push_back({each.namespace_, each.name, each.reason, each.message,
                          static_cast<uint32_t>(each.crashes)});
  return suspects;
}

}  // namespace

Replicas::Replicas(Context& context, std::shared_ptr<const SessionsSetup> setup, std::string name)
    : context_(context),
      setup_(std::move(setup)),
      name_(std::move(name)),
      shard_(controllers::external_shard(name_)) {}

Replicas::~Replicas() {
  if (lead_) {
    lead_->link->close();
    lead_->session->set_link(nullptr);
    setup_->controllers_supervisor.send_unbounded(StopChild{name_, {}});
  }
  for (const Replica& replica : replicas_) replica.session->exchange().abort();
}

api::Time Replicas::time_now() const {
  return api::Time::from_unix_ns(context_.wall().time_since_epoch().count());
}

external::ControllerReplica Replicas::listed(const Replica& replica) const {
  external::ControllerReplica entry;
  entry.replica = replica.state.replica;
  entry.node = setup_->node();
  entry.sdk = replica.state.hello->sdk;
  entry.since = replica.since;
  return entry;
}

void Replicas::add(std::shared_ptr<Session> session) {
  replicas_.push_back({std::move(session), time_now()});
}

void Replicas::end_all(const external::Goodbye& why) {
  for (const Replica& replica : replicas_) replica.session->end(why);
}

bool Replicas::has_candidate() const {
  return std::ranges::any_of(replicas_, &Replica::can_lead);
}

void Replicas::update(const objects::View& view) {
  const auto controller = view.get<external::Controller>("", name_);
  for (Replica& replica : replicas_) update_replica(replica, view, !controller);
  if (lead_) check_lead(view, controller);
  std::erase_if(replicas_, [](const Replica& each) { return each.ended_at && each.closed_at; });
  if (!lead_ && controller) start_lead(view, controller);
  write(view, controller);
}

void Replicas::update_replica(Replica& replica, const objects::View& view, bool check_now) {
  Session& session = *replica.session;
  const MonoTime now = context_.now();
  if (!replica.closed_at && session.exchange().closed()) replica.closed_at = now;
  if (replica.closed_at && now - *replica.closed_at >= report_close_within)
    session.end({"Disconnected", "the program has exited or closed the connection", true});
  if (!replica.ended_at && (check_now || now >= replica.next_check)) {
    replica.next_check = now + check_access_every;
    if (auto why = check_access(session.access(), name_, view, *setup_->controllers->tokens,
                                true_clock_of(context_.clock()).wall()))
      session.end(std::move(*why));
  }
  replica.state = session.state();
  if (replica.ended_at && now - *replica.ended_at >= setup_->bounds.goodbye_time)
    session.exchange().abort();
  if (replica.ended_at || !replica.state.end) return;
  replica.ended_at = now;
  auto& end = ended_.emplace_back();
  end.replica = replica.state.replica;
  end.node = setup_->node();
  end.reason = replica.state.end->reason;
  end.message = replica.state.end->message;
  end.time = time_now();
  log_info("controller_session_ended", {{"controller", name_},
                                        {"replica", end.replica},
                                        {"cause", end.reason},
                                        {"reason", end.message}});
  if (ended_.size() > listed_ends_max) ended_.pop_front();
}

void Replicas::check_lead(const objects::View& view, const Controller& controller) {
  Replica& active = *std::ranges::find(replicas_, lead_->session, &Replica::session);
  const auto is_elsewhere = [&](const external::ControllerReplica& standby) {
    return standby.node != setup_->node() && is_fit(view.snapshot(), standby.node);
  };
  if (active.state.silent && controller &&
      (has_candidate() || std::ranges::any_of(controller->status.standbys, is_elsewhere))) {
    active.session->end({"Silent", "the program has not answered; a standby takes over", true});
    update_replica(active, view, false);
  }
  if (const auto& end = active.state.end)
    return end_lead(end->reason == "Disconnected" || is_programs_defect(end->reason));
  if (controller && controller->metadata.uid == lead_->uid &&
      controller->metadata.generation == lead_->generation &&
      may_host(view.snapshot(), shard_, setup_->node()))
    return;
  end_lead(false);
  send_to(*active.session, external::StandBy{});
}

void Replicas::start_lead(const objects::View& view, const Controller& controller) {
  if (stopping_ || context_.now() < next_lead_ || !has_candidate()) return;
  if (!may_host(view.snapshot(), shard_, setup_->node())) return;
  // The spec may name another service account than at the last check.
  for (Replica& replica : replicas_) update_replica(replica, view, true);
  const auto chosen = std::ranges::find_if(replicas_, &Replica::can_lead);
  if (chosen == replicas_.end()) return;
  next_lead_ = context_.now() + between_leads_min;
  const auto session = chosen->session;
  controllers::ExternalOptions options;
  options.name = name_;
  options.spec = controller->spec;
  const auto& account = controller->spec.serviceAccount;
  if (session->access().caller.user == api::account_user(account.namespace_, account.name))
    options.account_uid = session->access().caller.uid;
  options.audit = setup_->audit;
  options.audit.source_ip = session->address();
  options.shortage = setup_->shortage;
  options.send = [weak = std::weak_ptr(session)](external::ToProgram message) {
    if (const auto open = weak.lock()) send_to(*open, std::move(message));
  };
  options.may_host = [shard = shard_, node = setup_->node()](const store::Snapshot& state) {
    return may_host(state, shard, node);
  };
  options.suspects = last_report_ ? last_report_->failing : suspects_in(controller->status);
  const auto link = std::make_shared<controllers::ProgramLink>(std::move(options));
  lead_ = Lead{session,
               link,
               controller->metadata.uid,
               controller->metadata.generation,
               listed(*chosen),
               describe_mismatch(controller->spec, chosen->state.hello->description)};
  lead_->replica.since = time_now();
  session->set_link(link);
  log_info("controller_replica_active",
           {{"controller", name_}, {"replica", lead_->replica.replica}});
  // The start fails if actors of an earlier incarnation of the LeadsActor are still there.
  const auto started = [this, link](const Result<Done>& result) {
    --awaited_;
    if (result.ok() || !lead_ || lead_->link != link) return;
    const auto active = lead_->session;
    end_lead(false);
    send_to(*active, external::StandBy{});
  };
  ++awaited_;
  setup_->controllers_supervisor.send_unbounded(
      StartChild{controllers::external_controller(setup_->controllers, link),
                 reply_here<Done>(context_, supervisor_deadline, started)});
}

void Replicas::end_lead(bool blames_program) {
  const Lead lead = *std::exchange(lead_, std::nullopt);
  lead.session->set_link(nullptr);
  const auto before = lead.link->report();
  const auto after = lead.link->close();
  // A program that never got the shard knows nothing about the objects.
  if (after.epoch != 0)
    last_report_ =
        std::make_shared<const controllers::ControllerReport>(blames_program ? after : before);
  stopping_ = true;
  const auto stopped = [this](const Result<Done>&) {
    stopping_ = false;
    (void)setup_->leads_actor.send(Changed{});
  };
  setup_->controllers_supervisor.send_unbounded(
      StopChild{name_, reply_here<Done>(context_, supervisor_deadline, stopped)});
}

}  // namespace shoal::sessions
