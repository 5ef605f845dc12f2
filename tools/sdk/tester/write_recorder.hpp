#pragma once
// WriteRecorder watches the log of a World. It appends the program's writes and the faults to a
// Story, and records the details that the checks need.

#include <set>

#include "tools/sdk/tester/cluster.hpp"
#include "tools/sdk/tester/state.hpp"

namespace shoal::tester {

// A cluster is at rest when nothing has happened for this long.
inline constexpr Duration quiet = 3s;

// The program has written one object. Fields that the scenario ignores are left out.
struct Write {
  std::string key;  // empty: the object is an actor
  ObjectId object;
  bool creates = false;
  std::vector<std::string> fields = {};  // that it has changed
  bool ignored = false;                  // the scenario ignores all of it
};

class WriteRecorder {
 public:
  // `user` is the name under which the program writes.
  WriteRecorder(Cluster& cluster, const scenario::Scenario& scenario, std::string user,
                Story& story);
  ~WriteRecorder();

  void note_activity() { active_at_ = cluster_.now(); }
  // A change of the config of an actor counts as a write.
  void note_actors(const ObjectId& owner, const std::vector<external::DesiredActor>& actors);
  MonoTime active_at() const { return active_at_; }
  MonoTime wrote_at() const { return wrote_at_; }  // the program's last write

  const std::vector<Write>& writes() const { return writes_; }
  const std::vector<uint64_t>& proposals() const { return proposals_; }  // the program's numbers
  uint64_t foreign_commits() const { return foreign_commits_; }
  // Whether the program has written at a time when the cluster was at rest.
  bool timer_has_written() const { return timer_has_written_; }
  // The primary objects, those that the program has written, and those with these keys, without
  // the fields that may differ by chance.
  State state(std::set<std::string> keys = {});

 private:
  using Fate = controllers::testing::Faults::Fate;
  void proposed(uint64_t n, const log::Transaction& transaction, Fate fate);
  void committed(const std::string& key, const objects::View& before);

  Cluster& cluster_;
  const scenario::Scenario& scenario_;
  std::string user_;
  Story& story_;
  MonoTime active_at_{}, wrote_at_{};
  std::vector<Write> writes_;
  State configs_;  // of actors
  std::vector<uint64_t> proposals_;
  uint64_t foreign_commits_ = 0;
  bool timer_has_written_ = false;
};

}  // namespace shoal::tester
