#include "cluster-tests/sim/checkers/worker_states.hpp"

#include <algorithm>
#include <set>

#include "actors/cluster/feed/receiver.hpp"
#include "actors/feed/rules/testing/visible_set.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::sim {
namespace {

// Simulated clusters have such objects. Those of the last two belong to the clients of the store.
constexpr std::string_view private_prefixes[] = {"/secrets/",
                                                 "/pods/",
                                                 "/events/",
                                                 "apps/",
                                                 "batch/",
                                                 "rbac.authorization.k8s.io/",
                                                 "shoal.dev/jointokens/",
                                                 "/sim/",
                                                 "/pairs/"};

bool is_same_version(const store::Object& held, const store::Object& wanted) {
  return held.uid == wanted.uid && held.flags == wanted.flags &&
         ((held.flags & feed::flag_reduced) || held.revision == wanted.revision) &&
         store::body_of(held).view() == store::body_of(wanted).view();
}

}  // namespace

void WorkerStates::worker_has(const cluster::Member& worker, const store::Snapshot& state) {
  const auto report = [&](const char* property, const std::string& what) {
    if (what.empty()) return;
    violations_.add(
        property, worker.name + " at index " + std::to_string(state.applied().value) + ": " + what);
  };
  const LogIndex last = std::exchange(last_[worker.name], state.applied());
  if (last > state.applied())
    report("worker_never_goes_back", "it was at index " + std::to_string(last.value));
  if (!states_.contains(state.applied()))
    return report("worker_has_its_set", "no replica has had a state with this index");
  report("worker_has_its_set", difference(worker, state));
  report("worker_has_no_more", forbidden_object(worker.name, state));
}

std::string WorkerStates::difference(const cluster::Member& worker,
                                     const store::Snapshot& state) const {
  const store::Snapshot& whole = states_.at(state.applied());
  if (state.revision() != whole.revision()) return "its revision differs";
  if (state.node_epoch(worker.name) != whole.node_epoch(worker.name)) return "its epoch differs";
  auto wanted = feed::visible_set({whole, cache_}, worker);
  std::string found;
  state.scan("", {}, [&](const store::ObjectPtr& held) {
    const auto match = wanted.extract(held->key);
    if (!match)
      found = "it must not have " + held->key;
    else if (!is_same_version(*held, *match.mapped()))
      found = "it has another version of " + held->key;
    return found.empty();
  });
  return found.empty() && !wanted.empty() ? "it lacks " + wanted.begin()->first : found;
}

// This does not use visible_set(), so that it also finds an error there. Simulated pods use Secrets
// only through envFrom.
std::string WorkerStates::forbidden_object(const NodeName& worker,
                                           const store::Snapshot& state) const {
  std::set<std::string> own;
  const objects::View view(states_.at(state.applied()), cache_);
  for (const auto& pod : view.by_index<core::Pod>("node", worker)) {
    own.insert("/pods/" + pod->metadata.namespace_ + "/" + pod->metadata.name);
    for (const auto& source : pod->spec.containers.front().envFrom)
      if (source.secretRef)
        own.insert("/secrets/" + pod->metadata.namespace_ + "/" + source.secretRef->name);
  }
  std::string found;
  state.scan("", {}, [&](const store::ObjectPtr& held) {
    const auto covers = [&](std::string_view prefix) { return held->key.starts_with(prefix); };
    const bool is_peer = covers("/pods/") && (held->flags & feed::flag_reduced);
    if (std::ranges::any_of(private_prefixes, covers) && !is_peer && !own.contains(held->key))
      found = "it has " + held->key;
    return found.empty();
  });
  return found;
}

}  // namespace shoal::sim
