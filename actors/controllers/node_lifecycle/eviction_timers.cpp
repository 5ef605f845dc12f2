#include "actors/controllers/node_lifecycle/eviction_timers.hpp"

#include <algorithm>
#include <sstream>

namespace shoal::controllers {
namespace {

const std::string timer_prefix = "timer ";
const std::string timers_were_read = "the saved timers were read";

std::chrono::seconds whole_seconds(Duration time) {
  return std::chrono::floor<std::chrono::seconds>(std::max(time, Duration()));
}

}  // namespace

EvictionTimers::EvictionTimers(const core::Node& node, const Inputs& inputs) : inputs_(inputs) {
  const auto* text = node.metadata.annotations.get(eviction_timers_annotation);
  if (!text) return;
  saved_ = parse(*text);
  is_new_host_ = !inputs.times->known(timers_were_read);
  inputs.times->seen(timers_were_read);
}

EvictionTimers::Counts EvictionTimers::parse(const std::string& text) {
  Counts counts;
  std::istringstream words(text);
  std::string name;
  for (int32_t seconds = 0, restarts = 0; words >> name >> seconds >> restarts;)
    counts[name] = {std::chrono::seconds(std::max(seconds, 0)), restarts};
  return counts;
}

std::string EvictionTimers::format(const Counts& counts) {
  std::string text;
  for (const auto& [name, count] : counts)
    text += (text.empty() ? "" : " ") + name + " " + std::to_string(count.elapsed.count()) + " " +
            std::to_string(count.restarts);
  return text;
}

EvictionTimers::Count EvictionTimers::saved(const std::string& name) const {
  const auto found = saved_.find(name);
  return found == saved_.end() ? Count() : found->second;
}

EvictionTimers::Count EvictionTimers::inherit(const std::string& name, AfterOutage rule) const {
  if (!is_new_host_) return {};
  const Count count = saved(name);
  const bool in_doubt = rule == AfterOutage::restarts && has_leader() &&
                        inputs_.leader_since > inputs_.now - count.elapsed;
  if (!in_doubt || count.restarts >= timer_restarts_max) return count;
  return {whole_seconds(inputs_.now - inputs_.leader_since), count.restarts + 1};
}

WallTime EvictionTimers::since(const std::string& name, AfterOutage rule) {
  // The fact of a timer contains the count with which this host began.
  const auto facts = inputs_.times->starting_with(timer_prefix + name + " ");
  Count inherited =
      facts.empty() ? inherit(name, rule) : parse(facts.front().substr(timer_prefix.size()))[name];
  WallTime began = inputs_.times->seen(timer_prefix + format({{name, inherited}}));
  if (rule == AfterOutage::restarts && has_leader() && inputs_.leader_since > began) {
    began = inputs_.leader_since;
    inherited.elapsed = {};
  }
  running_[name] = {began - inherited.elapsed, inherited};
  return running_[name].since;
}

std::optional<WallTime> EvictionTimers::save(bool awaited, meta::ObjectMeta& metadata) const {
  if (!has_leader()) return {};
  if (running_.empty()) {
    metadata.annotations.erase(eviction_timers_annotation);
    return std::nullopt;
  }
  bool outdated =
      std::ranges::any_of(saved_, [&](const auto& one) { return !running_.contains(one.first); });
  Counts counts;
  WallTime next = WallTime::max();
  for (const auto& [name, timer] : running_) {
    const Count before = saved(name);
    counts[name] = {whole_seconds(inputs_.now - timer.since), timer.inherited.restarts};
    outdated |= counts[name].elapsed < before.elapsed;
    const auto gap = std::clamp(before.elapsed - timer.inherited.elapsed, timer_save_gap_min,
                                timer_save_gap_max);
    if (awaited) next = std::min(next, timer.since + before.elapsed + gap);
  }
  if (!outdated && next > inputs_.now) return awaited ? std::optional(next) : std::nullopt;
  metadata.annotations[eviction_timers_annotation] = format(counts);
  return {};
}

}  // namespace shoal::controllers
