#pragma once
// History watches kinds of a test cluster and records all their changes after a revision. A kind
// can be added at any time, because the cluster keeps its changes. Thread safe.

#include "schema/base/mutex.hpp"
#include "tools/sdk/operators/runner/test_cluster.hpp"

namespace shoal::operators {

// Clients that elect a leader with a ConfigMap or with Endpoints put this annotation on them.
inline constexpr std::string_view leader_annotation = "control-plane.alpha.kubernetes.io/leader";

// False for Events, Leases, reviews and other kinds that say nothing about an operator's work.
bool is_recorded(const Resource& resource);

class History {
 public:
  History(const http::ClientOptions& access, uint64_t revision, IgnoresField ignores)
      : begin_(revision), ignores_(std::move(ignores)), client_(access) {}

  void follow(const Resource& resource);
  // Starts those watches again that have ended. Call it regularly.
  void resume();

  // Counts the changes, except those that affect only times and counters.
  uint64_t progress() const;
  std::string last_changed() const;  // the title of an object
  std::vector<Change> changes() const;
  std::vector<Resource> resources() const;
  // The following describe objects that exist now, and have changed since the first revision.
  uint64_t revision_of(const Key& key) const;  // 0 for others
  json::Value object(const Key& key) const;    // null for others
  std::vector<json::Value> objects(std::string_view kind) const;

 private:
  struct Followed {
    Resource resource;
    uint64_t revision = 0;  // of its last change
    bool watching = false;
    int failures = 0;
  };
  struct Current {
    Change change;
    json::Value object;
  };
  void watch(const std::string& kind, Followed& followed);
  void record(const std::string& kind, std::string_view line);

  const uint64_t begin_;
  const IgnoresField ignores_;
  mutable Mutex mutex_;
  std::map<std::string, Followed> followed_ GUARDED_BY(mutex_);
  std::vector<Change> changes_ GUARDED_BY(mutex_);
  std::map<Key, Current> current_ GUARDED_BY(mutex_);
  uint64_t progress_ GUARDED_BY(mutex_) = 0;
  Key last_changed_ GUARDED_BY(mutex_);
  http::Client client_;  // the last member, because its callbacks use the others
};

}  // namespace shoal::operators
