// Replays recorded calls, and explains a different answer by experiments with fresh processes.

#include "tools/sdk/tester/purity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "schema/base/random.hpp"
#include "schema/base/shrink.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/state.hpp"

namespace shoal::tester {
namespace {

constexpr size_t replays_max = 300;
// Experiments end at this time before the deadline, since each one starts a process.
constexpr Duration experiment_reserve = 1500ms;

// The calls that a process has answered, in their order.
using History = std::vector<const Call*>;

// A process has answered `call` like this after the calls of `history`.
struct ObservedCall {
  History history;
  Call call;
};

History history_before(const Harness& harness, size_t index) {
  History history;
  for (size_t i = 0; i < index; ++i) history.push_back(&harness.calls[i]);
  return history;
}

// Returns what a fresh process answers to `call` after the calls of `history`.
Result<Call> answer_after(Harness& harness, const History& history, const Call& call) {
  SHOAL_ASSIGN(const auto session, harness.fresh_session());
  for (const Call* earlier : history) SHOAL_TRY(session->replay(*earlier));
  return session->replay(call);
}

// Finds out why two processes, or one, have answered the same call differently.
class MismatchAnalysis {
 public:
  MismatchAnalysis(Harness& harness, ObservedCall one, ObservedCall other)
      : harness_(harness), one_(std::move(one)), other_(std::move(other)) {}

  // The cause is either chance, or state that the program keeps. Chance is ruled out again before
  // each verdict on state, because the real clock may have moved on meanwhile.
  Result<Finding> run() {
    SHOAL_ASSIGN(alone_, answer_after(harness_, {}, one_.call));
    const MonoTime first_asked = system_clock().mono();
    if (auto random = find_randomness()) return *random;

    const ObservedCall& deviating = differs_from_alone(one_.call) ? one_ : other_;
    for (const History& history : {repetition(), deviating.history}) {
      if (!reproduces(history)) continue;
      const History shortest = shrink(history);
      if (auto random = find_randomness()) return *random;
      return kept_state(shortest);
    }

    // The program may read a clock that counts whole seconds.
    std::this_thread::sleep_for(first_asked + 1s - system_clock().mono());
    if (auto random = find_randomness()) return *random;

    // No experiment has repeated the mismatch, so the story shows the original one.
    seen_ = differs_from_alone(deviating.call);
    if (!seen_) seen_ = disagreement(one_.call, other_.call, harness_.scenario);
    return kept_state(deviating.history);
  }

 private:
  // The history in which the process has answered only the same call before.
  History repetition() const { return {&one_.call}; }

  std::optional<Disagreement> differs_from_alone(const Call& answer) const {
    return disagreement(alone_, answer, harness_.scenario);
  }

  // Makes the call in a fresh process, after the history. A failure counts as no difference.
  std::optional<Disagreement> experiment(const History& history) {
    const auto answer = answer_after(harness_, history, one_.call);
    return answer.ok() ? differs_from_alone(*answer) : std::nullopt;
  }

  std::optional<Finding> find_randomness() {
    const auto found = experiment({});
    if (!found) return std::nullopt;
    return Finding{found->of_names ? Mistake::random_name : Mistake::random_value,
                   "Two fresh processes give different answers to the same call",
                   {{"test", "starts the program, and calls: " + describe(alone_.request)},
                    {"controller", found->left},
                    {"test", "starts the program again, and makes the same call"},
                    {"controller", found->right}}};
  }

  bool reproduces(const History& history) {
    if (history.empty() || harness_.time_left() < experiment_reserve) return false;
    const auto found = experiment(history);
    if (found) seen_ = found;
    return found.has_value();
  }

  // Looks for a single call that has the effect of the whole history. The story cannot show more
  // than one, so the search ends as soon as neither half of the remaining calls suffices.
  History shrink(const History& history) {
    if (history.size() == 1) return history;
    // A program usually remembers its first call or its last one.
    for (const Call* call : {history.front(), history.back()})
      if (reproduces({call})) return {call};

    size_t remaining = history.size();
    const auto half_suffices = [&](const History& rest) {
      const bool suffices = rest.size() <= (remaining + 1) / 2 && reproduces(rest);
      if (suffices) remaining = rest.size();
      return suffices;
    };
    const size_t bisections = std::bit_width(history.size());
    return shrink_list(history, half_suffices, {.attempts_max = 2 * bisections, .from_end = true});
  }

  Finding kept_state(const History& history) const {
    Story story{{"test", "starts the program, and calls: " + describe(alone_.request)},
                {"controller", seen_->left}};
    const bool is_repetition = history == repetition();
    if (is_repetition) {
      story.push_back({"test", "repeats the call"});
    } else {
      story.push_back({"test", history.size() == 1
                                   ? "starts it again, and calls: " + describe(history[0]->request)
                                   : "starts it again, and makes many other calls"});
      story.push_back({"test", "repeats the first call"});
    }
    story.push_back({"controller", seen_->right});

    // A generator with a fixed seed gives each fresh process the same first name.
    const bool random = seen_->of_names && is_repetition;
    return {random ? Mistake::random_name : Mistake::state_between_calls,
            "The answer to a call depends on the calls before it", std::move(story)};
  }

  Harness& harness_;
  // Both have the same input, and their decisions disagree.
  ObservedCall one_;
  ObservedCall other_;
  // The answer of a fresh process that has got no other call.
  Call alone_;
  // How the last experiment that has reproduced the mismatch differs from `alone_`.
  std::optional<Disagreement> seen_;
};

Finding explain(Harness& harness, ObservedCall one, ObservedCall other) {
  auto finding = MismatchAnalysis(harness, std::move(one), std::move(other)).run();
  return finding.ok() ? std::move(*finding) : finding_of(finding.status());
}

// Repeats the calls at these positions of Harness::calls. `history` is what the session has
// answered before.
std::optional<Finding> replay(Harness& harness, Session& session, History history,
                              const std::vector<size_t>& order) {
  for (const size_t index : order) {
    if (harness.time_left() < experiment_reserve) harness.cut_short = true;
    if (harness.cut_short) break;

    const Call& call = harness.calls[index];
    auto again = session.replay(call);
    if (!again.ok()) {
      Finding finding = finding_of(again.status());
      finding.story = {{"test", fmt::format("makes {} other calls", history.size())},
                       {"test", "calls: " + describe(call.request)}};
      // The program has survived this call before.
      if (finding.mistake == Mistake::crash) finding.mistake = Mistake::state_between_calls;
      return finding;
    }

    if (disagreement(call, *again, harness.scenario))
      return explain(harness, {history_before(harness, index), call}, {history, std::move(*again)});
    history.push_back(&call);
  }
  return std::nullopt;
}

std::optional<Finding> replay_afresh(Harness& harness, const std::vector<size_t>& order) {
  const auto session = harness.fresh_session();
  return session.ok() ? replay(harness, **session, {}, order) : finding_of(session.status());
}

// Returns "data.key" for the field "data.key of Secret a".
std::string path_in_secret(const std::string& field) {
  return field.substr(0, field.find(' '));
}

bool names_credential(const std::string& path) {
  const std::string key = to_lower(path);
  if (key.ends_with("id") || key.ends_with("name")) return false;
  for (const char* word : {"key", "pass", "secret", "token", "private"})
    if (key.find(word) != key.npos) return true;
  return false;
}

// Whether the call gives the field the same value again, and another one with another seed.
Result<bool> follows_seed(Session& session, const Call& call, const std::string& field) {
  Call reseeded = call;
  reseeded.request.seed = ~call.request.seed;
  SHOAL_ASSIGN(const Call same, session.replay(call));
  SHOAL_ASSIGN(const Call other, session.replay(reseeded));

  const std::string value = new_secrets(call)[field];
  const std::string other_value = new_secrets(other)[field];
  return new_secrets(same)[field] == value && !other_value.empty() && other_value != value;
}

}  // namespace

std::optional<Finding> replay_backwards(Harness& harness) {
  const size_t count = harness.calls.size();
  const size_t stride = 1 + count / replays_max;
  std::vector<size_t> order;
  for (size_t i = 0; i < count; i += stride) order.push_back(count - 1 - i);
  return replay_afresh(harness, order);
}

std::optional<Finding> replay_shuffled(Harness& harness, MonoTime not_before) {
  std::this_thread::sleep_for(not_before - system_clock().mono());

  Random random(harness.seed);
  std::vector<size_t> order;
  for (size_t i = 0; i < harness.calls.size(); ++i) {
    const size_t position = random.below(i + 1);
    order.insert(order.begin() + position, i);
  }
  order.resize(std::min(order.size(), replays_max / 2));  // two processes share the limit
  if (!order.empty()) order.push_back(0);                 // the oldest call has seen another second

  if (auto finding = replay_afresh(harness, order)) return finding;
  return replay(harness, *harness.session, history_before(harness, harness.calls.size()), order);
}

std::optional<Finding> find_predictable_secret(Harness& harness) {
  std::set<std::string> checked;
  for (const Call& call : harness.calls)
    for (const auto& [field, value] : new_secrets(call)) {
      const std::string path = path_in_secret(field);
      if (!names_credential(path) || scenario::ignores(harness.scenario, "Secret", path)) continue;

      // The first value and its successors may come from different code, so both are checked.
      const std::string occasion = call.request.children.empty() ? field : field + " again";
      if (checked.contains(occasion)) continue;
      checked.insert(occasion);

      const auto predictable = follows_seed(*harness.session, call, field);
      if (!predictable.ok()) return finding_of(predictable.status());
      if (*predictable)
        return Finding{Mistake::predictable_secret,
                       field + " is the same whenever the seed is the same",
                       {{"test", "calls: " + describe(call.request)}}};
    }
  return std::nullopt;
}

Finding explain_contradiction(Harness& harness) {
  const auto& [first, second] = *harness.contradiction;
  return explain(harness, {history_before(harness, first), harness.calls[first]},
                 {history_before(harness, harness.calls.size()), second});
}

}  // namespace shoal::tester
