#pragma once
// WatchSession computes the events of one watch from the store's watch window: the initial events
// if requested, and then every change that matches the filter, once and in order. It has no socket
// and no clock; WatchActor calls it. Pure.

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "actors/api/access/request/options.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/rest/filter.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::api {

// The actual timeout is up to twice as long.
inline constexpr shoal::Duration watch_timeout_min = std::chrono::minutes(30);
inline constexpr shoal::Duration bookmark_every = std::chrono::seconds(60);

// Keeps encoded events, so that the watches of a node encode each of them only once. Watches that
// ask for the same events, such as those of an agent on each node, also share whole chunks.
class EventCache {
 public:
  // All events of a watch from one position to another.
  struct Chunk {
    Bytes text;
    uint64_t events = 0;
    Revision through;
  };

  static constexpr size_t bytes_max = 8u << 20;  // beyond this, the next event empties the cache

  // `type` must be a string literal. find() returns null for an unknown event.
  const std::string* find(const Call& watch, Revision change, std::string_view type) const;
  void add(const Call& watch, Revision change, std::string_view type, std::string_view text);
  // `selection` is equal for watches of a kind that select the same objects.
  const Chunk* find_chunk(const Call& watch, Revision after, std::string_view selection) const;
  void add_chunk(const Call& watch, Revision after, std::string_view selection, Chunk chunk);
  size_t bytes() const { return bytes_; }

 private:
  using Key =
      std::tuple<uint64_t, const schema::Kind*, Media, As, std::string_view, std::string_view>;
  struct Event {
    schema::KindPtr kind;  // keeps its address from being reused
    std::string text;
  };
  struct SharedChunk {
    schema::KindPtr kind;
    Bytes selection;  // the key points to it
    Chunk chunk;
  };
  static Key key_of(const Call& watch, Revision revision, std::string_view text);

  std::map<Key, Event> events_;
  std::map<Key, SharedChunk> chunks_;
  size_t bytes_ = 0;
};

class WatchSession {
 public:
  // Returns an error for invalid options, or `expired` if the requested version is not available
  // any more.
  static Result<WatchSession> open(const Call& call, const objects::View& view);

  // Returns the next part of the stream, with about `bytes_max` bytes at most; empty if there is
  // nothing to send. Returns `expired` if the client is too slow and events are not available any
  // more. Then send error_chunk() and end the watch.
  // Changes after `until` are left for later.
  Result<Bytes> next(const store::WatchWindow& window, objects::Cache& cache, EventCache& encoded,
                     size_t bytes_max, WallTime now, Revision until = {UINT64_MAX});
  // Returns a bookmark with the current position, or an empty string if the client did not request
  // bookmarks.
  std::string bookmark(WallTime now);
  std::string error_chunk(const Status& status) const;

  const Call& call() const { return call_; }
  // Replaces the kind of the objects by another form of the same kind.
  void set_kind(schema::KindPtr kind) { call_.kind = std::move(kind); }
  const std::optional<int64_t>& timeout_s() const { return options_.timeout_s; }
  Revision position() const { return position_; }
  uint64_t events() const { return events_; }  // sent so far, without bookmarks

 private:
  WatchSession(const Call& call, ListOptions options, Filter filter)
      : call_(call), options_(std::move(options)), filter_(std::move(filter)) {}
  Result<std::string> encode_next(const store::WatchWindow& window, objects::Cache& cache,
                                  EventCache& encoded, size_t bytes_max, WallTime now,
                                  Revision until);
  void take_initial(const objects::View& view);
  void append_initial(std::string& out, size_t bytes_max, WallTime now);
  std::string_view event_type(const store::Change& change, objects::Cache& cache) const;
  void append_change(const store::Change& change, objects::Cache& cache, EventCache& encoded,
                     std::string& out, WallTime now);
  void append(std::string_view type, const schema::Box& object, std::string& out, WallTime now);
  std::string print_bookmark(bool initial_end, WallTime now);

  Call call_;
  ListOptions options_;
  Filter filter_;
  std::string prefix_;
  std::string selection_;                 // the prefix, the name and the selectors
  Revision position_;                     // all changes up to here have been checked
  std::vector<objects::BoxPtr> initial_;  // not sent yet, in reverse order
  bool initial_end_due_ = false;          // a bookmark must be sent after the initial events
  uint64_t events_ = 0;
  bool first_row_ = true;  // only the first event of a table contains the column definitions
};

}  // namespace shoal::api
