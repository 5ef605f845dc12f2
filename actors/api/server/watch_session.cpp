#include "actors/api/server/watch_session.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/print.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view initial_events_end = "k8s.io/initial-events-end";

// A restore makes the revision jump (actors/cluster/recovery/new_epoch.hpp). A version that is
// further ahead than a replica can lag comes from another restore, on a machine with a later clock.
bool is_of_another_restore(uint64_t version, const objects::View& view) {
  constexpr uint64_t lag_max = 1u << 20;
  return view.snapshot().cluster_epoch() > ClusterEpoch{1} &&
         version > view.revision().value + lag_max;
}

}  // namespace

EventCache::Key EventCache::key_of(const Call& watch, Revision revision, std::string_view text) {
  const auto& [media, as, version] = watch.response_format;
  return {revision.value, watch.kind.get(), media, as, version, text};
}

const std::string* EventCache::find(const Call& watch, Revision change,
                                    std::string_view type) const {
  const auto found = events_.find(key_of(watch, change, type));
  return found == events_.end() ? nullptr : &found->second.text;
}

void EventCache::add(const Call& watch, Revision change, std::string_view type,
                     std::string_view text) {
  if (bytes_ > bytes_max) *this = {};
  events_.emplace(key_of(watch, change, type), Event{watch.kind, std::string(text)});
  bytes_ += text.size();
}

const EventCache::Chunk* EventCache::find_chunk(const Call& watch, Revision after,
                                                std::string_view selection) const {
  const auto found = chunks_.find(key_of(watch, after, selection));
  return found == chunks_.end() ? nullptr : &found->second.chunk;
}

void EventCache::add_chunk(const Call& watch, Revision after, std::string_view selection,
                           Chunk chunk) {
  if (bytes_ > bytes_max) *this = {};
  bytes_ += selection.size() + chunk.text.size();
  const Bytes own = Bytes::copy(selection);
  chunks_.emplace(key_of(watch, after, own.view()), SharedChunk{watch.kind, own, std::move(chunk)});
}

Result<WatchSession> WatchSession::open(const Call& call, const objects::View& view) {
  SHOAL_ASSIGN(auto options, list_options(call.query, true));
  SHOAL_ASSIGN(auto filter, Filter::make(*call.kind, options));
  if (!call.target.name.empty()) filter.only(call.target.name);
  WatchSession session(call, std::move(options), std::move(filter));
  session.prefix_ = objects::prefix_of(*call.kind, call.target.namespace_);
  for (const std::string& part : {session.prefix_, call.target.name,
                                  session.options_.label_selector, session.options_.field_selector})
    session.selection_ += std::to_string(part.size()) + ":" + part;
  SHOAL_ASSIGN(auto version, parse_version(session.options_.resource_version));
  if (is_of_another_restore(version, view))
    return expired("resource version " + std::to_string(version) +
                   " is from before the cluster was restored");
  bool any = session.options_.resource_version.empty() || version == 0;
  // Without a version, a watch starts with the existing objects, otherwise with the changes after
  // that version. sendInitialEvents requests the existing objects in both cases, followed by a
  // bookmark.
  bool wants_initial =
      session.options_.send_initial_events || (any && !query_has(call.query, "sendInitialEvents"));
  const objects::ReadCheck reads;
  if (wants_initial) session.take_initial(view);
  SHOAL_TRY(reads.status());
  session.initial_end_due_ = session.options_.send_initial_events && session.options_.bookmarks;
  session.position_ = wants_initial || any ? view.revision() : Revision{version};
  return session;
}

void WatchSession::take_initial(const objects::View& view) {
  const auto take = [&](const objects::BoxPtr& box) {
    if (box && filter_.matches(*call_.kind, *box)) initial_.push_back(box);
    return true;
  };
  const std::string& namespace_ = call_.target.namespace_;
  if (const auto key = filter_.only_key(*call_.kind, namespace_); !key.empty())
    take(view.get(*call_.kind, namespace_, objects::split_key(key).name));
  else
    view.each(*call_.kind, namespace_, take);
  std::reverse(initial_.begin(), initial_.end());
}

void WatchSession::append(std::string_view type, const schema::Box& object, std::string& out,
                          WallTime now) {
  ++events_;
  out += print_event(type, *call_.kind, object,
                     {call_.response_format, include_object(call_.query), now}, first_row_);
  first_row_ = false;
}

void WatchSession::append_initial(std::string& out, size_t bytes_max, WallTime now) {
  while (!initial_.empty() && out.size() < bytes_max) {
    append("ADDED", *initial_.back(), out, now);
    initial_.pop_back();
  }
}

// Returns an empty type if the watch does not see the change. An object can start or stop matching
// the filter without being created or deleted.
std::string_view WatchSession::event_type(const store::Change& change,
                                          objects::Cache& cache) const {
  if (!filter_.may_match(change.key())) return {};
  const auto matches = [&](const store::ObjectPtr& object) {
    if (!filter_.needs_content()) return object != nullptr;
    const auto box = cache.get(*call_.kind, object);
    return box && filter_.matches(*call_.kind, *box);
  };
  const bool matched = matches(change.before);
  if (matches(change.after)) return matched ? "MODIFIED" : "ADDED";
  return matched ? "DELETED" : "";
}

void WatchSession::append_change(const store::Change& change, objects::Cache& cache,
                                 EventCache& encoded, std::string& out, WallTime now) {
  const std::string_view type = event_type(change, cache);
  if (type.empty()) return;
  if (const std::string* text = encoded.find(call_, change.revision, type)) {
    ++events_;
    out += *text;
    return;
  }
  const bool deleted = type == "DELETED";
  const auto object = cache.get(*call_.kind, deleted ? change.before : change.after);
  if (!object) return;  // the caller's ReadCheck has the error
  const size_t start = out.size();
  if (deleted) {
    // The event contains the previous state, with the version of the change.
    schema::Box last = object->clone();
    objects::metadata_of(*call_.kind, last).resourceVersion = std::to_string(change.revision.value);
    append(type, last, out, now);
  } else {
    append(type, *object, out, now);
  }
  // The rows of a table depend on the time and on the watch.
  if (call_.response_format.as != As::table)
    encoded.add(call_, change.revision, type, std::string_view(out).substr(start));
}

Result<Bytes> WatchSession::next(const store::WatchWindow& window, objects::Cache& cache,
                                 EventCache& encoded, size_t bytes_max, WallTime now,
                                 Revision until) {
  const bool shares =
      initial_.empty() && !initial_end_due_ && call_.response_format.as != As::table;
  const auto* known = shares ? encoded.find_chunk(call_, position_, selection_) : nullptr;
  if (known && known->through <= until) {
    position_ = known->through;
    events_ += known->events;
    return known->text;
  }

  const Revision after = position_;
  const uint64_t events_before = events_;
  SHOAL_ASSIGN(const std::string text, encode_next(window, cache, encoded, bytes_max, now, until));
  // An empty chunk says that there are no newer changes, which does not stay true.
  if (text.empty()) return Bytes();
  Bytes chunk = Bytes::copy(text);
  if (shares)
    encoded.add_chunk(call_, after, selection_, {chunk, events_ - events_before, position_});
  return chunk;
}

Result<std::string> WatchSession::encode_next(const store::WatchWindow& window,
                                              objects::Cache& cache, EventCache& encoded,
                                              size_t bytes_max, WallTime now, Revision until) {
  std::string out;
  append_initial(out, bytes_max, now);
  if (!initial_.empty()) return out;
  if (initial_end_due_) {
    initial_end_due_ = false;
    out += print_bookmark(true, now);
  }
  const objects::ReadCheck reads;
  while (out.size() < bytes_max) {
    auto changes = window.changes_since(position_, prefix_);
    if (!changes.ok())
      return expired("too old resource version: " + std::to_string(position_.value) + " (" +
                     std::to_string(window.horizon().value) + ")");
    for (const auto& change : changes->changes) {
      if (change.revision > until) break;
      append_change(change, cache, encoded, out, now);
      SHOAL_TRY(reads.status());
      if (out.size() < bytes_max) continue;
      position_ = change.revision;
      return out;
    }
    const Revision through = std::min(changes->through, until);
    if (through <= position_) break;
    position_ = through;
  }
  return out;
}

std::string WatchSession::print_bookmark(bool initial_end, WallTime now) {
  schema::Box object(*call_.kind->structure);
  auto& metadata = objects::metadata_of(*call_.kind, object);
  metadata.resourceVersion = std::to_string(position_.value);
  if (initial_end) metadata.annotations[initial_events_end] = "true";
  std::string out;
  append("BOOKMARK", object, out, now);
  return out;
}

std::string WatchSession::bookmark(WallTime now) {
  if (!options_.bookmarks || !initial_.empty() || initial_end_due_) return {};
  return print_bookmark(false, now);
}

std::string WatchSession::error_chunk(const Status& status) const {
  return print_error_event(status, call_.response_format);
}

}  // namespace shoal::api
