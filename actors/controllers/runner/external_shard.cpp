#include "actors/controllers/runner/external_shard.hpp"

#include <algorithm>

#include "actors/controllers/decision/permissions.hpp"
#include "actors/controllers/runner/external_state.hpp"
#include "actors/controllers/runner/proxy_actor.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::controllers {
namespace {

constexpr Duration publish_delay = 100ms;
constexpr Duration proxy_start_deadline = 30s, proxy_start_retry = 10ms;
constexpr std::string_view definitions_resource = "apiextensions.k8s.io/customresourcedefinitions/";

std::string_view group_in(std::string_view api_version) {
  const size_t slash = api_version.find('/');
  return slash == api_version.npos ? std::string_view() : api_version.substr(0, slash);
}

// The beginning of a deletion counts too.
bool has_new_spec(const ObjectChange& change) {
  if (!change.before || !change.after) return true;
  const auto& before = objects::metadata_of(*change.kind, *change.before);
  const auto& after = change.metadata();
  return before.generation != after.generation ||
         before.deletionTimestamp.is_zero() != after.deletionTimestamp.is_zero();
}

}  // namespace

ExternalShard::ExternalShard(Context& context, WorkQueue& queue,
                             std::shared_ptr<ExternalState> external_state,
                             SupervisorRef supervisor)
    : context_(context),
      queue_(queue),
      external_state_(std::move(external_state)),
      supervisor_(std::move(supervisor)),
      to_program_(*external_state_->link),
      reconciles_(*external_state_->link, to_program_, external_state_->options.bounds),
      actors_(to_program_, external_state_->options.bounds),
      loops_(external_state_->options.bounds.write_burst_max),
      metrics_(external_state_->scope.name),
      report_(external_state_->link->report()),
      suspects_(report_.failing) {
  std::erase_if(suspects_, [](const FailingObject& each) { return each.crashes == 0; });
  for (const auto& suspect : suspects_) health_.suspect(suspect);
}

ExternalShard::~ExternalShard() {
  stand_by();
}

bool ExternalShard::may_host(const store::Snapshot& snapshot) const {
  const auto& allowed = external_state_->options.may_host;
  return !external_state_->link->closed() && (!allowed || allowed(snapshot));
}

void ExternalShard::lead(ClusterEpoch cluster, ShardEpoch epoch) {
  to_program_.set_epoch(epoch.value, fencing_token_of(cluster, epoch));
  publish();
}

void ExternalShard::stand_by() {
  to_program_.set_epoch(0, 0);
  reconciles_.clear();
  metrics_.clear();
  stop_proxies(actors_.clear());
  publish();
}

bool ExternalShard::follow(const objects::View& view, const objects::Quarantine& quarantine) {
  const bool quarantined = quarantine.skips(external_state_->controller_key);
  if (quarantined_ != quarantined) {
    quarantined_ = quarantined;
    publish_later();
  }
  const bool kinds = follow_kinds(view), permissions = follow_permissions(view);
  if (kinds || permissions) {
    reach_ = decision::check_reach(external_state_->scope, view);
    publish_later();
  }
  if (primary_ && !suspects_.empty()) delay_suspects();
  return kinds || permissions;
}

// The suspects are reconciled one by one, so that the next crash identifies the cause. The first
// one of the list is the likeliest cause, and comes last.
void ExternalShard::delay_suspects() {
  const auto suspects = std::exchange(suspects_, {});
  const int64_t count = suspects.size();
  for (int64_t place = count; const auto& suspect : suspects) {
    const ObjectName name{primary_, suspect.namespace_, suspect.name};
    const Duration rest = health_.suspect(suspect);
    known_.insert(name);
    queue_.rest_until(name, context_.now() + rest + rest * --place / count);
  }
}

bool ExternalShard::follow_kinds(const objects::View& view) {
  auto table = view.kinds();
  if (table == table_) return false;
  table_ = std::move(table);
  const auto& spec = external_state_->scope.spec;
  std::vector<external::ControllerKind> names = {spec.primary};
  names.insert(names.end(), spec.children.begin(), spec.children.end());
  const auto before = std::exchange(served_, {});
  primary_ = nullptr;
  watched_.clear();
  child_prefixes_.clear();
  missing_kind_.clear();
  resources_ = store::ResourceFilter::of(definitions_resource);
  for (const auto resource : decision::permission_resources)
    resources_.add(store::ResourceFilter::of(resource));
  for (const auto& name : names) {
    const auto kind = decision::find_kind(view, name.apiVersion, name.kind);
    const bool is_primary = served_.empty();
    served_.push_back(kind.ok() ? *kind : nullptr);
    if (!is_primary && external_state_->scope.lacks(view, name.apiVersion, name.kind)) continue;
    if (!kind.ok() && missing_kind_.empty()) missing_kind_ = kind.status().message();
    const auto stored =
        kind.ok() ? view.find_stored_kind((*kind)->group, (*kind)->plural) : nullptr;
    if (!stored) continue;
    const std::string prefix = objects::prefix_of(*stored, {});
    watched_.emplace_back(prefix, stored);
    resources_.add(store::ResourceFilter::of(prefix));
    if (is_primary)
      primary_ = stored;
    else
      child_prefixes_.insert(prefix);
  }
  publish_later();
  return served_ != before;
}

bool ExternalShard::follow_permissions(const objects::View& view) {
  const Revision changed = decision::last_change_of_permissions(view);
  if (permissions_changed_ == changed) return false;
  permissions_changed_ = changed;
  const uint64_t permissions = decision::permissions_of(external_state_->scope, view);
  if (permissions_ == permissions) return false;
  permissions_ = permissions;
  return true;
}

schema::KindPtr ExternalShard::watched_kind(std::string_view key) const {
  for (const auto& [prefix, kind] : watched_)
    if (key.starts_with(prefix)) return kind;
  return nullptr;
}

// The reference may name another version of the primary kind.
void ExternalShard::add_owner(const meta::ObjectMeta& child, std::vector<ObjectName>& out) const {
  for (const auto& owner : child.ownerReferences)
    if (owner.controller.value_or(false) && owner.kind == primary_->kind &&
        group_in(owner.apiVersion) == primary_->group &&
        !(primary_->namespaced && child.namespace_.empty()) &&
        owner.name.find('/') == owner.name.npos)
      out.push_back({primary_, primary_->namespaced ? child.namespace_ : "", owner.name});
}

std::vector<ObjectName> ExternalShard::keys_to_enqueue(const ObjectChange& change) {
  std::vector<ObjectName> names;
  if (!primary_) return names;
  if (change.kind == primary_) {
    const auto& metadata = change.metadata();
    const ObjectName name{primary_, metadata.namespace_, metadata.name};
    const decision::Scope& scope = external_state_->scope;
    if (known_.contains(name) || scope.selects(metadata) ||
        std::ranges::count(metadata.finalizers, scope.finalizer()) > 0)
      names.push_back(name);
    if (has_new_spec(change) && health_.note_new_spec({metadata.namespace_, metadata.name}))
      queue_.rest_until(name, context_.now());
  }
  if (change.kind != primary_ || child_prefixes_.contains(watched_.front().first))
    for (const auto& box : {change.before, change.after})
      if (box) add_owner(objects::metadata_of(*change.kind, *box), names);
  std::erase_if(names,
                [&](const auto& name) { return !external_state_->scope.covers(name.namespace_); });
  return names;
}

std::vector<ObjectName> ExternalShard::primaries(const objects::View& view) const {
  std::vector<ObjectName> names;
  if (primary_) names = all_primaries({.primaries = {primary_.get()}}, view);
  std::erase_if(names,
                [&](const auto& name) { return !external_state_->scope.covers(name.namespace_); });
  names.insert(names.end(), known_.begin(), known_.end());
  return names;
}

std::shared_ptr<const ProgramTask> ExternalShard::begin(const ObjectName& name) {
  known_.insert(name);
  const auto& memories = external_state_->memories;
  const auto memory = memories.find(name);
  const Uid owner = actors_.uid_of(name);
  return std::make_shared<const ProgramTask>(
      ProgramTask{reconciles_.begin(name), memory == memories.end() ? nullptr : memory->second,
                  actors_.states(name, owner), owner});
}

void ExternalShard::on(const AskProgram& m) {
  reconciles_.ask(m, context_.now());
  check_deadlines_later();
}

void ExternalShard::check_deadlines_later() {
  if (checking_deadlines_) return;
  checking_deadlines_ = true;
  const Duration deadline = external_state_->options.bounds.answer_deadline;
  self_.send_later(deadline / OpenReconciles::deadline_checks, CheckDeadlines{});
}

void ExternalShard::on(const CheckDeadlines&) {
  checking_deadlines_ = false;
  if (reconciles_.check_deadlines(context_.now())) check_deadlines_later();
}

void ExternalShard::on(const ProgramSent& m) {
  for (const auto& message : m.messages) {
    if (const auto* read = std::get_if<external::Read>(&message)) {
      if (const Status status = reconciles_.deliver(*read); !status.ok())
        return m.reply.answer(status);
    } else if (const auto* decided = std::get_if<external::Decision>(&message)) {
      reconciles_.deliver(*decided);
    } else if (const auto* report = std::get_if<external::ActorReport>(&message)) {
      actors_.deliver(*report);
    } else if (const auto* sent = std::get_if<external::ActorMessage>(&message)) {
      actors_.deliver(*sent);
    } else if (const auto* ended = std::get_if<external::ActorEnded>(&message)) {
      actors_.deliver(*ended);
    } else if (std::holds_alternative<external::Debugging>(message)) {
      reconciles_.wait_for_debugger();
    }
  }
  m.reply.answer(Done{});
}

void ExternalShard::hold_proposals(const ObjectName& name, Reconciliation& reconciliation) {
  size_t bytes = 0;
  for (const Proposal& each : reconciliation.proposals) bytes += written_bytes(each.transaction);
  const Status held = reconciles_.hold(name, bytes);
  if (held.ok()) return;
  reconciliation.proposals.clear();
  reconciliation.reports.clear();
  reconciliation.settled = {};
  reconciliation.program = ProgramResult{false, false, "WriteRefused", held.message()};
}

bool ExternalShard::may_propose(size_t units_in_flight, size_t bytes_in_flight) const {
  const auto& bounds = external_state_->options.bounds;
  return units_in_flight < bounds.units_in_flight_max &&
         bytes_in_flight < bounds.bytes_in_flight_max;
}

ActorTable::Changes ExternalShard::set_actors(const ObjectName& name, const Finished& finished) {
  const ProgramResult& result = finished.result;
  // Without a decision, only the actors of a predecessor with the same name are stopped.
  const Uid owner = actors_.uid_of(name);
  if (!result.gone && !result.decided && (owner.empty() || owner == finished.uid)) return {};
  const bool may_add = result.actors_start == ActorsStart::now ||
                       (result.actors_start == ActorsStart::if_committed && finished.complete);
  auto changes = actors_.set(name, finished.uid, result.actors, may_add);
  stop_proxies(changes.removed);
  for (const auto& proxy : changes.added) start_proxy(proxy);
  return changes;
}

// A start fails while the proxy of the last actor with this path is still ending.
void ExternalShard::start_proxy(const Proxy& proxy) {
  if (!actors_.has(proxy)) return;
  auto spec = worker<ProxyActor>(proxy.path, proxy.ref, proxy.path, external_state_->link->shard,
                                 external_state_->options.bounds.actor_stop_grace);
  spec.restart(Restart::transient);
  auto started = self_.reply_as(ProxyStarted{proxy}, proxy_start_deadline);
  (void)supervisor_.start_child(std::move(spec), std::move(started));
}

void ExternalShard::on(const ProxyStarted& m) {
  if (m.status.ok() || !actors_.has(m.proxy)) return;
  stop_proxies({m.proxy.path});
  self_.send_later(proxy_start_retry, m.proxy);
}

void ExternalShard::stop_proxies(const std::vector<std::string>& paths) {
  for (const auto& path : paths) (void)supervisor_.send(StopChild{path, {}});
}

void ExternalShard::find_failure(const ObjectName& name, const Finished& finished,
                                 const Status& of_actors, ObjectHealth::Reconciled& out) const {
  out.reason = finished.result.failure_reason;
  out.message = finished.result.failure_message;
  if (!out.reason.empty()) return;
  if (!finished.last.reasons.empty()) {
    const auto& [why, status] = finished.last.reasons.front();
    out.reason = decision::reason_of_refusal(status);
    out.message = (why.empty() ? "" : why + ": ") + status.message();
    out.transient = status.code() == Code::conflict;
    return;
  }
  if (!of_actors.ok()) out.message = of_actors.message();
  for (const auto& actor : actors_.states(name, finished.uid))
    if (!actor.failure.empty()) out.message = "the actor " + actor.name + ": " + actor.failure;
  if (!out.message.empty()) out.reason = "ActorFailed";
}

std::optional<Loop> ExternalShard::find_loop(const ObjectName& name, const Finished& finished,
                                             bool changed_actors) {
  if (finished.written || changed_actors)
    return loops_.note(name, finished.result.step, finished.written, changed_actors);
  if (!finished.result.step.written.empty()) return std::nullopt;
  loops_.forget(name);
  return Loop();
}

std::optional<objects::Report> ExternalShard::finish(const ObjectName& name,
                                                     const Finished& finished,
                                                     WorkQueue::Done& done) {
  const ObjectHealth::Key key{name.namespace_, name.name};
  const ProgramResult& result = finished.result;
  const auto actors = set_actors(name, finished);
  publish_later();
  if (result.gone || (result.memory && result.memory->empty()))
    external_state_->memories.erase(name);
  else if (result.memory)
    external_state_->memories[name] = result.memory;
  if (result.gone) {
    known_.erase(name);
    health_.forget(key);
    loops_.forget(name);
    metrics_.set(name, {});
    return std::nullopt;
  }
  // A skipped reconcile says nothing about the object, so its health and its back-off stay.
  if (!result.decided && result.failure_reason.empty()) {
    done.progress = false;
    done.failed |= !health_.trouble_of(key).reason.empty();
    return std::nullopt;
  }
  // The program's next decision depends on its writes and on the states of its actors.
  const bool changed_actors = actors.configured || !actors.added.empty() || !actors.removed.empty();
  done.progress = finished.written || changed_actors;
  if (result.decided && finished.complete) metrics_.set(name, result.metrics);
  done.failed |= !result.failure_reason.empty() || !actors.refusal.ok();
  ObjectHealth::Reconciled reconciled{.answered = result.failure_reason != no_answer_reason,
                                      .loop = find_loop(name, finished, changed_actors),
                                      .edits_spec = result.edits_object};
  find_failure(name, finished, actors.refusal, reconciled);
  for (const auto& fight : result.fights)
    reconciled.fights.push_back({name.namespace_, name.name, excerpt(fight.object),
                                 excerpt(fight.field), excerpt(fight.manager)});
  const std::string reason_before = health_.trouble_of(key).reason;
  done.rest = health_.note(key, std::move(reconciled));
  ++report_.reconciles;
  report_.writes += finished.last.committed;
  report_.errors += done.failed;
  // The next crash may come at once, and must not find this object among the suspects.
  const auto suspected = [&](const FailingObject& each) {
    return each.crashes > 0 && each.name == name.name && each.namespace_ == name.namespace_;
  };
  if (std::ranges::any_of(report_.failing, suspected)) publish();
  const FailingObject trouble = health_.trouble_of(key);
  // The program's own errors and the quarantine have their Events already.
  const bool known = trouble.reason == reason_before || trouble.reason == "ProgramFailed" ||
                     trouble.reason == "Quarantined";
  if (trouble.reason.empty() || known) return std::nullopt;
  return objects::Report{true, trouble.reason, trouble.message};
}

void ExternalShard::publish() {
  report_.epoch = to_program_.fencing_token();
  report_.problem_reason = quarantined_            ? "Quarantined"
                           : missing_kind_.empty() ? ""
                                                   : "KindNotFound";
  report_.problem_message =
      quarantined_ ? "shoald has failed on answers of the program, so it reconciles no object; "
                     "see the Events of the Controller"
                   : missing_kind_;
  if (report_.problem_reason.empty() && !reach_.ok()) {
    report_.problem_reason = "Forbidden";
    report_.problem_message = reach_.message();
  }
  health_.describe(report_);
  if (auto samples = metrics_.take_changed())
    external_state_->link->metrics.publish(std::move(*samples));
  external_state_->link->publish(report_);
}

void ExternalShard::publish_later() {
  if (!publishing_) {
    publishing_ = true;
    self_.send_later(publish_delay, PublishReport{});
  }
}

void ExternalShard::on(const PublishReport&) {
  publishing_ = false;
  publish();
}

}  // namespace shoal::controllers
