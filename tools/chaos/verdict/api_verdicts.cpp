// Judges the calls and the watches with the checkers of the simulator.

#include <algorithm>
#include <map>

#include "actors/chaos/checkers/api_answers.hpp"
#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

// Returns whether the history is known to include every revision that existed at this time.
bool is_complete(const Run& run, const HistoryWindow& window, Duration time) {
  return !window.next && run.history.complete_at && time < *run.history.complete_at;
}

// Checks the calls in the order in which they were sent, one window after another.
class CallCursor {
 public:
  CallCursor(const Run& run, const CallIndex& index, ApiVerdicts& verdicts, Violations& violations)
      : run_(run),
        index_(index),
        verdicts_(verdicts),
        violations_(violations),
        checker_(run.history.spans.empty() ? Revision{} : run.history.spans.front().from) {}

  void check_in(const HistoryWindow& window) {
    for (; next_ < index_.entries().size(); ++next_) {
      const auto& entry = index_.entries()[next_];
      const Revision earliest = checker_.earliest_at(entry.asked);
      if (window.next && earliest >= *window.next) return;
      Call call = run_.calls[entry.place];
      call.request.namespace_ = run_.history.namespace_;
      check(entry,
            {call.id, std::move(call.request), std::move(call.answer), std::move(call.node),
             entry.asked, entry.answered},
            earliest, window);
    }
  }

  void leave_the_rest_unchecked() {
    for (; next_ < index_.entries().size(); ++next_) count_unchecked(index_.entries()[next_]);
  }

  // The history keeps a write that the cluster has lost afterwards. One node that returns an old
  // state may merely be stale; if most of them still do so at the end, the newer state is gone.
  void report_rollback() {
    const size_t voters = std::ranges::count(run_.nodes, true, &RunNode::voter);
    if (run_.end == RunEnd::running || 2 * wrong_lists_.size() <= voters) return;
    Finding finding{std::nullopt,
                    "at the end, most nodes return a state without writes that were acknowledged"};
    for (const auto& [node, line] : wrong_lists_) finding.witness.push_back(line);
    finding.at = finding.witness.front().at;
    add_finding(verdicts_.writes_kept, std::move(finding));
  }

  Moment last_answer() const { return last_answer_; }
  Moment last_list() const { return last_list_; }

 private:
  void count_unchecked(const CallIndex::Entry& entry) {
    verdicts_.linearizable.unchecked += !entry.failed;
    verdicts_.writes_kept.unchecked += entry.wrote;
  }

  // Returns the newest revision that the call may have seen, if the window reaches that far.
  std::optional<Revision> newest_for(const ApiCall& call, Revision earliest,
                                     const HistoryWindow& window) const {
    auto newest = index_.newest_at(call.answered);
    // If these contradict the bound, the write that caused it is reported as too early.
    if (newest) newest = std::max({*newest, earliest, proved_by(call.answer)});
    if (newest && *newest <= window.through) return newest;
    if (is_complete(run_, window, call.answered)) return window.through;
    return std::nullopt;
  }

  static Revision oldest_for(const ApiCall& call, Revision earliest) {
    if (call.request.exactly) return *call.request.exactly;
    if (!call.request.at_least) return earliest;
    return std::max(*call.request.at_least, proved_by(call.answer));
  }

  void check(const CallIndex::Entry& entry, ApiCall call, Revision earliest,
             const HistoryWindow& window) {
    const bool changed = !window.history.made_by(call.id).empty();
    // An error such as 401 or 429 says nothing about the state, only that nothing was written.
    if (entry.failed && !changed) return;
    const bool lists = call.request.verb == ApiVerb::list && call.answer.status == 200 &&
                       !call.request.at_least && !call.request.exactly;
    last_answer_ = call.asked;
    if (lists) last_list_ = call.asked;
    if (lists && call.answer.revision < earliest)
      wrong_lists_[call.node] = witness_of(call);
    else if (lists)
      wrong_lists_.clear();
    // A call that has made a change is compared only with that change.
    const auto newest = changed ? window.through : newest_for(call, earliest, window);
    if (!newest || (!changed && oldest_for(call, earliest) < window.from) ||
        call.request.verb == ApiVerb::remove_collection) {
      count_unchecked(entry);
      return checker_.skip(std::move(call));
    }
    call.newest = *newest;
    call.horizon = {UINT64_MAX};  // a client cannot know what was compacted
    verdicts_.writes_kept.checks += entry.wrote;
    if (checker_.check(std::move(call), window.history, violations_)) return;
    if (entry.wrote && !changed) report_lost(run_.calls[entry.place], window);
  }

  void report_lost(Call call, const HistoryWindow& window) {
    // An update that repeats an earlier version should change nothing.
    const auto writer = call.request.data.find(writer_field);
    if (writer != call.request.data.end() && writer->second != std::to_string(call.id)) return;
    call.request.namespace_ = run_.history.namespace_;
    const ApiCall lost{call.id, call.request, call.answer, call.node, call.asked, call.answered};
    add_finding(verdicts_.writes_kept,
                {call.asked,
                 print(call.request) + " was acknowledged by " + call.node +
                     ", but it is not in the history",
                 {witness_of(lost),
                  {std::nullopt, "no change from revision " +
                                     std::to_string(checker_.earliest_at(call.asked).value) +
                                     " to " + std::to_string(window.through.value) +
                                     " was made by call " + std::to_string(call.id)}}});
  }

  const Run& run_;
  const CallIndex& index_;
  ApiVerdicts& verdicts_;
  Violations& violations_;
  ApiAnswerChecker checker_;
  std::map<std::string, WitnessLine> wrong_lists_;  // by node, since the last current list
  Moment last_answer_, last_list_;                  // when these calls were sent
  size_t next_ = 0;
};

// Checks the steps of one watch, one window after another.
class WatchCursor {
 public:
  WatchCursor(const Run& run, const WatchRecord& record)
      : run_(run),
        record_(record),
        watch_(record.name, {ApiVerb::list, run.history.namespace_, "", record.color}) {}

  void check_in(const HistoryWindow& window, Verdict& verdict) {
    Violations violations;
    for (; next_ < record_.steps.size(); ++next_) {
      const WatchStep step = record_.steps[next_];
      const Revision revision = step.event.object.revision;
      if (step.kind == WatchStepKind::listed) watch_.resumes_after_list(revision);
      if (step.kind == WatchStepKind::with_state) watch_.begins_with_state(revision);
      if (step.kind != WatchStepKind::event) continue;
      if (watch_.awaits_state() && step.event.type == "ADDED") {
        watch_.skip(step.event, violations);
        continue;
      }
      if (window.next && revision > std::max(*window.next, window.through)) return;
      const Revision oldest = watch_.awaits_state() ? revision : watch_.position();
      if (oldest >= window.from &&
          (revision <= window.through || is_complete(run_, window, step.at))) {
        ++verdict.checks;
        last_checked_ = step.at;
        watch_.saw(step.event, window.history, violations);
      } else {
        ++verdict.unchecked;
        watch_.skip(step.event, violations);
      }
      if (!violations.empty()) report(std::exchange(violations, {}).all().front(), step, verdict);
    }
  }

  Moment last_checked() const { return last_checked_; }

 private:
  static void report(Violation violation, const WatchStep& step, Verdict& verdict) {
    violation.witness.back().at = step.at;
    violation.witness.back().text += " from " + step.node;
    add_finding(verdict, {step.at, violation.what, violation.witness});
  }

  const Run& run_;
  const WatchRecord& record_;
  ApiWatch watch_;
  Moment last_checked_;  // when that event arrived
  size_t next_ = 0;
};

}  // namespace

ApiVerdicts judge_api(const Run& run, const CallIndex& calls, WindowSize size, RunBoth run_both) {
  ApiVerdicts verdicts{{property::writes_kept, "No acknowledged write is lost"},
                       {property::linearizable, "Answers are linearizable"},
                       {property::watches, "Watches keep their guarantees"}};
  Violations of_calls, of_history;
  HistoryWindows windows(run, calls, of_history, size);
  CallCursor call_cursor(run, calls, verdicts, of_calls);
  std::vector<WatchCursor> watches;
  for (const WatchRecord& record : run.watches) watches.emplace_back(run, record);
  // The two checks only read the window, and each has verdicts of its own.
  const Task check_calls = [&] { call_cursor.check_in(windows.window()); };
  const Task check_watches = [&] {
    for (WatchCursor& watch : watches) watch.check_in(windows.window(), verdicts.watches);
  };
  while (windows.advance()) run_both(check_calls, check_watches);
  call_cursor.leave_the_rest_unchecked();
  call_cursor.report_rollback();

  auto& [writes, answers, events] = verdicts;
  add_results(answers, of_calls, "api_");
  add_results(answers, of_history, "api_answers");
  add_results(answers, of_history, "api_writes");
  add_results(events, of_history, "api_watch");
  const bool no_history = run.history.spans.empty();
  const auto why = [&](const char* text) { return no_history ? "no history was recorded" : text; };
  writes = concluded(writes, count_of(writes.checks, "acknowledged write"),
                     why("no write was acknowledged"));
  answers = concluded(answers, count_of(answers.checks, "answer"), why("no call was answered"));
  events = concluded(
      events,
      count_of(events.checks, "event") + " of " + count_of(run.watches.size(), "watch", "watches"),
      why("no watch received an event"));
  for (const WatchCursor& watch : watches)
    events = if_seen_after_faults(events, run, watch.last_checked(), "a watch received no event",
                                  sparse_evidence_slack);
  return {if_seen_after_faults(writes, run, call_cursor.last_list(), "no node was read"),
          if_seen_after_faults(answers, run, call_cursor.last_answer(), "no call was answered"),
          events};
}

}  // namespace shoal::chaos
