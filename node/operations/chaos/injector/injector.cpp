#include "node/operations/chaos/injector/injector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/api/rest/filter.hpp"
#include "actors/runtime/services/service.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/tasks/waits.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::chaos {
namespace {

using cluster::FaultVerb;

constexpr Duration observe_every = 100ms;
constexpr Duration answer_head_start = 100ms;  // see Family::interrupts_answer()
constexpr int failed_ends_max = 600;           // one attempt in each observe_every
// Those who may create and stop Faults can fill this.
constexpr size_t waiting_requests_max = 128;
constexpr size_t node_label_bytes_max = 63;

MonoTime true_now() {
  return system_clock().mono();
}

Status call_family(Family& family, Step step, ActiveFault& fault) {
  try {
    if (step == Step::begin) return family.begin(fault);
    if (step == Step::adopt) return family.adopt(fault);
    if (step == Step::end) return family.end(fault);
    family.observe(fault);
    return {};
  } catch (const std::exception& error) {
    return {Code::internal, error.what()};
  }
}

// The sender has checked all of this, but the receiver does not rely on it.
Result<live::Fault> read_new_fault(const std::string& json, const InjectorSetup& setup) {
  if (!setup.allowed)
    return Status(Code::forbidden,
                  fmt::format("node {} does not allow faults; start its shoald with --allow-faults",
                              setup.node));
  if (json.size() > fault_bytes_max)
    return Status(Code::too_large,
                  fmt::format("a fault may have at most {} bytes as JSON", fault_bytes_max));
  SHOAL_ASSIGN(auto fault, parse_fault(json));
  fault.status = {};
  SHOAL_TRY(live::default_and_validate(fault));
  if (fault.metadata.name.empty() || fault.metadata.uid.empty())
    return Status(Code::bad_request, "the fault has no name or no uid");
  if (fault.spec.node != setup.node)
    return Status(Code::bad_request, "the fault is not meant for node " + setup.node);
  if (setup.node.size() <= node_label_bytes_max)
    fault.metadata.labels["shoal.dev/node"] = setup.node;
  return fault;
}

void log_created(const LedgerEntry& record, const NodeName& sender) {
  json::Writer spec;
  schema::encode_json(live::FaultSpec::descriptor(), &record.active.spec, spec);
  log_info("fault_created", {{"fault", record.active.name},
                             {"type", record.active.spec.type},
                             {"user", record.created_by},
                             {"sender", sender},
                             {"spec", spec.view()}});
}

}  // namespace

struct FaultInjector::Lane {
  FamilyRow row;
  const std::shared_ptr<IoLoop> loop = std::make_shared<IoLoop>();
  Wait timer = {};
};

FaultInjector::FaultInjector(InjectorSetup setup)
    : setup_(std::move(setup)),
      files_(setup_.folder, setup_.cluster),
      ledger_(files_.load()),
      last_stop_(files_.load_stop()) {
  if (setup_.allowed) return;
  for (auto& [name, record] : ledger_) record.must_end(end_shutdown, setup_.node);
}

FaultInjector::~FaultInjector() {
  close();
}

bool FaultInjector::needs_families() const {
  const Lock lock(mutex_);
  return setup_.allowed ||
         std::ranges::any_of(ledger_, [](const auto& entry) { return !entry.second.ended; });
}

ActorSpec FaultInjector::add_families(std::vector<FamilyRow> families) {
  const Lock lock(mutex_);
  std::vector<ActorSpec> actors;
  for (FamilyRow& row : families) {
    const Lane& lane = *lanes_.emplace_back(new Lane{std::move(row)});
    lane.loop->run_in_thread("chaos-" + lane.row.id);
    // Killing the actor changes nothing: the ledger and the family outlive it.
    actors.push_back(loop_service(lane.row.id, "FaultFamily", lane.loop, [] {}));
  }
  return supervisor("chaos", {}, std::move(actors));
}

void FaultInjector::start() {
  const Lock lock(mutex_);
  running_ = true;
  for (const auto& lane : lanes_) lane->loop->post([this, own = lane.get()] { advance_all(*own); });
}

void FaultInjector::stop() {
  Lock lock(mutex_);
  if (!running_) return;
  running_ = false;
  for (auto& [name, record] : ledger_) record.must_end(end_shutdown, setup_.node);
  std::vector<Lane*> lanes;
  for (const auto& lane : lanes_) lanes.push_back(lane.get());
  lock.unlock();
  for (Lane* lane : lanes) lane->loop->call([&] { advance_all(*lane); });
  lock.lock();
  if (std::ranges::any_of(ledger_, [](const auto& entry) { return !entry.second.ended; })) return;
  ledger_.clear();
  files_.remove_all();
}

void FaultInjector::close() {
  Lock lock(mutex_);
  running_ = false;
  const auto lanes = std::exchange(lanes_, {});
  lock.unlock();
  for (const auto& lane : lanes) {
    lane->loop->stop();
    lane->timer = {};
  }
}

void FaultInjector::describe(cluster::NodeStatus& status) const {
  const Lock lock(mutex_);
  // Links answer before the actors run: on a worker, while it waits for its first state.
  status.faults_allowed = setup_.allowed && running_;
  status.faults_stopped_at = last_stop_.at;
  status.faults_stopped_by = last_stop_.user;
}

std::string FaultInjector::find_killing_fault(const Uid& pod, const std::string& container,
                                              WallTime ended) const {
  const Lock lock(mutex_);
  return killing_fault(ledger_, pod, container, ended);
}

void FaultInjector::serve(const cluster::FaultRequest& request) {
  if (request.verb != FaultVerb::list) {
    const Status queued = request.verb == FaultVerb::create ? submit(request) : end(request);
    if (!queued.ok()) request.reply.answer(queued);
    return;
  }
  const auto list = [&]() -> Result<Faults> {
    const Lock lock(mutex_);
    SHOAL_ASSIGN(const auto records, select(request));
    Faults faults;
    for (const LedgerEntry* record : records)
      faults.push_back(fault_json(fault_of(*record, true_now())));
    return faults;
  };
  request.reply.answer(list());
}

Status FaultInjector::submit(const cluster::FaultRequest& request) {
  SHOAL_ASSIGN(const auto fault, read_new_fault(request.fault, setup_));
  const Lock lock(mutex_);
  if (!running_)
    return {Code::unavailable,
            "node " + setup_.node + " is starting or stopping, so nothing was injected; try again",
            {.retry_after_s = 1}};
  Lane* lane = lane_of(live::find_fault_type(fault.spec.type)->family);
  if (!lane) return refuse_field("spec.type", "node " + setup_.node + " cannot inject it");
  if (waiting_requests_ >= waiting_requests_max)
    return {Code::too_many_requests, "node " + setup_.node + " has too many requests for faults"};
  ++waiting_requests_;
  lane->loop->post([this, lane, fault, request, stops = stops_] {
    {
      const Lock counting(mutex_);
      --waiting_requests_;
    }
    const auto accepted = accept(*lane, fault, request, stops);
    if (!accepted.ok()) return request.reply.answer(accepted.status());
    request.reply.answer(Faults{fault_json(*accepted)});
  });
  return {};
}

Result<live::Fault> FaultInjector::accept(Lane& lane, live::Fault fault,
                                          const cluster::FaultRequest& request, uint64_t stops) {
  const auto check = [&]() REQUIRES(mutex_) -> Status {
    if (!running_ || stops != stops_)
      return {Code::conflict, "all faults of node " + setup_.node + " were stopped meanwhile"};
    return check_room(ledger_, fault);
  };
  Lock lock(mutex_);
  if (!running_) return check();  // the parts that `targets` reads may be gone
  lock.unlock();
  SHOAL_TRY(resolve_targets(fault.spec, setup_.targets()));
  // A repeated request must fail because of its name, even if the first one has removed the target.
  lock.lock();
  forget_expired();
  SHOAL_TRY(check());
  lock.unlock();

  LedgerEntry record{fault.metadata, {entropy() >> 1 | 1, fault.metadata.name, fault.spec}};
  // The answer travels on the link to the sender.
  const bool answers_first = lane.row.code->interrupts_answer(fault.spec) ||
                             std::ranges::count(fault.spec.peers, request.sender) != 0;
  const auto arm = [&] {
    record.armed_at = system_clock().wall();
    record.begins = record.active.armed = true_now();
    if (answers_first) record.begins += answer_head_start;
    record.active.ends = record.begins + Duration(fault.spec.duration.ns());
  };
  record.created_by = request.user;
  arm();
  SHOAL_TRY(lane.row.code->prepare(record.active));
  if (request.dry_run) return fault;
  arm();  // the time for prepare() does not count

  lock.lock();
  SHOAL_TRY(check());
  SHOAL_TRY(files_.save(record));
  ledger_.emplace(record.active.name, record);
  lock.unlock();
  log_created(record, request.sender);
  advance_all(lane);
  lock.lock();
  const auto kept = ledger_.find(record.active.name);
  return fault_of(kept == ledger_.end() ? record : kept->second, true_now());
}

// The reply is sent when the threads of all affected families have handled the request.
Status FaultInjector::end(const cluster::FaultRequest& request) {
  const bool removes = request.verb == FaultVerb::remove;
  const auto uids = std::make_shared<std::vector<std::string>>();
  std::shared_ptr<void> answer;  // it is destroyed after the lock is released
  const Lock lock(mutex_);
  SHOAL_ASSIGN(const auto records, select(request));
  if (!records.empty() && !request.uid.empty() && records[0]->metadata.uid != request.uid)
    return {Code::conflict, "the fault " + request.name + " has another uid than the precondition"};
  if (setup_.allowed && running_ && request.name.empty() && request.label_selector.empty() &&
      request.field_selector.empty()) {
    ++stops_;
    last_stop_ = {"", system_clock().wall(), request.user};
    (void)files_.save_stop(last_stop_);  // without the file, the faults must end all the same
    log_info("faults_stopped", {{"user", request.user}, {"sender", request.sender}});
  }
  std::set<Lane*> lanes;
  for (LedgerEntry* record : records) {
    if (removes || !record->ended) uids->push_back(record->metadata.uid);
    if (record->ended) continue;
    record->must_end(end_deleted, request.user);
    save(*record);
    if (Lane* lane = lane_of(record->family()); lane && running_) lanes.insert(lane);
  }
  if (waiting_requests_ >= waiting_requests_max) lanes.clear();  // their timers end the faults
  ++waiting_requests_;
  answer.reset(this, [uids, removes, reply = request.reply](FaultInjector* self) {
    reply.answer(self->report_ended(*uids, removes));
  });
  for (Lane* lane : lanes) lane->loop->post([this, lane, answer] { advance_all(*lane); });
  return {};
}

Result<FaultInjector::Faults> FaultInjector::report_ended(const std::vector<std::string>& uids,
                                                          bool remove) {
  const Lock lock(mutex_);
  --waiting_requests_;
  Faults faults;
  for (const auto& [name, record] : ledger_) {
    if (std::ranges::count(uids, record.metadata.uid) == 0) continue;
    if (remove && !record.ended)
      return Status(Code::internal,
                    fmt::format("node {} has not undone the fault {} yet, and keeps trying. {}",
                                setup_.node, name, record.message));
    faults.push_back(fault_json(fault_of(record, true_now())));
    if (!remove) continue;
    files_.remove(record);
    ledger_.erase(std::string(name));
    break;  // such a request names one fault
  }
  return faults;
}

void FaultInjector::advance_all(Lane& lane) {
  const auto unfinished = [&](const std::function<void(const LedgerEntry&)>& visit) {
    const Lock lock(mutex_);
    if (lane_of(lane.row.family) != &lane) return;  // it is closed
    for (const auto& [name, record] : ledger_)
      if (!record.ended && record.family() == lane.row.family) visit(record);
  };
  std::vector<std::pair<MonoTime, std::string>> faults;
  unfinished([&](const LedgerEntry& record) {
    faults.emplace_back(record.end_reason.empty() ? record.active.ends : MonoTime(),
                        record.active.name);
  });
  std::ranges::sort(faults);  // those that must end come first
  for (const auto& [ends, name] : faults) advance(lane, name);

  MonoTime due = MonoTime::max();
  unfinished([&](const LedgerEntry& record) {
    due = std::min(due, true_now() + observe_every);
    if (record.failed_ends > 0) return;
    due = std::min(due, record.begun ? record.active.ends : record.begins);
  });
  lane.timer = due == MonoTime::max()
                   ? Wait()
                   : Wait(*lane.loop, -1, {}, due, [this, &lane](bool) { advance_all(lane); });
}

// Other threads only set the reason to end a fault, and remove ended ones. The record therefore
// stays in place while the lock is released.
void FaultInjector::advance(Lane& lane, const std::string& name) {
  Lock lock(mutex_);
  LedgerEntry& record = ledger_.at(name);
  for (Step last = Step::none; last != Step::end;) {
    const Step next = next_step(record, true_now());
    if (next == Step::none || (next == last && next == Step::observe)) return;
    start_step(record, last = next);
    ActiveFault active = record.active;
    const bool was_injected = record.begun;
    lock.unlock();
    const Status result = was_injected ? call_family(*lane.row.code, last, active) : Status();
    lock.lock();
    const bool is_same =
        active.evidence == record.active.evidence && active.memo == record.active.memo;
    if (last == Step::observe && result.ok() && is_same) return;
    record.active.evidence = std::move(active.evidence);
    record.active.memo = std::move(active.memo);
    finish_step(record, last, result);
  }
}

void FaultInjector::start_step(LedgerEntry& record, Step step) {
  Evidence& evidence = record.active.evidence;
  if (step == Step::end)
    record.must_end(evidence.completed ? end_completed : end_deadline, setup_.node);
  if (step != Step::begin) return;
  // The call may end the process, so this is saved before.
  record.begun = true;
  if (!record.active.spec.moment) evidence.triggered = true_now();
  save(record);
}

void FaultInjector::finish_step(LedgerEntry& record, Step step, const Status& result) {
  record.inherited = false;
  if (!result.ok() && record.end_reason != end_error) record.message = result.message();
  if (!result.ok() && step == Step::begin) record.active.evidence.triggered.reset();
  if (!result.ok() && step != Step::end) record.must_end(end_error, setup_.node);
  if (step == Step::end && (result.ok() || ++record.failed_ends >= failed_ends_max)) {
    record.ended = true_now();
    if (!result.ok()) {
      record.end_reason = end_error;
      record.message = result.message();
      log_error("fault_not_undone", {{"fault", record.active.name}, {"reason", record.message}});
    } else if (record.end_reason != end_error) {
      record.message.clear();
    }
    log_info("fault_ended", {{"fault", record.active.name},
                             {"reason", record.end_reason},
                             {"user", record.end_reason == end_deleted ? record.ended_by : ""},
                             {"effective", record.active.evidence.effective},
                             {"evidence", record.active.evidence.summary},
                             {"error", record.message}});
  }
  save(record);
}

FaultInjector::Lane* FaultInjector::lane_of(live::FaultFamily family) const {
  for (const auto& lane : lanes_)
    if (lane->row.family == family) return lane.get();
  return nullptr;
}

Result<std::vector<LedgerEntry*>> FaultInjector::select(const cluster::FaultRequest& request) {
  const schema::Kind& kind = *find_kind("shoal.dev", "v1alpha1", "faults");
  SHOAL_ASSIGN(const auto filter,
               api::Filter::make(kind, {request.label_selector, request.field_selector}));
  if (request.verb == FaultVerb::remove && request.name.empty())
    return Status(Code::bad_request, "the request names no fault");
  forget_expired();
  std::vector<LedgerEntry*> records;
  for (auto& [name, record] : ledger_) {
    if (!request.name.empty() && name != request.name) continue;
    if (filter.everything() || filter.matches(kind, schema::Box::of(fault_of(record, true_now()))))
      records.push_back(&record);
  }
  return records;
}

// The file already exists, and its older content is enough to undo the fault.
void FaultInjector::save(const LedgerEntry& record) {
  (void)files_.save(record);
}

void FaultInjector::forget_expired() {
  for (const std::string& name : expired_faults(ledger_, true_now()))
    files_.remove(ledger_.extract(name).mapped());
}

}  // namespace shoal::chaos
