// Keeps the sessions of a Controller, and chooses its active program.

#include "node/api/sessions/controller_sessions.hpp"

#include <algorithm>

#include "actors/controllers/external/session_reader.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/api/sessions/rules/reviews.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::sessions {
namespace {

constexpr Duration check_access_every = 1s;
// The SessionActor reports a closed connection, because it may find a better reason in the input.
constexpr Duration report_close_within = 300ms;
// Each activation costs log entries and a reconcile of all objects, even if the program fails at
// once.
constexpr Duration between_activations_min = 250ms;
constexpr Duration supervisor_deadline = 1min;

std::vector<controllers::FailingObject> suspects_in(const external::ControllerStatus& status) {
  std::vector<controllers::FailingObject> suspects;
  for (const auto& each : status.failing)
    if (each.crashes > 0)
      suspects.push_back({each.namespace_, each.name, each.reason, each.message,
                          static_cast<uint32_t>(each.crashes)});
  return suspects;
}

// During an upgrade, the old program must not get objects that it does not expect, and must not
// cause the deletion of children of a kind that only the new one knows.
external::ControllerSpec narrowed(external::ControllerSpec spec,
                                  const external::Description& program) {
  if (program.primary.kind.empty()) return spec;  // it has sent no description
  if (!program.label_selector.empty() && program.label_selector != spec.labelSelector)
    spec.labelSelector += (spec.labelSelector.empty() ? "" : ",") + program.label_selector;
  const auto lists = [](const std::vector<external::Kind>& kinds,
                        const external::ControllerKind& child) {
    return std::ranges::any_of(kinds, [&](const external::Kind& each) {
      return each.kind == child.kind && each.api_version == child.apiVersion;
    });
  };
  std::erase_if(spec.children, [&](const auto& child) { return !lists(program.children, child); });
  for (auto& child : spec.children) child.replace &= lists(program.replaced_children, child);
  return spec;
}

// During an upgrade, the old program would misread the objects, and damage their children.
std::optional<external::Goodbye> check_version(const external::Kind& described,
                                               const external::ControllerKind& wanted) {
  if (described.kind != wanted.kind || described.api_version == wanted.apiVersion) return {};
  return external::Goodbye{"OtherVersion",
                           "the program reconciles " + external::printable(described.api_version) +
                               ", but spec.primary of the Controller is " + wanted.apiVersion,
                           true};
}

}  // namespace

ControllerSessions::ControllerSessions(Context& context, std::shared_ptr<const SessionsSetup> setup,
                                       std::string name)
    : context_(context),
      setup_(std::move(setup)),
      name_(std::move(name)),
      shard_(controllers::external_shard(name_)) {}

ControllerSessions::~ControllerSessions() {
  if (active_) {
    active_->link->close();
    setup_->controllers_supervisor.send_unbounded(StopChild{name_, {}});
  }
  for (const Program& program : programs_) program.opened.exchange->abort();
}

api::Time ControllerSessions::time_now() const {
  return api::Time::from_unix_ns(context_.wall().time_since_epoch().count());
}

external::ControllerReplica ControllerSessions::listed(const Program& program) const {
  external::ControllerReplica entry;
  entry.replica = program.state.replica;
  entry.node = setup_->node();
  entry.sdk = program.state.hello->sdk;
  entry.since = program.since;
  return entry;
}

void ControllerSessions::add(OpenSession opened, Ref<SessionMail> actor) {
  programs_.push_back({std::move(opened), std::move(actor), time_now()});
}

bool ControllerSessions::has(uint64_t id) const {
  return std::ranges::find(programs_, id, &Program::id) != programs_.end();
}

// Reports may arrive out of order, so none takes back a hello or an end.
bool ControllerSessions::note(const SessionReport& report) {
  const auto program = std::ranges::find(programs_, report.id, &Program::id);
  if (program == programs_.end() || program->state.end) return false;
  SessionState& state = program->state;
  const bool has_begun = report.state.hello && !state.hello;
  if (report.state.hello || !state.hello) state = report.state;
  state.end = report.state.end;
  return has_begun || state.end.has_value();
}

void ControllerSessions::ask(const cluster::AskController& request) const {
  if (!active_ || active_->uid != request.uid || active_->generation != request.generation)
    return request.reply.answer(no_active_process());
  auto message = mail::decode<external::ToProgram>(request.review);
  auto* review = message.ok() ? std::get_if<external::Review>(&*message) : nullptr;
  if (!review) return request.reply.answer(Status(Code::internal, "the review cannot be decoded"));
  const auto forward = [reply = request.reply](Result<external::Reviewed> answer) {
    if (!answer.ok()) return reply.answer(answer.status());
    reply.answer(
        cluster::ControllerAnswer{mail::encode(external::FromProgram(std::move(*answer))).bytes});
  };
  (void)active_->actor.send(SendReview{std::move(*review), Reply<external::Reviewed>(forward)});
}

void ControllerSessions::end_all(const external::Goodbye& why) {
  for (Program& program : programs_) program.end(why);
}

bool ControllerSessions::has_candidate() const {
  return std::ranges::any_of(programs_, &Program::is_candidate);
}

void ControllerSessions::update(const objects::View& view) {
  const auto controller = view.get<external::Controller>("", name_);
  for (Program& program : programs_) {
    if (const auto& hello = program.state.hello; hello && controller)
      if (auto why = check_version(hello->description.primary, controller->spec.primary))
        program.end(std::move(*why));
    update_program(program, view, !controller);
  }
  if (active_) check_active(view, controller);
  std::erase_if(programs_, [](const Program& each) { return each.ended_at && each.closed_at; });
  if (!active_ && controller) activate(view, controller);
  write(view, controller);
}

void ControllerSessions::update_program(Program& program, const objects::View& view,
                                        bool check_now) {
  http::Exchange& exchange = *program.opened.exchange;
  const MonoTime now = context_.now();
  if (!program.closed_at && exchange.closed()) program.closed_at = now;
  if (program.closed_at && now - *program.closed_at >= report_close_within)
    program.end({"Disconnected", "the program has exited or closed the connection", true});
  if (!program.ended_at && (check_now || now >= program.next_check)) {
    program.next_check = now + check_access_every;
    const api::Tokens& tokens = *setup_->controllers->tokens;
    const WallTime wall = true_clock_of(context_.clock()).wall();
    renew_token(program.opened.access, program.state.token, view, tokens, wall);
    if (auto why = check_access(program.opened.access, name_, view, tokens, wall))
      program.end(std::move(*why));
    const bool is_active = active_ && active_->id == program.id();
    (void)program.actor.send(SetLink{is_active ? active_->link : nullptr});
  }
  if (program.ended_at && now - *program.ended_at >= setup_->bounds.goodbye_time) exchange.abort();
  if (program.ended_at || !program.state.end) return;
  program.ended_at = now;
  program.actor.send_unbounded(EndSession{*program.state.end});
  auto& end = ended_.emplace_back();
  end.replica = program.state.replica;
  end.node = setup_->node();
  end.reason = program.state.end->reason;
  end.message = program.state.end->message;
  end.time = time_now();
  log_info("controller_session_ended", {{"controller", name_},
                                        {"replica", end.replica},
                                        {"cause", end.reason},
                                        {"reason", end.message}});
  if (ended_.size() > listed_ends_max) ended_.pop_front();
}

void ControllerSessions::check_active(const objects::View& view, const Controller& controller) {
  Program& active = *std::ranges::find(programs_, active_->id, &Program::id);
  const auto is_elsewhere = [&](const external::ControllerReplica& standby) {
    return standby.node != setup_->node() && is_fit(view.snapshot(), standby.node);
  };
  if (active.state.silent && controller &&
      (has_candidate() || std::ranges::any_of(controller->status.standbys, is_elsewhere))) {
    active.end({"Silent", "the program has not answered; a standby takes over", true});
    update_program(active, view, false);
  }
  if (active_->link->overflowed()) {
    active.end({"NodeBusy", "too many messages wait for the session", true});
    update_program(active, view, false);
  }
  if (const auto& end = active.state.end)
    return deactivate(end->reason == "Disconnected" || is_programs_defect(end->reason));
  if (controller && controller->metadata.uid == active_->uid &&
      controller->metadata.generation == active_->generation &&
      may_host(view.snapshot(), shard_, setup_->node()))
    return;
  deactivate(false);
  active.actor.send_unbounded(SendToProgram{external::StandBy{}});
}

void ControllerSessions::activate(const objects::View& view, const Controller& controller) {
  if (stopping_ || context_.now() < next_activation_ || !has_candidate()) return;
  if (!may_host(view.snapshot(), shard_, setup_->node())) return;
  // The spec may name another service account than at the last check.
  for (Program& program : programs_) update_program(program, view, true);
  const auto chosen = std::ranges::find_if(programs_, &Program::is_candidate);
  if (chosen == programs_.end()) return;
  next_activation_ = context_.now() + between_activations_min;
  const OpenSession& opened = chosen->opened;
  controllers::ExternalOptions options;
  options.name = name_;
  options.spec = narrowed(controller->spec, chosen->state.hello->description);
  const auto& account = controller->spec.serviceAccount;
  if (opened.access.caller.user == api::account_user(account.namespace_, account.name))
    options.account_uid = opened.access.caller.uid;
  options.audit = setup_->audit;
  options.audit.source_ip = opened.address;
  options.catch_up = setup_->catch_up;
  options.shortage = setup_->shortage;
  options.may_host = [shard = shard_, node = setup_->node()](const store::Snapshot& state) {
    return may_host(state, shard, node);
  };
  options.suspects = last_report_ ? last_report_->failing : suspects_in(controller->status);
  const auto link = std::make_shared<controllers::ProgramLink>(chosen->actor, options);
  auto links = *setup_->totals->links.get();
  std::erase_if(links, [](const auto& each) { return each.expired(); });
  links.push_back(link);
  setup_->totals->links.publish(std::move(links));
  active_ = Active{opened.id,
                   chosen->actor,
                   link,
                   controller->metadata.uid,
                   controller->metadata.generation,
                   listed(*chosen),
                   describe_mismatch(controller->spec, chosen->state.hello->description)};
  active_->replica.since = time_now();
  chosen->actor.send_unbounded(SetLink{link});
  log_info("controller_replica_active",
           {{"controller", name_}, {"replica", active_->replica.replica}});
  // The start fails if actors of an earlier incarnation of the LeadsActor are still there.
  const auto started = [this, link](const Result<Done>& result) {
    --awaited_;
    if (result.ok() || !active_ || active_->link != link) return;
    const auto actor = active_->actor;
    deactivate(false);
    actor.send_unbounded(SendToProgram{external::StandBy{}});
  };
  ++awaited_;
  setup_->controllers_supervisor.start_child_unbounded(
      controllers::external_controller(setup_->controllers, std::move(options), link),
      reply_here<Done>(context_, supervisor_deadline, started));
}

void ControllerSessions::deactivate(bool blames_program) {
  const Active previous = *std::exchange(active_, std::nullopt);
  (void)previous.actor.send(SetLink{});
  const auto before = previous.link->report();
  const auto after = previous.link->close();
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
