// Judges the history of the user's database. The values of a key are written in ascending order, so
// they take the place of revisions, and no search is needed.

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

// A command may fail or hang for this long after the end of a fault.
constexpr Duration hang_excused_after_fault = 10s;
constexpr int unexplained_failures_max = 3;  // in a row

// The calls of one key, sorted by the time of their answers.
using KeyCalls = std::vector<const DatabaseCall*>;

// A client's reads and its writes may fail independently.
struct CommandSender {
  uint64_t client = 0;
  DatabaseVerb verb = DatabaseVerb::write;
  auto operator<=>(const CommandSender&) const = default;
};

std::string database_call_text(const Run& run, const DatabaseCall& call) {
  const std::string key = run.database.key_prefix + std::to_string(call.key);
  const std::string value = call.value ? std::to_string(call.value) : "nothing";
  const bool writes = call.verb == DatabaseVerb::write;
  std::string result = writes ? "acknowledged" : value;
  if (call.end != CommandEnd::ok) result = "failed";
  return fmt::format("client {}: {} -> {} after {}{}", call.client,
                     writes ? "write " + key + "=" + value : "read " + key, result,
                     short_duration(call.answered - call.asked),
                     call.output.empty() ? "" : ": " + call.output);
}

Finding contradiction(const Run& run, std::string_view what, const DatabaseCall& first,
                      const DatabaseCall& second) {
  return {second.asked,
          fmt::format("{} of {}{}", what, run.database.key_prefix, first.key),
          {{first.asked, database_call_text(run, first)},
           {second.asked, database_call_text(run, second)}}};
}

void check_reads_of_key(const Run& run, const KeyCalls& calls, Verdict& verdict) {
  KeyCalls proofs;  // each is the first answer that shows a newer value
  std::map<uint64_t, const DatabaseCall*> writes;  // by value
  for (const DatabaseCall* call : calls)
    if (call->verb == DatabaseVerb::write) writes[call->value] = call;

  const auto was_written = [&](const DatabaseCall& read) {
    const auto write = writes.find(read.value);
    if (write != writes.end()) return write->second->asked <= read.answered;
    // While the run lasts, the write may not be recorded yet.
    return read.value == 0 || run.end == RunEnd::running;
  };

  for (const DatabaseCall* call : calls) {
    if (call->end != CommandEnd::ok) continue;
    const uint64_t newest_value = proofs.empty() ? 0 : proofs.back()->value;
    if (call->value > newest_value) proofs.push_back(call);
    if (call->verb == DatabaseVerb::write) continue;

    ++verdict.checks;
    const auto newer = std::ranges::upper_bound(proofs, call->value, {}, &DatabaseCall::value);
    const bool stale = newer != proofs.end() && (*newer)->answered < call->asked;
    if (stale)
      add_finding(verdict, contradiction(run, "a stale read", **newer, *call));
    else if (!was_written(*call))
      add_finding(verdict, {call->asked,
                            "a read returned a value that had not been written",
                            {{call->asked, database_call_text(run, *call)}}});
  }
}

void check_writes_of_key(const Run& run, const KeyCalls& calls, Verdict& verdict) {
  const auto final_read = std::ranges::find_if(calls, [](const DatabaseCall* call) {
    return call->verb == DatabaseVerb::final_read && call->end == CommandEnd::ok;
  });
  const bool was_read_back = final_read != calls.end();

  for (const DatabaseCall* call : calls) {
    if (call->verb != DatabaseVerb::write || call->end != CommandEnd::ok) continue;
    count_record(verdict, was_read_back);
    if (!was_read_back || (*final_read)->value >= call->value) continue;

    Finding lost = contradiction(run, "a lost write", *call, **final_read);
    lost.at = call->answered;
    add_finding(verdict, std::move(lost));
  }
}

// Returns why the history cannot show that a property holds, or an empty string.
std::string doubt_about_commands(const Run& run) {
  // The failures in a row of each sender that has succeeded since a fault last made it fail.
  std::map<CommandSender, int> failures;
  for (const DatabaseCall& call : run.database.calls) {
    const auto explains = [&](const FaultRecord& fault) {
      return fault.requested <= call.answered &&
             (!fault.ended || call.asked <= *fault.ended + hang_excused_after_fault);
    };
    if (call.end == CommandEnd::broken)
      return "a command does not work: " + database_call_text(run, call);
    if (call.end == CommandEnd::unanswered && std::ranges::none_of(run.faults, explains))
      return "no fault explains why a command gave no answer: " + database_call_text(run, call);

    const CommandSender sender{call.client, call.verb};
    if (call.end == CommandEnd::ok) {
      failures[sender] = 0;
    } else if (std::ranges::any_of(run.faults, explains)) {
      failures.erase(sender);
    } else if (failures.contains(sender)) {
      ++failures[sender];
      if (failures[sender] == unexplained_failures_max)
        return "no fault explains why a command keeps failing: " + database_call_text(run, call);
    }
  }
  return run.database.problem;
}

// Returns why the run may have missed a lost write, or an empty string.
std::string doubt_about_durability(const Run& run, const Verdict& kept) {
  for (const FaultRecord& fault : run.faults) {
    if (fault.type != "PowerOff" || !fault.began) continue;
    if (!fault.counters.contains("discardedBytes"))
      return fault.node + " has no disk of its own, so its unsynced writes survived PowerOff";
    for (const auto& [node, user] : run.host_paths)
      if (node.empty() || node == fault.node)
        return user +
               " uses a folder of the host, where PowerOff keeps unsynced writes; use the class "
               "local-path";
  }
  if (kept.unchecked == 0 || run.end == RunEnd::running) return "";
  return count_of(kept.unchecked, "write") + " could not be read back at the end";
}

}  // namespace

std::vector<Verdict> judge_database(const Run& run) {
  if (run.database.key_prefix.empty()) return {};
  Verdict kept{property::database_writes_kept, "The database loses no acknowledged write"};
  Verdict fresh{property::database_linearizable, "The database is linearizable"};

  std::map<uint64_t, KeyCalls> keys;
  uint64_t failed = 0;
  Moment last_read;
  for (const DatabaseCall& call : run.database.calls) {
    keys[call.key].push_back(&call);
    if (call.end != CommandEnd::ok) ++failed;
    if (call.end == CommandEnd::ok && call.verb != DatabaseVerb::write)
      last_read = std::max<Moment>(last_read, call.asked);
  }
  for (auto& [key, calls] : keys) {
    std::ranges::sort(calls, {}, &DatabaseCall::answered);
    check_writes_of_key(run, calls, kept);
    check_reads_of_key(run, calls, fresh);
  }

  kept = concluded(kept, count_of(kept.checks, "write"), "writes are read back at the end");
  kept = with_doubt(kept, doubt_about_durability(run, kept));
  const std::string reads =
      count_of(fresh.checks, "read") + "; " + count_of(failed, "command") + " failed";
  fresh = concluded(fresh, reads, "no read succeeded");

  std::vector<Verdict> verdicts{kept, fresh};
  for (Verdict& verdict : verdicts) {
    verdict.of_application = true;
    verdict = with_doubt(verdict, doubt_about_commands(run));
    verdict = if_seen_after_faults(verdict, run, last_read, "no read succeeded");
  }
  return verdicts;
}

}  // namespace shoal::chaos
