#include "actors/chaos/checkers/api_answers.hpp"

#include <algorithm>
#include <tuple>

#include "storage/store/key.hpp"

namespace shoal::chaos {
namespace {

using Place = std::optional<Revision>;  // empty if no revision explains the answer

constexpr int success = 200, gone = 410, too_many = 429;
constexpr size_t lost_races = 8;  // a write may get Conflict after this many concurrent changes

constexpr size_t witness_changes_max = 4;

// Checks one call.
class CallJudge {
 public:
  // `proof` is the earlier call that proves `earliest` to be committed, if there is one.
  CallJudge(const ApiHistory& history, Violations& violations, Revision earliest,
            const std::optional<ApiCall>& proof)
      : history_(history), violations_(violations), earliest_(earliest), proof_(proof) {}

  // Returns the revision at which the call took effect, or `earliest` if it had no effect.
  Revision place(const ApiCall& call) {
    const auto& made = history_.made_by(call.id);
    const bool informative = is_final(call.answer) && call.answer.status != too_many;
    if (informative || !made.empty()) violations_.checked("api_answers");
    if (call.request.verb == ApiVerb::remove_collection) return of_removed(call);
    if (!made.empty()) return of_change(call, made);
    if (!informative) return earliest_;
    return call.request.verb == ApiVerb::list ? of_list(call) : of_state(call);
  }
  bool passed() const { return passed_; }

 private:
  using Lines = std::vector<WitnessLine>;

  // Reports a violation, with the lines of the history that contradict the call.
  Revision wrong(const char* checker, const ApiCall& call, const std::string& why,
                 Lines lines = {}) {
    passed_ = false;
    lines.push_back(witness_of(call));
    violations_.add(
        {checker,
         print(call.request) + " at " + call.node + " got " + print(call.answer) + ", but " + why,
         call.asked, std::move(lines)});
    return earliest_;
  }

  Lines with_proof(Lines lines) const {
    if (!proof_) return lines;
    lines.push_back(witness_of(*proof_));
    lines.back().text += ", so revision " + std::to_string(earliest_.value) + " was committed";
    return lines;
  }

  WitnessLine line_of(const std::string& key, const ApiHistory::Version& version) const {
    const auto name = key.substr(key.rfind('/') + 1);
    return {std::nullopt, "revision " + std::to_string(version.revision.value) + ": " +
                              (version.object ? print(*version.object) : name + " is deleted") +
                              (version.by ? ", by call " + std::to_string(version.by) : "")};
  }
  WitnessLine line_of(const ApiHistory::Change& change) const {
    return line_of(change.key, change.versions[change.place]);
  }

  // Returns the first states that an object had from revision `from` to `through`.
  Lines states_of(const std::string& key, Revision from, Revision through) const {
    Lines lines;
    const auto& versions = history_.of(key);
    auto version = history_.after(key, from);
    if (version != versions.begin()) lines.push_back(line_of(key, *std::prev(version)));
    if (lines.empty())
      lines.push_back({std::nullopt, "revision " + std::to_string(from.value) + ": " +
                                         key.substr(key.rfind('/') + 1) + " does not exist"});
    for (; version != versions.end() && version->revision <= through; ++version) {
      if (lines.size() == witness_changes_max) break;
      lines.push_back(line_of(key, *version));
    }
    return lines;
  }

  // Checks a write to one object that appears in the history.
  Revision of_change(const ApiCall& call, const std::vector<ApiHistory::Change>& made) {
    if (made.size() > 1)
      return wrong("api_writes_happen", call, "it took effect more than once",
                   {line_of(made[0]), line_of(made[1])});
    const auto& now = made[0].versions[made[0].place];
    const auto [before, namespace_] = state(call, now.revision.previous());
    auto effect = effect_of(call.request, before, namespace_);
    if (effect.after && !before && now.object) effect.after->uid = now.object->uid;
    const bool as_asked = effect.writes && effect.after.has_value() == now.object.has_value() &&
                          (!effect.after || same_content(*effect.after, *now.object));
    const auto at = "revision " + std::to_string(now.revision.value);
    if (!as_asked)
      return wrong("api_writes_happen", call, at + " is not what it asked for",
                   states_of(made[0].key, now.revision.previous(), now.revision));
    if (!is_final(call.answer)) return earliest_;
    if (call.answer.status != effect.status)
      return wrong("api_refusals_are_true", call, "it took effect at " + at, {line_of(made[0])});
    if (now.revision <= earliest_)
      return wrong("api_order", call, at + " was committed before it was sent",
                   with_proof({line_of(made[0])}));
    if (call.answer.object && (!now.object || call.answer.object->revision != now.revision ||
                               !same_content(*call.answer.object, *now.object)))
      return wrong("api_writes_happen", call, "that is not the object of " + at,
                   {line_of(made[0])});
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
    Lines lines = states_of(config_map_key(request.namespace_, request.name), from, call.newest);
    return wrong(checker, call,
                 "no state from revision " + std::to_string(from.value) + " to " +
                     std::to_string(call.newest.value) + " explains that",
                 request.at_least ? lines : with_proof(lines));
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
    // The states before the returned object cannot explain it. There may be millions of them.
    if (is_read(call.request.verb))
      from = std::max(from, std::min(proved_by(call.answer), call.newest));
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
      return wrong(checker, call, "that revision was not compacted");
    }
    if (answer.status != success)
      return wrong("api_answers_expected", call, "a list has no such answer");
    if (answer.revision > call.newest)
      return wrong(checker, call, "that revision did not exist yet");
    if (request.exactly && answer.revision != *request.exactly)
      return wrong(checker, call, "it asked for another revision");
    if (!request.exactly && answer.revision < request.at_least.value_or(earliest_))
      return wrong(checker, call, "that revision is too old",
                   request.at_least ? Lines{} : with_proof({}));
    const auto state = history_.list(config_maps_prefix(request.namespace_), answer.revision);
    if (!is_page(request, answer, state))
      return wrong(checker, call, "the state at that revision was different",
                   first_difference(call, state));
    return std::max(earliest_, answer.revision);
  }

  // Describes the first object that a list has wrongly, or else the first one that it lacks.
  static Lines first_difference(const ApiCall& call, const std::vector<ApiObject>& state) {
    const auto& items = call.answer.items;
    Lines lines;
    const auto wrong_item = std::ranges::find_if(
        items, [&](const auto& item) { return std::ranges::count(state, item) == 0; });
    const auto lacking = std::ranges::find_if(state, [&](const auto& object) {
      if (wrong_item != items.end()) return object.name == wrong_item->name;
      return selects(call.request, object) && object.name > call.request.after &&
             std::ranges::count(items, object) == 0;
    });
    if (lacking != state.end()) lines.push_back({std::nullopt, "the state had " + print(*lacking)});
    if (wrong_item != items.end())
      lines.push_back({std::nullopt, "the list had " + print(*wrong_item)});
    return lines;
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
      const auto& now = change.versions[change.place];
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
  const Revision earliest_;
  const std::optional<ApiCall>& proof_;
  bool passed_ = true;
};

}  // namespace

WitnessLine witness_of(const ApiCall& call) {
  const auto took = (call.answered - call.asked) / 100us;
  const std::string after =
      " after " + std::to_string(took / 10) + "." + std::to_string(took % 10) + " ms";
  return {call.asked, "call " + std::to_string(call.id) + " to " + call.node + ": " +
                          print(call.request) + " -> " + print(call.answer) +
                          (call.answer.status ? after : "")};
}

Revision ApiAnswerChecker::earliest_at(Duration asked) {
  for (; !coming_.empty() && coming_.begin()->first < asked; coming_.erase(coming_.begin()))
    if (Proof& proof = coming_.begin()->second; proof.revision > known_.revision)
      known_ = std::move(proof);
  return known_.revision;
}

bool ApiAnswerChecker::check(ApiCall call, const ApiHistory& history, Violations& violations) {
  CallJudge judge(history, violations, earliest_at(call.asked), known_.call);
  const Revision place = judge.place(call);
  proves(std::move(call), place);
  return judge.passed();
}

void ApiAnswerChecker::skip(ApiCall call) {
  const Revision proved = proved_by(call.answer);
  proves(std::move(call), proved);
}

void ApiAnswerChecker::proves(ApiCall call, Revision revision) {
  if (!is_final(call.answer) || revision <= known_.revision) return;
  const Duration answered = call.answered;
  coming_.emplace(answered, Proof{revision, std::move(call)});
}

void namespaces_end_empty(const ApiHistory& history, Violations& violations) {
  const auto prefix = store::key_prefix("", "namespaces");
  for (const auto& [revision, change] : history.changes()) {
    if (!change.key.starts_with(prefix) || change.versions[change.place].object) continue;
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
  ApiAnswerChecker checker;
  for (auto& call : calls) checker.check(std::move(call), history, violations);
}

}  // namespace shoal::chaos
