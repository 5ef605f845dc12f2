// Judges the calls and the watches with the checkers of the simulator.

#include <fmt/format.h>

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

// Returns the call in the form that the checker takes.
ApiCall checkable_call(const Run& run, const CallIndex::Entry& entry) {
  Call call = run.calls[entry.index];
  call.request.namespace_ = run.history.namespace_;
  return {.id = call.id,
          .request = std::move(call.request),
          .answer = std::move(call.answer),
          .node = std::move(call.node),
          .asked = entry.asked,
          .answered = entry.answered};
}

// Checks the calls in the order in which they were sent, one window after another.
//
// In this class, `earliest` is the newest revision that was known to be committed when a call was
// sent. A linearizable call must not see an older state.
class CallCursor {
 public:
  CallCursor(const Run& run, const CallIndex& index, ApiVerdicts& verdicts, Violations& violations)
      : run_(run),
        index_(index),
        verdicts_(verdicts),
        violations_(violations),
        checker_(run.history.spans.empty() ? Revision{} : run.history.spans.front().from) {}

  // Checks calls until it reaches one that belongs to the next window.
  void check_in(const HistoryWindow& window) {
    for (; next_ < index_.entries().size(); ++next_) {
      const CallIndex::Entry& entry = index_.entries()[next_];
      const Revision earliest = checker_.earliest_at(entry.asked);
      if (window.next && earliest >= *window.next) return;
      check(entry, earliest, window);
    }
  }

  void leave_the_rest_unchecked() {
    for (; next_ < index_.entries().size(); ++next_) count_unchecked(index_.entries()[next_]);
  }

  // The history keeps a write that the cluster has lost afterwards. One node that returns an old
  // state may merely be stale; if most of them still do so at the end, the newer state is gone.
  void report_rollback() {
    const bool most_are_stale = 2 * stale_lists_.size() > count_voters(run_);
    if (run_.end == RunEnd::running || !most_are_stale) return;

    Finding finding{
        .summary = "at the end, most nodes return a state without writes that were acknowledged"};
    for (const auto& [node, line] : stale_lists_) finding.witness.push_back(line);
    finding.at = finding.witness.front().at;
    add_finding(verdicts_.writes_kept, std::move(finding));
  }

  Moment last_answer() const { return last_answer_; }
  Moment last_list() const { return last_list_; }

 private:
  void check(const CallIndex::Entry& entry, Revision earliest, const HistoryWindow& window) {
    ApiCall call = checkable_call(run_, entry);
    const bool made_change = !window.history.made_by(call.id).empty();
    // An error such as 401 or 429 says nothing about the state, only that nothing was written.
    if (entry.failed && !made_change) return;
    note_answer(call, earliest);

    // A call that has made a change is compared only with that change.
    const auto newest = made_change ? window.through : newest_visible(call, earliest, window);
    const bool window_has_oldest = made_change || oldest_visible(call, earliest) >= window.from;
    if (!newest || !window_has_oldest || call.request.verb == ApiVerb::remove_collection) {
      count_unchecked(entry);
      checker_.skip(std::move(call));
      return;
    }

    call.newest = *newest;
    call.horizon = {UINT64_MAX};  // a client cannot know what was compacted
    if (entry.wrote) ++verdicts_.writes_kept.checks;
    const bool explained = checker_.check(std::move(call), window.history, violations_);
    if (!explained && entry.wrote && !made_change) report_lost_write(entry, window);
  }

  void note_answer(const ApiCall& call, Revision earliest) {
    last_answer_ = call.asked;

    const bool linearizable = !call.request.at_least && !call.request.exactly;
    if (call.request.verb != ApiVerb::list || call.answer.status != 200 || !linearizable) return;
    last_list_ = call.asked;
    if (call.answer.revision < earliest)
      stale_lists_[call.node] = witness_of(call);
    else
      stale_lists_.clear();
  }

  void count_unchecked(const CallIndex::Entry& entry) {
    if (!entry.failed) ++verdicts_.linearizable.unchecked;
    if (entry.wrote) ++verdicts_.writes_kept.unchecked;
  }

  // Returns the newest revision that the call may have seen, if the window reaches that far.
  std::optional<Revision> newest_visible(const ApiCall& call, Revision earliest,
                                         const HistoryWindow& window) const {
    auto newest = index_.newest_at(call.answered);
    // A write that was committed too early makes this bound too low. The checker reports that
    // write, so this call must not be blamed as well.
    if (newest) newest = std::max({*newest, earliest, proved_by(call.answer)});

    if (newest && *newest <= window.through) return newest;
    if (is_complete(run_, window, call.answered)) return window.through;
    return std::nullopt;
  }

  // Returns the oldest revision that the call may have seen.
  static Revision oldest_visible(const ApiCall& call, Revision earliest) {
    if (call.request.exactly) return *call.request.exactly;
    if (!call.request.at_least) return earliest;
    return std::max(*call.request.at_least, proved_by(call.answer));
  }

  void report_lost_write(const CallIndex::Entry& entry, const HistoryWindow& window) {
    const ApiCall call = checkable_call(run_, entry);
    // An update that repeats an earlier version should change nothing.
    const auto writer = call.request.data.find(writer_field);
    if (writer != call.request.data.end() && writer->second != std::to_string(call.id)) return;

    const std::string summary = fmt::format(
        "{} was acknowledged by {}, but it is not in the history", print(call.request), call.node);
    const std::string absence =
        fmt::format("no change from revision {} to {} was made by call {}",
                    checker_.earliest_at(call.asked).value, window.through.value, call.id);
    add_finding(verdicts_.writes_kept,
                {call.asked, summary, {witness_of(call), {.text = absence}}});
  }

  const Run& run_;
  const CallIndex& index_;
  ApiVerdicts& verdicts_;
  Violations& violations_;
  ApiAnswerChecker checker_;
  size_t next_ = 0;  // the first entry of index_ that has not been handled

  // By node: its last linearizable list, if that was stale. A list that is up to date, from any
  // node, proves that the state still exists, and clears this map.
  std::map<std::string, WitnessLine> stale_lists_;
  Moment last_answer_;  // when the last call was sent that was answered or took effect
  Moment last_list_;    // when the last successful linearizable list was sent
};

// Checks the steps of one watch, one window after another.
class WatchCursor {
 public:
  WatchCursor(const Run& run, const WatchRecord& record)
      : run_(run),
        record_(record),
        watch_(
            record.name,
            {.verb = ApiVerb::list, .namespace_ = run.history.namespace_, .color = record.color}) {}

  // Checks steps until it reaches an event that belongs to the next window.
  void check_in(const HistoryWindow& window, Verdict& verdict) {
    for (; next_ < record_.steps.size(); ++next_) {
      const WatchStep step = record_.steps[next_];
      const Revision revision = step.event.object.revision;
      if (step.kind == WatchStepKind::listed) watch_.resumes_after_list(revision);
      if (step.kind == WatchStepKind::with_state) watch_.begins_with_state(revision);
      if (step.kind != WatchStepKind::event) continue;

      // The watch collects initial events, and checks them together at their closing bookmark.
      if (watch_.awaits_state() && step.event.type == "ADDED") {
        watch_.skip(step.event, unreported_);
        continue;
      }
      if (window.next && revision > std::max(*window.next, window.through)) return;
      check_event(step, window, verdict);
    }
  }

  Moment last_checked() const { return last_checked_; }

 private:
  void check_event(const WatchStep& step, const HistoryWindow& window, Verdict& verdict) {
    const Revision revision = step.event.object.revision;
    const Revision oldest = watch_.awaits_state() ? revision : watch_.position();
    const bool window_has_newest = revision <= window.through || is_complete(run_, window, step.at);
    if (oldest >= window.from && window_has_newest) {
      ++verdict.checks;
      last_checked_ = step.at;
      watch_.saw(step.event, window.history, unreported_);
    } else {
      ++verdict.unchecked;
      watch_.skip(step.event, unreported_);
    }
    if (unreported_.empty()) return;

    // The checker knows neither when the event arrived nor from which node.
    Violation first = unreported_.all().front();
    first.witness.back().at = step.at;
    first.witness.back().text += " from " + step.node;
    add_finding(verdict, {step.at, first.what, first.witness});
    unreported_ = {};
  }

  const Run& run_;
  const WatchRecord& record_;
  ApiWatch watch_;
  size_t next_ = 0;        // the first step of record_ that has not been handled
  Violations unreported_;  // what watch_ has found at the current event; only the first is reported
  Moment last_checked_;    // when the last event arrived that could be checked
};

// Sets the outcomes, from the counts alone.
void conclude_api_verdicts(const Run& run, ApiVerdicts& verdicts) {
  const auto why = [&](const char* reason) {
    return run.history.spans.empty() ? "no history was recorded" : reason;
  };

  Verdict& writes = verdicts.writes_kept;
  writes = concluded(writes, count_of(writes.checks, "acknowledged write"),
                     why("no write was acknowledged"));

  Verdict& answers = verdicts.linearizable;
  answers = concluded(answers, count_of(answers.checks, "answer"), why("no call was answered"));

  Verdict& events = verdicts.watches;
  const std::string watches = count_of(run.watches.size(), "watch", "watches");
  events = concluded(events, count_of(events.checks, "event") + " of " + watches,
                     why("no watch received an event"));
}

}  // namespace

ApiVerdicts judge_api(const Run& run, const CallIndex& calls, WindowSize size, RunBoth run_both) {
  ApiVerdicts verdicts{{property::writes_kept, "No acknowledged write is lost"},
                       {property::linearizable, "Answers are linearizable"},
                       {property::watches, "Watches keep their guarantees"}};
  Violations call_violations, history_violations;
  HistoryWindows windows(run, calls, history_violations, size);
  CallCursor call_cursor(run, calls, verdicts, call_violations);
  std::vector<WatchCursor> watch_cursors;
  for (const WatchRecord& record : run.watches) watch_cursors.emplace_back(run, record);

  // The two tasks may run at once: they only read the window, and write different verdicts.
  const Task check_calls = [&] { call_cursor.check_in(windows.window()); };
  const Task check_watches = [&] {
    for (WatchCursor& cursor : watch_cursors) cursor.check_in(windows.window(), verdicts.watches);
  };
  while (windows.advance()) run_both(check_calls, check_watches);
  call_cursor.leave_the_rest_unchecked();
  call_cursor.report_rollback();

  add_results(verdicts.linearizable, call_violations, "api_");
  add_results(verdicts.linearizable, history_violations, "api_answers");
  add_results(verdicts.linearizable, history_violations, "api_writes");
  add_results(verdicts.watches, history_violations, "api_watch");
  conclude_api_verdicts(run, verdicts);

  verdicts.writes_kept =
      if_seen_after_faults(verdicts.writes_kept, run, call_cursor.last_list(), "no node was read");
  verdicts.linearizable = if_seen_after_faults(verdicts.linearizable, run,
                                               call_cursor.last_answer(), "no call was answered");
  for (const WatchCursor& cursor : watch_cursors)
    verdicts.watches = if_seen_after_faults(verdicts.watches, run, cursor.last_checked(),
                                            "a watch received no event", sparse_evidence_slack);
  return verdicts;
}

}  // namespace shoal::chaos
