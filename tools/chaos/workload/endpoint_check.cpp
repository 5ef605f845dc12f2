#include "tools/chaos/workload/endpoint_check.hpp"

#include <fmt/format.h>

namespace shoal::chaos {
namespace {

// An endpoint that fails every fifth request passes by luck in one of 87 waits.
constexpr double endpoint_successes = 20, endpoint_debt_max = 60;
constexpr size_t endpoints_at_once = 8;  // more would load the application

}  // namespace

std::string EndpointCheck::plan(const std::vector<Endpoint>& endpoints) {
  std::map<size_t, Trial> kept;
  std::vector<std::pair<uint64_t, size_t>> open;  // the attempts and the ID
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
    const Trial fresh{endpoint, {endpoint_successes, endpoint_debt_max, endpoint.usual_errors}};
    const auto& [id, trial] =
        *(known == trials_.end() ? kept.emplace(next_id_++, fresh) : kept.insert(*known)).first;
    if (!trial.score.has_recovered()) open.emplace_back(trial.attempts, id);
  }
  trials_ = std::move(kept);
  std::ranges::sort(open);
  open.resize(std::min(open.size(), endpoints_at_once));
  std::ranges::sort(open, {}, [](const auto& entry) { return entry.second; });
  std::string list;
  for (const auto& [attempts, id] : open) list += endpoint_line(id, trials_.at(id).endpoint.call);
  return list;
}

void EndpointCheck::note(size_t id, const ProbeResult& result) {
  const auto found = trials_.find(id);
  if (found == trials_.end()) return;
  Trial& trial = found->second;
  ++trial.attempts;
  const bool in_time = result.answered - result.asked < trial.endpoint.call.timeout * 9 / 10;
  if (in_baseline_ && !result.ok && !in_time)
    trial.score.add_timeout();
  else
    trial.score.add(result.ok);
  if (result.ok) return;
  ++trial.failures;
  trial.refuses = in_time;
  trial.refusals += in_time;
  trial.error = result.error;
}

EndpointState EndpointCheck::state() const {
  EndpointState state;
  std::map<size_t, size_t> excuses = may_fail_;
  for (const auto& [id, trial] : trials_) {
    const bool known_to_fail = in_baseline_ ? trial.earns_excuse() : trial.fails();
    state.unasked += !known_to_fail && !trial.score.has_recovered();
    if (!trial.fails()) continue;
    if (size_t& left = excuses[trial.endpoint.probe]; left > 0) {
      --left;
      continue;
    }
    state.certain |= trial.refuses && passed(trial.endpoint.probe) > 0;
    state.failing.push_back(fmt::format("the endpoint {} failed {} of {} requests to {}: {}",
                                        trial.endpoint.pod, trial.failures, trial.attempts,
                                        trial.endpoint.call.url, trial.error));
  }
  return state;
}

void EndpointCheck::end_baseline() {
  for (const auto& [id, trial] : trials_) may_fail_[trial.endpoint.probe] += trial.earns_excuse();
  in_baseline_ = false;
}

size_t EndpointCheck::passed(size_t probe) const {
  return std::ranges::count_if(trials_, [&](const auto& entry) {
    return entry.second.endpoint.probe == probe && entry.second.score.has_recovered();
  });
}

}  // namespace shoal::chaos
