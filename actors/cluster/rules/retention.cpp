#include "actors/cluster/rules/retention.hpp"

namespace shoal::cluster {
namespace {

// Both API groups serve Events, and each has its own key prefix.
constexpr std::string_view event_prefixes[] = {"/events/", "events.k8s.io/events/"};
constexpr uint32_t expired_at_once_max = 1000;  // more would delay the following entries

bool has_older(const store::Snapshot& state, std::string_view prefix, Revision up_to) {
  bool found = false;
  state.scan(prefix, "", [&](const store::ObjectPtr& object) {
    found = object->revision <= up_to;
    return !found;
  });
  return found;
}

}  // namespace

void RevisionAge::note(MonoTime now, Revision revision) {
  const bool due = samples_.empty() || now - samples_.back().at >= age_ / age_samples_max;
  if (due) samples_.push_back({now, revision});
  while (samples_.size() > 1 && samples_[1].at + age_ <= now) samples_.pop_front();
}

Revision RevisionAge::old(MonoTime now) const {
  if (samples_.empty() || samples_.front().at + age_ > now) return {};
  return samples_.front().revision;
}

std::vector<log::Record> decide_removal(const store::Snapshot& state,
                                        const store::WatchWindow& window,
                                        const RetentionCutoffs& cutoffs, size_t history_bytes_max) {
  std::vector<log::Record> records;
  const auto horizon = window.horizon_due(cutoffs.history, history_bytes_max);
  if (horizon) records.emplace_back(log::record::Compaction{horizon});
  if (!cutoffs.events) return records;
  for (const auto prefix : event_prefixes)
    if (has_older(state, prefix, cutoffs.events))
      records.emplace_back(
          log::record::Expiry{std::string(prefix), cutoffs.events, expired_at_once_max});
  return records;
}

}  // namespace shoal::cluster
