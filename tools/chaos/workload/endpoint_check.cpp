#include "tools/chaos/workload/endpoint_check.hpp"

#include <fmt/format.h>

namespace shoal::chaos {
namespace {

// An endpoint that fails every fifth request passes by luck in one of 87 waits.
constexpr double endpoint_successes = 20, endpoint_debt_max = 60;
constexpr size_t endpoints_at_once = 8;  // more would load the application

}  // namespace

void EndpointCheck::update_trials(const std::vector<Endpoint>& endpoints) {
  std::map<size_t, Trial> kept;
  for (const Endpoint& endpoint : endpoints) {
    const auto is_deeper = [&](const Endpoint& other) {
      return !other.shallow && other.pod == endpoint.pod && other.port == endpoint.port;
    };
    if (endpoint.shallow && std::ranges::any_of(endpoints, is_deeper)) continue;

    const auto known = std::ranges::find_if(trials_, [&](const auto& entry) {
      const Endpoint& other = entry.second.endpoint;
      return other.probe == endpoint.probe && other.pod == endpoint.pod &&
             other.call.url == endpoint.call.url;
    });
    if (known != trials_.end()) {
      kept.insert(*known);
      continue;
    }
    const RecoveryScore score(endpoint_successes, endpoint_debt_max, endpoint.usual_errors);
    kept.emplace(next_id_, Trial{endpoint, score});
    ++next_id_;
  }
  trials_ = std::move(kept);
}

std::string EndpointCheck::plan(const std::vector<Endpoint>& endpoints) {
  update_trials(endpoints);

  // Of the endpoints that have not passed, those with the fewest attempts get their turn.
  std::vector<size_t> chosen;
  for (const auto& [id, trial] : trials_)
    if (!trial.score.has_recovered()) chosen.push_back(id);
  std::ranges::stable_sort(chosen, {}, [&](size_t id) { return trials_.at(id).attempts; });
  chosen.resize(std::min(chosen.size(), endpoints_at_once));

  // The same choice must give the same text, because each change is a write to a ConfigMap.
  std::ranges::sort(chosen);
  std::string list;
  for (const size_t id : chosen) list += endpoint_line(id, trials_.at(id).endpoint.call);
  return list;
}

void EndpointCheck::note(size_t id, const ProbeResult& result) {
  const auto found = trials_.find(id);
  if (found == trials_.end()) return;
  Trial& trial = found->second;
  ++trial.attempts;

  const bool timed_out = is_timeout(result, trial.endpoint.call.timeout);
  if (in_baseline_ && timed_out)
    trial.score.add_timeout();
  else
    trial.score.add(result.ok);
  if (result.ok) return;

  ++trial.failures;
  if (!timed_out) ++trial.errors;
  trial.last_failure_was_error = !timed_out;
  trial.last_failure = result.error;
}

EndpointState EndpointCheck::state() const {
  EndpointState state;
  std::map<size_t, size_t> excuses = may_fail_;
  for (const auto& [id, trial] : trials_) {
    const bool known_to_fail = in_baseline_ ? trial.earns_excuse() : trial.fails();
    if (!known_to_fail && !trial.score.has_recovered()) ++state.unasked;
    if (!trial.fails()) continue;

    size_t& excuses_left = excuses[trial.endpoint.probe];
    if (excuses_left > 0) {
      --excuses_left;
      continue;
    }
    if (trial.last_failure_was_error && passed(trial.endpoint.probe) > 0) state.has_broken = true;
    state.failing.push_back(fmt::format("the endpoint {} failed {} of {} requests to {}: {}",
                                        trial.endpoint.pod, trial.failures, trial.attempts,
                                        trial.endpoint.call.url, trial.last_failure));
  }
  return state;
}

void EndpointCheck::end_baseline() {
  for (const auto& [id, trial] : trials_)
    if (trial.earns_excuse()) ++may_fail_[trial.endpoint.probe];
  in_baseline_ = false;
}

size_t EndpointCheck::passed(size_t probe) const {
  return std::ranges::count_if(trials_, [&](const auto& entry) {
    return entry.second.endpoint.probe == probe && entry.second.score.has_recovered();
  });
}

}  // namespace shoal::chaos
