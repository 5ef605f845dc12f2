#include "actors/controllers/testing/world.hpp"

#include <algorithm>

#include "actors/api/access/auth/certificate_parameters.hpp"
#include "actors/api/access/auth/tokens.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/scheduler/model/match.hpp"
#include "schema/base/check.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/replica/testing/fakes.hpp"

namespace shoal::controllers::testing {
namespace {

// The API accepts an issued certificate only if it can be parsed. Made by OpenSSL.
constexpr const char* any_certificate = R"(-----BEGIN CERTIFICATE-----
MIG+MHICAQEwBQYDK2VwMAwxCjAIBgNVBAMMAXQwHhcNMjYxMjI2MTI0MTI0WhcN
MjYxMjI3MTI0MTI0WjAMMQowCAYDVQQDDAF0MCowBQYDK2VwAyEAkVSi088RwVOA
4DzpnkpJ1pbYSRSQLBII95tblHxASeowBQYDK2VwA0EAgn+ZA7mA+nMGji2QQ/E+
uH6uuS5O+kCVT36wTlL91OW/1U3IJweoYbbFZd+xqe1kMsDYISz1Rh0UKZ4SNKSO
Cg==
-----END CERTIFICATE-----
)";

constexpr uint64_t log_first_of = 4;  // one of this many turns tries the log before the actors
constexpr uint64_t late_by = 3;       // number of commits that overtake a delayed one ...
constexpr uint64_t late_turns = 500;  // ... unless nothing is committed for this many turns
constexpr Duration kubelet_every = 500ms;
// The simulated runtime uses the same annotation.
constexpr std::string_view exit_code_annotation = "shoal.dev/simulated-exit-code";

SystemOptions options(const Clock& clock, uint64_t seed) {
  SystemOptions made;
  made.clock = &clock;
  made.seed = seed;
  made.deterministic = true;
  // The restart of the actor would hide the bug.
  made.on_crash = [](const CrashReport& report) {
    SHOAL_CHECK(!is_broken_invariant(report.reason), report.reason.c_str());
  };
  return made;
}

// The node that the pod names, as those of DaemonSets do, or the first one.
std::string node_for(const core::PodSpec& spec) {
  if (!spec.affinity || !spec.affinity->nodeAffinity) return "n1";
  const auto& nodes = spec.affinity->nodeAffinity->requiredDuringSchedulingIgnoredDuringExecution;
  const auto* named = nodes ? scheduler::named_node(*nodes) : nullptr;
  return named ? *named : "n1";
}

}  // namespace

World::World(std::span<const ControllerRow> rows, uint64_t seed, Faults faults)
    : model_(clock_, seed),
      random_(seed),
      local_(model_.view()),
      noted_(local_.revision()),
      setup_(setup()),
      tree_(controllers_tree(rows, setup_)),
      system_(System::create(options(clock_, seed))) {
  set_faults(std::move(faults));
  system_->run({}, {tree_.spec});
}

World::~World() {
  system_->stop();
}

// Unless notifications are lost, polls find nothing. They would take most of the time of a test.
void World::set_faults(Faults faults) {
  faults_ = std::move(faults);
  const ControllerBounds normal;
  setup_->bounds.poll = faults_.notified ? normal.poll : normal.passivate_after;
}

// The tokens of tests contain their claims as text, and the certificates their user and purpose.
std::shared_ptr<const api::Tokens> World::make_tokens() {
  auto made = std::make_shared<api::Tokens>();
  made->issuers = made->audiences = {"https://shoal"};
  made->sign = [](const std::string& claims) { return "signed " + claims; };
  made->sign_certificate = [](const api::CertificateParameters& parameters) {
    std::string text = "certificate of " + parameters.wanted.common_name;
    for (const auto& usage : parameters.usages) text += ", " + usage;
    const auto life =
        std::chrono::floor<std::chrono::minutes>(parameters.not_after - parameters.not_before);
    return text + ", " + std::to_string(life.count()) + " minutes\n" + any_certificate;
  };
  return made;
}

std::shared_ptr<ControllersSetup> World::setup() {
  auto made = std::make_shared<ControllersSetup>();
  made->node = "n1";
  made->replica = this;
  made->cache = model_.cache();
  made->propose = replica::fake_proposer(std::bind_front(&World::propose, this));
  made->hosts = [](std::string_view) { return true; };
  made->tokens = tokens_;
  made->usage = [this] { return usage(); };
  return made;
}

// Returns only changes that the local replica has applied.
Result<store::Changes> World::changes_of(const store::ResourceFilter& wanted, Revision after,
                                         size_t examined_max) const {
  auto all = model_.store().window().changes_of(wanted, after, examined_max);
  if (!all.ok()) return all;
  std::erase_if(all->changes,
                [&](const auto& change) { return change.revision > local_.revision(); });
  all->through = std::max(after, std::min(all->through, local_.revision()));
  return all;
}

void World::propose(log::Transaction transaction, Reply<store::Outcome> reply) {
  check_not_blind(transaction);
  proposed_.push_back({std::move(transaction), std::move(reply), false, proposal_count_});
}

void World::check_not_blind(const log::Transaction& transaction) {
  for (const auto& precondition : transaction.preconditions) {
    const auto* at = std::get_if<log::precondition::AtRevision>(&precondition);
    if (!at) continue;
    auto reported = reported_.find(at->key);
    if (reported == reported_.end() || reported->second.first != transaction.user) continue;
    if (at->revision < reported->second.second)
      blind_.push_back(transaction.user + " does not see its own write of " + at->key);
  }
}

// Sends changes by administrators and the kubelet to the local replica.
void World::note_foreign_writes() {
  objects::View view = model_.view();
  if (view.revision() == noted_) return;
  noted_ = view.revision();
  steps_.push_back({view, {}, {}, {}, ""});
}

bool World::commit_one() {
  if (!late_.empty() && (proposal_count_ >= late_at_ || --late_turns_ == 0)) {
    proposed_.insert(proposed_.end(), std::make_move_iterator(late_.begin()),
                     std::make_move_iterator(late_.end()));
    late_.clear();
  }
  if (proposed_.empty()) return false;
  note_foreign_writes();
  Proposed next = std::move(proposed_.front());
  proposed_.pop_front();
  uint64_t n = ++proposal_count_;
  using Fate = Faults::Fate;
  Fate fate = faults_.fate && !next.late ? faults_.fate(n) : Fate::commit;
  if (observer_.proposed) observer_.proposed(n, next.transaction, fate);
  if (fate == Fate::commit) {
    commit(std::move(next), n);
  } else if (fate == Fate::conflict) {
    steps_.push_back({std::nullopt, {.refusal = store::Refusal::revision}, next.reply, {}, ""});
  } else {
    next.reply.answer(Status(Code::timeout, "nobody knows"));
    put_off(std::move(next));
  }
  return true;
}

void World::put_off(Proposed proposed) {
  proposed.late = true;
  proposed.reply = {};
  late_.push_back(std::move(proposed));
  late_at_ = proposal_count_ + late_by;
  late_turns_ = late_turns;
}

void World::commit(Proposed proposed, uint64_t n) {
  const auto& writes = proposed.transaction.writes;
  bool tells = !writes.empty() && writes.front().key.starts_with("/events/");
  bool raises = writes.empty() && !proposed.transaction.records.empty();
  auto raised = raised_.find(proposed.transaction.user);
  bool stale = !raises && !tells && raised != raised_.end() && raised->second > proposed.at;
  Step step;
  step.user = proposed.transaction.user;
  for (const auto& write : proposed.transaction.writes) step.keys.push_back(write.key);
  if (faults_.committing) faults_.committing(proposed.transaction);
  const objects::View before = model_.view();
  step.outcome = model_.commit(std::move(proposed.transaction));
  step.view = model_.view();
  step.reply = std::move(proposed.reply);
  noted_ = step.view->revision();
  bool committed = step.outcome.committed();
  late_commits_ += committed && stale;
  if (committed && raises) raised_[step.user] = n;
  if (committed && observer_.committed) observer_.committed(step.user, step.keys, before);
  if (!step.reply) step.keys.clear();  // nobody receives the outcome
  steps_.push_back(std::move(step));
  if (committed && faults_.committed) faults_.committed(n);
}

bool World::catch_up_one() {
  note_foreign_writes();
  if (steps_.empty() || (faults_.frozen && faults_.frozen())) return false;
  Step step = std::move(steps_.front());
  steps_.pop_front();
  if (step.view) local_ = *step.view;
  if (step.outcome.committed()) {
    Revision revision = step.outcome.first;  // of the first write; each one has its own
    for (const auto& key : step.keys) {
      reported_[key] = {step.user, revision};
      revision = revision.next();
    }
  }
  step.reply.answer(step.outcome);
  uint64_t n = ++notification_count_;
  uint32_t times = faults_.notified ? faults_.notified(n) : 1;
  for (uint32_t i = 0; i < times; ++i) tree_.changed();
  return true;
}

// Runs one of the steps that are possible now. The order is derived from the seed.
bool World::turn() {
  if (halted_) return false;
  if (random_.below(log_first_of) == 0 && (commit_one() || catch_up_one())) return true;
  return system_->run_one() || (program_ && program_()) || commit_one() || catch_up_one();
}

void World::run_for(Duration d) {
  MonoTime end = clock_.mono() + d;
  for (;;) {
    while (turn()) {
    }
    const bool ticks = kubelet_ && (run_kubelet() || !kubelet_sleeps_);
    if (turn()) continue;
    if (halted_ || clock_.mono() >= end) return;
    auto next = system_->next_timer();
    auto until = next ? std::min(*next, end) : end;
    program_times_.erase(program_times_.begin(), program_times_.upper_bound(clock_.mono()));
    if (!program_times_.empty()) until = std::min(until, *program_times_.begin());
    if (ticks)
      until = std::min(
          until, clock_.mono() + kubelet_every - clock_.mono().time_since_epoch() % kubelet_every);
    if (until > clock_.mono()) clock_.advance(until - clock_.mono());
    system_->fire_timers();
  }
}

// The period of the polls shrinks with the remaining time, so that it is normal again at the end.
void World::run_for_long(Duration d) {
  auto notified = std::exchange(faults_.notified, {});
  const Duration poll = setup_->bounds.poll;
  kubelet_sleeps_ = true;
  for (; d > 2 * poll; d -= d / 2) {
    setup_->bounds.poll = d / 2;
    run_for(d / 2);
  }
  setup_->bounds.poll = poll;
  run_for(d);
  kubelet_sleeps_ = false;
  faults_.notified = std::move(notified);
}

bool World::run(Duration limit) {
  for (Duration passed{}; passed < limit && !halted_; passed += quiet_) {
    uint64_t before = model_.writes();
    run_for(quiet_);
    bool under_way = !proposed_.empty() || !steps_.empty() || !late_.empty();
    if (model_.writes() == before && !under_way) return true;
  }
  return false;
}

void World::crash_controllers() {
  if (observer_.crashed) observer_.crashed();
  while (!proposed_.empty()) {
    put_off(std::move(proposed_.front()));
    proposed_.pop_front();
  }
  for (const auto& actor : system_->tree()) {
    if (actor.path.find("/shard-") != std::string::npos) (void)system_->kill(actor.path);
  }
}

namespace {

// The containers of the pod end, with the exit code that an annotation contains.
void finish_pod(core::Pod& pod, api::Time now) {
  const std::string* code = pod.metadata.annotations.get(exit_code_annotation);
  auto& container = pod.status.containerStatuses.emplace_back();
  container.name = pod.spec.containers.front().name;
  auto& ended = container.state.terminated.emplace();
  ended.exitCode = code ? std::atoi(code->c_str()) : 0;
  ended.finishedAt = now;
  pod.status.phase = ended.exitCode == 0 ? "Succeeded" : "Failed";
}

std::optional<core::Pod> restarted(const core::Pod& pod, api::Time now) {
  if (!pod.metadata.annotations.contains("shoal.dev/simulated-exit-code")) return std::nullopt;
  const auto restarts = int32_t(now.unix_s() - pod.metadata.creationTimestamp.unix_s() - 1);
  if (restarts <= restarts_of(pod)) return std::nullopt;
  core::Pod next = pod;
  next.status.containerStatuses.resize(1);
  next.status.containerStatuses[0].restartCount = restarts;
  return next;
}

// Returns the next status that a node reports. A stopped pod has failed.
core::Pod advanced(core::Pod pod, api::Time now) {
  if (pod.spec.nodeName.empty()) pod.spec.nodeName = node_for(pod.spec);
  const bool ends = pod.spec.restartPolicy != "Always";
  if (!pod.metadata.deletionTimestamp.is_zero()) {
    pod.status.phase = "Failed";
  } else if (ends) {
    finish_pod(pod, now);
  } else {
    pod.status.phase = "Running";
    auto& ready = pod.status.conditions.emplace_back();
    ready.type = "Ready";
    ready.status = "True";
    ready.lastTransitionTime = now;
  }
  return pod;
}

}  // namespace

void World::set_leader(bool on) {
  setup_->has_leader = [on] { return on; };
  setup_->bounds.poll = ControllerBounds().poll;
}

// Returns whether a pod will change when time passes.
bool World::run_kubelet() {
  bool waiting = false;
  auto now = api::Time::from_unix_ns(to_unix_ns(clock_.wall()));
  for (const auto& pod : model_.view().list<core::Pod>("")) {
    const auto& metadata = pod->metadata;
    const auto& kind = objects::View::kind_of<core::Pod>();
    const bool terminating = !metadata.deletionTimestamp.is_zero();
    if (terminating && metadata.finalizers.empty()) {
      model_.drop(kind, metadata.namespace_, metadata.name);
      continue;
    }
    const bool stays = pod->status.phase == "Running" && pod->spec.restartPolicy == "Always";
    waiting |=
        !is_finished(*pod) && (!stays || metadata.annotations.contains(exit_code_annotation));
    if (!terminating && stays)
      if (auto next = restarted(*pod, now)) model_.put(kind, schema::Box::of(std::move(*next)));
    if (is_finished(*pod) || (!terminating && stays)) continue;
    if (now <= metadata.creationTimestamp) continue;
    model_.put(kind, schema::Box::of(advanced(*pod, now)));
  }
  return waiting;
}

}  // namespace shoal::controllers::testing
