#include "cluster-tests/sim/checkers/api_answers.hpp"

#include <algorithm>
#include <queue>
#include <tuple>

#include "storage/store/key.hpp"

namespace shoal::sim {
namespace {

using Place = std::optional<Revision>;  // empty if no revision explains the answer

constexpr int success = 200, gone = 410, too_many = 429;
constexpr size_t lost_races = 8;  // a write may get Conflict after this many concurrent changes

class Judge {
 public:
  Judge(const ApiHistory& history, Violations& violations)
      : history_(history), violations_(violations) {}

  // Returns the revision at which the call took effect, or `earliest` if it had no effect.
  Revision place(const ApiCall& call, Revision earliest) {
    earliest_ = earliest;
    if (call.request.verb == ApiVerb::remove_collection) return of_removed(call);
    if (const auto& made = history_.made_by(call.id); !made.empty()) return of_change(call, made);
    if (!is_final(call.answer) || call.answer.status == too_many) return earliest;
    return call.request.verb == ApiVerb::list ? of_list(call) : of_state(call);
  }

 private:
  Revision wrong(const char* checker, const ApiCall& call, const std::string& why) {
    const auto seconds = [](Duration d) {
      return std::to_string(std::chrono::duration<double>(d).count());
    };
    violations_.add(checker, print(call.request) + " at " + call.node + ", " + seconds(call.asked) +
                                 " s to " + seconds(call.answered) + " s, " + print(call.answer) +
                                 ": " + why + " (revisions " + std::to_string(earliest_.value) +
                                 " to " + std::to_string(call.newest.value) + ")");
    return earliest_;
  }

  // Checks a write to one object that appears in the history.
  Revision of_change(const ApiCall& call, const std::vector<ApiHistory::Change>& made) {
    if (made.size() > 1) return wrong("api_writes_happen", call, "it happened more than once");
    const auto& now = history_.of(made[0].key)[made[0].place];
    const auto [before, namespace_] = state(call, now.revision.previous());
    auto effect = effect_of(call.request, before, namespace_);
    if (effect.after && !before && now.object) effect.after->uid = now.object->uid;
    const bool as_asked = effect.writes && effect.after.has_value() == now.object.has_value() &&
                          (!effect.after || same_content(*effect.after, *now.object));
    const auto at = "revision " + std::to_string(now.revision.value);
    if (!as_asked) return wrong("api_writes_happen", call, at + " is not what it asked for");
    if (!is_final(call.answer)) return earliest_;
    if (call.answer.status != effect.status)
      return wrong("api_refusals_are_true", call, "it happened at " + at);
    if (now.revision <= earliest_)
      return wrong("api_order", call, "it happened at " + at + ", which is too early");
    if (call.answer.object && (call.answer.object->revision != now.revision ||
                               !same_content(*call.answer.object, *now.object)))
      return wrong("api_writes_happen", call, "the answer is not the object of " + at);
    return now.revision;
  }

  // Checks an answer that reports the state of an object without having written it.
  Revision of_state(const ApiCall& call) {
    const auto& request = call.request;
    const bool read = is_read(request.verb);
    const Revision from = request.at_least ? *request.at_least : earliest_;
    if (const Place found = explained(call, from))
      return std::max(earliest_, request.at_least ? proved_by(call.answer) : *found);
    const char* checker = !read              ? "api_refusals_are_true"
                          : request.at_least ? "api_reads_are_real"
                                             : "api_reads_are_fresh";
    return wrong(checker, call, "no state of the object explains it");
  }

  // Returns the state of the request's object and of its namespace at a revision.
  std::pair<const std::optional<ApiObject>&, NamespaceState> state(const ApiCall& call,
                                                                   Revision at) const {
    const auto& [namespace_, name] = std::tie(call.request.namespace_, call.request.name);
    return {history_.at(config_map_key(namespace_, name), at),
            state_of_namespace(history_.at(store::namespace_key(namespace_), at))};
  }

  // Returns the earliest revision in [from, newest] whose state explains the answer.
  Place explained(const ApiCall& call, Revision from) {
    if (explains(call, from)) return from;
    const auto key = config_map_key(call.request.namespace_, call.request.name);
    const auto namespace_ = store::namespace_key(call.request.namespace_);
    size_t changes = 0;
    for (auto next = history_.next(key, namespace_, from); next && *next <= call.newest;
         next = history_.next(key, namespace_, *next), ++changes)
      if (explains(call, *next)) return next;
    if (changes >= lost_races && call.answer.reason == "Conflict") return from;
    return std::nullopt;
  }

  bool explains(const ApiCall& call, Revision at) const {
    const auto& answer = call.answer;
    const auto [before, namespace_] = state(call, at);
    const auto effect = effect_of(call.request, before, namespace_);
    if (effect.writes || effect.status != answer.status || effect.reason != answer.reason)
      return false;
    if (!answer.object || !effect.after) return !answer.object == !effect.after;
    auto shown = *effect.after;
    if (!before) shown.uid = answer.object->uid;  // a create with dry run
    return *answer.object == shown;
  }

  Revision of_list(const ApiCall& call) {
    const auto& request = call.request;
    const auto& answer = call.answer;
    const bool any = request.at_least || request.exactly;
    const char* checker = any ? "api_reads_are_real" : "api_reads_are_fresh";
    if (answer.status == gone && request.exactly) {
      if (*request.exactly < call.horizon) return earliest_;
      return wrong(checker, call, "its history is still there");
    }
    if (answer.status != success)
      return wrong("api_answers_expected", call, "a list has no such answer");
    if (answer.revision > call.newest)
      return wrong(checker, call, "its revision was not there yet");
    if (request.exactly && answer.revision != *request.exactly)
      return wrong(checker, call, "it is of another revision");
    if (!request.exactly && answer.revision < request.at_least.value_or(earliest_))
      return wrong(checker, call, "it is older than it may be");
    if (!is_page(request, answer,
                 history_.list(config_maps_prefix(request.namespace_), answer.revision)))
      return wrong(checker, call, "the state at its revision was another");
    return std::max(earliest_, answer.revision);
  }

  // Returns whether the answer is the page of `state` that the request asks for.
  static bool is_page(const ApiRequest& request, const ApiAnswer& answer,
                      const std::vector<ApiObject>& state) {
    std::vector<ApiObject> selected;
    for (const auto& object : state)
      if (selects(request, object) && object.name > request.after) selected.push_back(object);
    const bool full = request.limit && selected.size() > request.limit;
    if (full) selected.resize(request.limit);
    // With a selector, the server may return a token although no matching object follows.
    const bool goes_on = !answer.token.empty();
    return answer.items == selected && (goes_on == full || (goes_on && !request.color.empty()));
  }

  // Checks a deletecollection, which is not atomic: each selected object must have been deleted or
  // unselected at some moment during the call.
  Revision of_removed(const ApiCall& call) {
    Revision last = earliest_;
    for (const auto& change : history_.made_by(call.id)) {
      const auto& now = history_.of(change.key)[change.place];
      const auto& before = history_.at(change.key, now.revision.previous());
      if (call.request.dry_run || now.object || !before || !selects(call.request, *before))
        return wrong("api_writes_happen", call,
                     change.key + " at revision " + std::to_string(now.revision.value) +
                         " is not what it asked for");
      last = std::max(last, now.revision);
    }
    if (!is_final(call.answer)) return earliest_;
    if (call.answer.status != success)
      return wrong("api_answers_expected", call, "a deletecollection has no such answer");
    if (call.request.dry_run) return last;
    for (const auto& key : history_.keys(config_maps_prefix(call.request.namespace_)))
      if (stayed(key, call)) return wrong("api_writes_happen", call, key + " is still there");
    return last;
  }

  bool stayed(const std::string& key, const ApiCall& call) const {
    auto selected = [&](const std::optional<ApiObject>& object) {
      return object && selects(call.request, *object);
    };
    return selected(history_.at(key, earliest_)) &&
           std::all_of(history_.after(key, earliest_), history_.of(key).end(),
                       [&](const auto& version) {
                         return version.revision > call.newest || selected(version.object);
                       });
  }

  const ApiHistory& history_;
  Violations& violations_;
  Revision earliest_;
};

}  // namespace

void namespaces_end_empty(const ApiHistory& history, Violations& violations) {
  const auto prefix = store::key_prefix("", "namespaces");
  for (const auto& [revision, change] : history.changes()) {
    if (!change.key.starts_with(prefix) || history.of(change.key)[change.place].object) continue;
    const auto namespace_ = change.key.substr(prefix.size());
    for (const auto& object : history.list(config_maps_prefix(namespace_), revision))
      violations.add("namespaces_end_empty", namespace_ + " is deleted at revision " +
                                                 std::to_string(revision.value) + ", and " +
                                                 object.name + " is still in it");
  }
}

void api_answers_explained(std::vector<ApiCall> calls, const ApiHistory& history,
                           Violations& violations) {
  std::stable_sort(calls.begin(), calls.end(),
                   [](const auto& a, const auto& b) { return a.asked < b.asked; });
  Judge judge(history, violations);
  // A time, and the revision known to be committed by then.
  using Proved = std::pair<Duration, Revision>;
  std::priority_queue<Proved, std::vector<Proved>, std::greater<>> answers;
  Revision earliest;
  for (const auto& call : calls) {
    for (; !answers.empty() && answers.top().first < call.asked; answers.pop())
      earliest = std::max(earliest, answers.top().second);
    const auto place = judge.place(call, earliest);
    if (is_final(call.answer)) answers.emplace(call.answered, place);
  }
}

}  // namespace shoal::sim
