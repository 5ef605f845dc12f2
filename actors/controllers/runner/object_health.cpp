#include "actors/controllers/runner/object_health.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/external/controller_conditions.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t excerpt_bytes_max = 512;
// Most suspects of a single crash did not cause it, so they are delayed only briefly.
constexpr Duration first_crash_rest = 100ms;

Duration doubled_rest(uint32_t times, Duration max) {
  return times == 0 ? Duration() : exponential_backoff(1s, max, times);
}

}  // namespace

std::string excerpt(std::string_view text) {
  const bool cut = text.size() > excerpt_bytes_max;
  std::string out = json::repair_utf8(text.substr(0, excerpt_bytes_max));
  if (cut || out.size() > excerpt_bytes_max) {
    size_t end = excerpt_bytes_max - 3;
    while ((uint8_t(out[end]) & 0xc0) == 0x80) --end;
    out.replace(end, out.npos, "...");
  }
  std::ranges::replace_if(out, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  return out;
}

void ObjectHealth::update_troubled(const Key& key, const State& state) {
  if (state.troubled())
    troubled_[key] = &state;
  else
    troubled_.erase(key);
}

Duration ObjectHealth::note(const Key& key, Reconciled reconciled) {
  const bool failed = !reconciled.reason.empty();
  State& state = states_[key];
  state.failures = failed ? state.failures + 1 : 0;
  if (reconciled.transient && state.failures < 2) reconciled.reason = reconciled.message = {};
  state.reason = std::move(reconciled.reason);
  state.message = excerpt(reconciled.message);
  state.fights = std::move(reconciled.fights);
  state.edits_spec |= reconciled.edits_spec;
  state.unanswered = reconciled.answered ? 0 : state.unanswered + 1;
  if (reconciled.answered) state.crashes = 0;
  if (reconciled.loop) state.loop = reconciled.loop->message;
  update_troubled(key, state);
  const Duration rest = doubled_rest(state.unanswered, suspect_rest_max);
  if (!state.troubled() && !failed) forget(key);
  return std::max(rest, reconciled.loop.value_or(Loop()).rest);
}

Duration ObjectHealth::suspect(const FailingObject& object) {
  const Key key{object.namespace_, object.name};
  State& state = states_[key];
  state.reason = object.reason;
  state.message = object.message;
  state.crashes = object.crashes;
  update_troubled(key, state);
  return object.crashes < 2 ? first_crash_rest : doubled_rest(object.crashes - 1, suspect_rest_max);
}

// A controller that changes the spec could otherwise end its own rests, or fight over the spec.
bool ObjectHealth::note_new_spec(const Key& key) {
  const auto found = states_.find(key);
  return found != states_.end() && !found->second.edits_spec && found->second.troubled();
}

void ObjectHealth::forget(const Key& key) {
  troubled_.erase(key);
  states_.erase(key);
}

FailingObject ObjectHealth::trouble_of(const Key& key) const {
  const auto found = troubled_.find(key);
  if (found == troubled_.end()) return {};
  const State& state = *found->second;
  FailingObject object{key.first, key.second, state.reason, state.message, state.crashes};
  if (!object.reason.empty()) return object;
  if (state.fights.empty()) {
    object.reason = "WritesWithoutEnd";
    object.message = state.loop;
  } else {
    const FieldFight& fight = state.fights.front();
    object.reason = "FieldFight";
    object.message = excerpt(external::describe_fight(fight.object, fight.field, fight.manager));
  }
  return object;
}

void ObjectHealth::describe(ControllerReport& report) const {
  report.failing_count = 0;
  report.failing.clear();
  report.fights.clear();
  for (const bool crashed : {true, false})
    for (const auto& [key, state] : troubled_) {
      if ((state->crashes > 0) != crashed) continue;
      for (const auto& fight : state->fights)
        if (report.fights.size() < reported_objects_max) report.fights.push_back(fight);
      if (state->reason.empty() && state->loop.empty()) continue;
      if (++report.failing_count <= reported_objects_max) report.failing.push_back(trouble_of(key));
    }
}

}  // namespace shoal::controllers
