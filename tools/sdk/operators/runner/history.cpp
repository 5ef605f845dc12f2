#include "tools/sdk/operators/runner/history.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"

namespace shoal::operators {
namespace {

constexpr size_t event_line_bytes_max = 8 << 20;
constexpr size_t recorded_changes_max = 100'000;  // a run with more does not come to rest
constexpr int watch_failures_max = 20;            // in a row; some kinds cannot be watched

}  // namespace

bool is_recorded(const Resource& resource) {
  for (const std::string_view group :
       {"events.k8s.io", "coordination.k8s.io", "authentication.k8s.io", "authorization.k8s.io",
        "apiextensions.k8s.io", "kopf.dev"})
    if (resource.group == group) return false;
  return resource.kind() != "events";
}

void History::follow(const Resource& resource) {
  if (!is_recorded(resource)) return;
  Lock lock(mutex_);
  const auto [entry, is_new] = followed_.try_emplace(resource.kind(), Followed{resource, begin_});
  entry->second.failures = 0;
  if (is_new) watch(entry->first, entry->second);
}

void History::resume() {
  Lock lock(mutex_);
  for (auto& [kind, followed] : followed_)
    if (!followed.watching && followed.failures < watch_failures_max) watch(kind, followed);
}

void History::watch(const std::string& kind, Followed& followed) {
  followed.watching = true;
  ++followed.failures;
  http::StreamEvents events;
  events.on_start = [](int, const http::Headers&) {};
  events.on_body = [this, kind, lines = http::LineSplitter(event_line_bytes_max)](
                       std::string_view bytes) mutable {
    lines.push(bytes, [&](std::string_view line) { record(kind, line); });
  };
  events.on_end = [this, &followed](const Status&) {
    Lock lock(mutex_);
    followed.watching = false;
  };
  const auto target =
      fmt::format("{}?watch=true&resourceVersion={}", followed.resource.path(), followed.revision);
  client_.stream({.target = target, .timeout = 24h, .response_max = SIZE_MAX}, std::move(events));
}

void History::record(const std::string& kind, std::string_view line) {
  const auto event = json::parse_or_null(line);
  Change change = change_of(kind, event, ignores_);
  if (change.uid.empty()) return;  // an error
  const auto& object = json::at(event, "object");
  const bool is_lock =
      json::at(json::at(object, "metadata"), "annotations").find(leader_annotation);
  Lock lock(mutex_);
  followed_[kind].revision = change.revision;
  followed_[kind].failures = 0;
  if (is_lock) return;
  const auto before = current_.find(change.key);
  const bool same = change.type == Change::Type::modified && before != current_.end() &&
                    *before->second.change.fields == *change.fields;
  if (same) change.fields = before->second.change.fields;
  if (!same && !change.fields->empty()) {
    ++progress_;
    last_changed_ = change.key;
  }
  if (change.type == Change::Type::deleted)
    current_.erase(change.key);
  else
    current_[change.key] = {change, object};
  if (changes_.size() < recorded_changes_max) changes_.push_back(std::move(change));
}

uint64_t History::progress() const {
  Lock lock(mutex_);
  return progress_;
}

std::string History::last_changed() const {
  Lock lock(mutex_);
  return last_changed_.title();
}

std::vector<Change> History::changes() const {
  Lock lock(mutex_);
  auto sorted = changes_;
  lock.unlock();
  std::ranges::stable_sort(sorted, {}, &Change::revision);
  return sorted;
}

std::vector<Resource> History::resources() const {
  Lock lock(mutex_);
  std::vector<Resource> all;
  for (const auto& entry : followed_) all.push_back(entry.second.resource);
  return all;
}

uint64_t History::revision_of(const Key& key) const {
  Lock lock(mutex_);
  const auto found = current_.find(key);
  return found == current_.end() ? 0 : found->second.change.revision;
}

json::Value History::object(const Key& key) const {
  Lock lock(mutex_);
  const auto found = current_.find(key);
  return found == current_.end() ? json::Value() : found->second.object;
}

std::vector<json::Value> History::objects(std::string_view kind) const {
  Lock lock(mutex_);
  std::vector<json::Value> found;
  for (const auto& [key, current] : current_)
    if (key.kind == kind) found.push_back(current.object);
  return found;
}

}  // namespace shoal::operators
