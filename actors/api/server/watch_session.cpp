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

Result<WatchSession> WatchSession::open(const Call& call, const objects::View& view) {
  SHOAL_ASSIGN(auto options, list_options(call.query, true));
  SHOAL_ASSIGN(auto filter, Filter::make(*call.kind, options));
  if (!call.target.name.empty()) filter.only(call.target.name);
  WatchSession session(call, std::move(options), std::move(filter));
  session.prefix_ = objects::prefix_of(*call.kind, call.target.namespace_);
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
  view.each(*call_.kind, call_.target.namespace_, [&](const objects::BoxPtr& box) {
    if (filter_.matches(*call_.kind, *box)) initial_.push_back(box);
    return true;
  });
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

// Determines the type of the event. An object can start or stop matching the filter without being
// created or deleted. If it stops matching, the event contains its previous state with the version
// of the change.
void WatchSession::append_change(const store::Change& change, objects::Cache& cache,
                                 std::string& out, WallTime now) {
  const auto& kind = *call_.kind;
  auto after = cache.get(kind, change.after);
  if (after && filter_.everything())
    return append(change.before ? "MODIFIED" : "ADDED", *after, out, now);
  auto before = cache.get(kind, change.before);
  bool was = before && filter_.matches(kind, *before);
  bool is = after && filter_.matches(kind, *after);
  if (is) return append(was ? "MODIFIED" : "ADDED", *after, out, now);
  if (!was) return;
  schema::Box last = before->clone();
  objects::metadata_of(kind, last).resourceVersion = std::to_string(change.revision.value);
  append("DELETED", last, out, now);
}

Result<std::string> WatchSession::next(const store::WatchWindow& window, objects::Cache& cache,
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
      append_change(change, cache, out, now);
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
