// Derives plans from a run without faults. Most known bugs of operators involve a deletion or a
// change of an existing object, so plans around those come first. Within a rank, the faults take
// turns, so that a short search tries each of them.

#include <algorithm>

#include "tools/sdk/operators/analysis/plan.hpp"

namespace shoal::operators {
namespace {

enum Rank : uint8_t { first, early, middle, late, last };

constexpr size_t repeated_writes_max = 8;  // of one verb and kind in one step
constexpr size_t stale_moments_max = 4;    // of one kind in one step

void append_in_turns(const std::vector<Plan>& plans, std::vector<Plan>& all) {
  std::map<Fault, size_t> turns;
  std::multimap<size_t, Plan> by_turn;
  for (const auto& plan : plans) by_turn.emplace(turns[plan.fault]++, plan);
  for (const auto& entry : by_turn) all.push_back(entry.second);
}

class Deriver {
 public:
  explicit Deriver(const Trace& trace) : trace_(trace) {
    for (size_t stage = 1; stage < trace.stages.size(); ++stage)
      for (const auto& key : trace.stages[stage].objects) scripted_kinds_.insert(key.kind);
  }

  std::vector<Plan> plans() {
    for (size_t stage = 0; stage < trace_.stages.size(); ++stage) {
      if (!trace_.stages[stage].settles) continue;
      around_writes(stage);
      if (stage == 0) continue;
      add(early, {.fault = Fault::down, .step = step_of(stage)});
      for (const auto& kind : trace_.watched) on_watch(stage, kind);
      for (const auto& kind : trace_.accepts_old) on_list(stage, kind);
      if (trace_.accepts_old.size() > 1)
        add(late, {.fault = Fault::stale, .step = step_of(stage), .from = step_of(stage)});
    }
    std::vector<Plan> all;
    for (const auto& plans : ranked_) append_in_turns(plans, all);
    return all;
  }

 private:
  size_t step_of(size_t stage) const { return trace_.stages[stage].step; }
  void add(Rank rank, const Plan& plan) { ranked_[rank].push_back(plan); }

  bool has_generated_name(const Key& key) const {
    return std::ranges::any_of(trace_.changes, [&](const Change& change) {
      return change.key == key && change.generated_name;
    });
  }

  void around_writes(size_t stage) {
    std::map<std::pair<std::string, std::string>, size_t> counts;
    for (const auto& write : trace_.writes) {
      if (write.step != step_of(stage)) continue;
      const size_t nth = ++counts[{write.verb, write.target()}];
      if (nth > repeated_writes_max) continue;
      const auto at = [&](Fault fault) {
        return Plan{fault, write.step, write.verb, write.target(), nth};
      };
      const bool deletes = write.verb == "delete", status = write.subresource == "status";
      const bool generated = write.creates && has_generated_name(write.key);
      add(deletes || generated   ? first
          : stage > 1 && !status ? early
          : status               ? late
                                 : middle,
          at(Fault::kill_after));
      add(generated ? first : deletes || write.creates ? middle : late, at(Fault::lose_answer));
      // Within the cluster, this equals a kill after the previous write.
      add(last, at(Fault::kill_before));
    }
  }

  void on_watch(size_t stage, const std::string& kind) {
    const size_t step = step_of(stage);
    const auto changes = trace_.changes_in(stage, kind);
    if (changes.empty()) return;
    Rank delay = last;
    bool writes = false;
    for (const auto& write : trace_.writes) {
      writes |= write.step == step;
      if (write.step != step || write.key.kind != kind) continue;
      delay = std::min(delay, write.creates && has_generated_name(write.key) ? first : middle);
    }
    if (writes) add(delay, {.fault = Fault::delay, .step = step, .kind = kind});
    std::set<std::string> uids;
    for (const Change* change : changes) uids.insert(change->uid);
    const Stage& now = trace_.stages[stage];
    const Stage& before = trace_.stages[stage - 1];
    const auto of_kind = [&](const Key& key) { return key.kind == kind; };
    // The operator is idle until it sees the step, so that would be only one change.
    if (uids.size() < changes.size() && (now.deletes || std::ranges::none_of(now.objects, of_kind)))
      add(std::ranges::any_of(changes, &Change::terminating) ? early : late,
          {.fault = Fault::merge, .step = step, .kind = kind, .from = step});
    // After a deletion that the operator has not seen, the next step would meet another object.
    const auto repeated = [&](const Key& key) {
      return of_kind(key) && before.objects.contains(key);
    };
    if (stage > 1 && !before.deletes && !now.deletes && std::ranges::any_of(now.objects, repeated))
      add(first, {.fault = Fault::merge, .step = step, .kind = kind, .from = before.step});
  }

  // Returns 0, and the numbers of those changes that ask for something new and are not the last.
  std::vector<size_t> stale_moments(const std::vector<const Change*>& changes) const {
    std::vector<size_t> moments = {0};
    for (size_t n = 1; n < changes.size() && moments.size() < stale_moments_max; ++n) {
      const Change* previous = nullptr;
      for (const Change* one = trace_.changes.data(); one != changes[n - 1]; ++one)
        if (one->uid == changes[n - 1]->uid) previous = one;
      if (!previous || previous->generation != changes[n - 1]->generation ||
          previous->terminating != changes[n - 1]->terminating)
        moments.push_back(n);
    }
    return moments;
  }

  void on_list(size_t stage, const std::string& kind) {
    const auto changes = trace_.changes_in(stage, kind);
    if (changes.empty()) return;
    const size_t from = step_of(stage), end = trace_.stages.size() - 1;
    if (!scripted_kinds_.contains(kind))
      return add(late, {.fault = Fault::stale, .step = from, .kind = kind, .from = from});
    for (const size_t nth : stale_moments(changes))
      for (const size_t restart : std::set<size_t>{stage, std::min(stage + 1, end), end}) {
        if (!trace_.stages[restart].settles) continue;
        const bool deletes = std::ranges::any_of(trace_.writes, [&](const Write& write) {
          return write.verb == "delete" && write.step >= from && write.step <= step_of(restart);
        });
        // The operator sees the desired state of the previous step, but not that of an earlier one.
        const bool one_behind = restart == stage + (nth > 0);
        add(deletes && one_behind && stage > 1 ? first
            : one_behind                       ? middle
                                               : late,
            {.fault = Fault::stale,
             .step = step_of(restart),
             .kind = kind,
             .nth = nth,
             .from = from});
      }
  }

  const Trace& trace_;
  std::set<std::string> scripted_kinds_;
  std::vector<Plan> ranked_[last + 1];
};

}  // namespace

std::vector<Plan> derive_plans(const Trace& reference) {
  return Deriver(reference).plans();
}

}  // namespace shoal::operators
