// Runs the decisions about Ceph's disks under the random faults of a seed. Ceph is a model: a write
// needs two disks, and waits for the slowest one that is up.

#include "node/replicated/rules/sick_disks.hpp"

#include <gtest/gtest.h>

#include "schema/base/random.hpp"

namespace shoal::sim {
namespace {

struct ModelDisk {
  bool runs = true;
  int32_t write_ms = 5;
  int64_t read_errors = 0;
  bool operator==(const ModelDisk&) const = default;
};
constexpr ModelDisk working_disk;
constexpr ModelDisk disk_faults[] = {
    {.runs = false}, {.write_ms = 3000}, {.write_ms = 1500}, {.write_ms = 200}, {.read_errors = 9}};

struct ModelPool {
  ModelPool() {
    for (const char* name : {"a", "b", "c"}) {
      status.disks.emplace_back().uuid = name;
      status.disks.back().node = status.nodes.emplace_back().disk = name;
    }
  }

  bool is_up(size_t i) const { return disks[i].runs && status.disks[i].takenOutAt == 0; }
  int count_up() const { return is_up(0) + is_up(1) + is_up(2); }

  // Like a real check, it observes the disks anew, without the verdicts of the last one.
  void check() {
    const auto before = status.disks;
    ++status.health.checkedAt;
    status.health.copies = count_up();
    for (size_t i = 0; i < disks.size(); ++i) {
      auto& seen = status.disks[i];
      if (disks[i] == working_disk) status.nodes[i].recoveredFrom = seen.takenOutAt;
      seen.up = is_up(i);
      seen.dispensable = status.health.copies == 3;
      seen.writeMilliseconds = seen.up ? disks[i].write_ms : 0;
      seen.readErrors = seen.up ? disks[i].read_errors : 0;
      seen.takenOutAt = 0;
      seen.fault.clear();
    }
    replicated::judge_disks(before, status);
  }

  std::array<ModelDisk, 3> disks;
  replicated::StoragePoolStatus status;
};

TEST(SimulatedDisks, writes_avoid_one_sick_disk_and_always_keep_two) {
  constexpr int seeds = 200, faults_per_seed = 50, checks_per_fault = 2;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Random random(seed);
    ModelPool pool;
    for (int fault = 0; fault < faults_per_seed; ++fault) {
      SCOPED_TRACE("seed " + std::to_string(seed) + ", fault " + std::to_string(fault));
      for (ModelDisk& disk : pool.disks)
        disk =
            random.next() % 3 ? working_disk : disk_faults[random.next() % std::size(disk_faults)];
      for (int check = 0; check < checks_per_fault; ++check) pool.check();

      const auto running = std::ranges::count(pool.disks, true, &ModelDisk::runs);
      ASSERT_GE(pool.count_up(), std::min<int>(running, 2));
      if (std::ranges::count(pool.disks, working_disk) < 2) continue;
      for (size_t i = 0; i < pool.disks.size(); ++i)
        ASSERT_EQ(pool.is_up(i), pool.disks[i] == working_disk) << "disk " << i;
    }
  }
}

}  // namespace
}  // namespace shoal::sim
