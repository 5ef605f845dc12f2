#pragma once
// WriteRecorder watches the log of a World. It appends the program's writes and the faults to a
// Story, and records the details that the checks need.

#include <set>

#include "tools/sdk/tester/cluster.hpp"
#include "tools/sdk/tester/state.hpp"

namespace shoal::tester {

// A cluster is at rest when nothing has happened for this long.
inline constexpr Duration quiet = 3s;

// The program has written one object, or has changed the config of an actor.
struct Write {
  // The key of the object in the store. Empty for an actor.
  std::string key;
  ObjectId object;
  bool creates = false;
  // The paths of the fields that an update has changed, without those that the scenario ignores.
  // Empty for a creation and a deletion.
  std::vector<std::string> fields = {};
  // Whether the scenario ignores the whole write.
  bool ignored = false;
};

// All times are simulated. Writes of Events count for nothing.
class WriteRecorder {
 public:
  // `user` is the name under which the program writes. The references must outlive the recorder.
  WriteRecorder(Cluster& cluster, const scenario::Scenario& scenario, std::string user,
                Story& story);
  ~WriteRecorder();

  // Notes that something has happened which the log does not show, so the cluster is not at rest.
  void note_activity() { active_at_ = cluster_.now(); }
  // Notes the actors of a decision. A change of a config counts as a write.
  void note_actors(const ObjectId& owner, const std::vector<external::DesiredActor>& actors);

  // The time of the last proposal of any controller, or of the last note_activity().
  MonoTime active_at() const { return active_at_; }
  // The time of the program's last write.
  MonoTime wrote_at() const { return wrote_at_; }

  // The program's writes, in their order. The list only grows.
  const std::vector<Write>& writes() const { return writes_; }
  // The writes from this position on. The next write invalidates the result.
  std::span<const Write> writes_from(size_t first) const {
    return std::span(writes_).subspan(first);
  }
  // The numbers that the World has given to the program's proposals.
  const std::vector<uint64_t>& proposals() const { return proposals_; }
  // The number of writes by anybody but the program.
  uint64_t foreign_commits() const { return foreign_commits_; }
  // Whether the program has written at a time when the cluster was at rest.
  bool timer_has_written() const { return timer_has_written_; }

  // Returns the primary objects, those that the program has written, and those with these keys,
  // without the fields that may differ by chance.
  State state(std::set<std::string> keys = {});

 private:
  using Fate = controllers::testing::Faults::Fate;
  void proposed(uint64_t number, const log::Transaction& transaction, Fate fate);
  void committed(const std::string& key, const objects::View& before);
  void record_update(const Stored& old, const Stored& next, Write& write);

  Cluster& cluster_;
  const scenario::Scenario& scenario_;
  std::string user_;
  Story& story_;
  MonoTime active_at_{};
  MonoTime wrote_at_{};
  std::vector<Write> writes_;
  State configs_;  // the last config of each actor
  std::vector<uint64_t> proposals_;
  uint64_t foreign_commits_ = 0;
  bool timer_has_written_ = false;
};

}  // namespace shoal::tester
