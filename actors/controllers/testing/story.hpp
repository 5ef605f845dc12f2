#pragma once
// Stories are text files with tests. Each block consists of a command with its input, a line "----"
// and the expected result. A blank line ends the result. Lines with "#" are comments. Run the test
// with REWRITE=1 to write the current results into the file.
//
//   given                              creates objects in short YAML (notation.hpp) as they are
//   reconcile [full] C NS/NAME         prints controller C's plan for an object
//   step C NS/NAME                     the same, then writes each unit and prints refusals
//   run [DURATION]                     runs all controllers until they are at rest, or that long
//   patch KIND NS/NAME                 applies a merge patch in YAML as an administrator
//   status KIND NS/NAME                applies a merge patch to the status, without admission
//   delete KIND NS/NAME [background|foreground|orphan]
//   drop KIND NS/NAME                  deletes an object, ignoring its finalizers
//   crash                              crashes all controllers' actors
//   kubelet on|off                     whether a node runs the pods (World::set_kubelet)
//   leader on|off                      whether the cluster has a leader, for `run`
//   load MILLICORES                    the CPU that all pods use together (World::set_load)
//   advance DURATION                   advances the time while nothing runs
//   show KIND [NS/NAME] [PATH ...]     prints objects, optionally only the fields below PATH
//   count KIND [PATH]                  counts objects, optionally by the value of PATH
//
// A whole test: TEST(ReplicaSet, stories) { EXPECT_EQ(failed_stories("testdata", rows), ""); }

#include <span>
#include <string>
#include <string_view>

#include "actors/controllers/testing/world.hpp"

namespace shoal::controllers::testing {

// More commands, by their first word. They get the current state and the remaining words.
using Questions =
    std::map<std::string, std::string (*)(const objects::View&, const std::vector<std::string>&)>;

class StoryRunner {
 public:
  explicit StoryRunner(std::span<const ControllerRow> rows, uint64_t seed = 1, Faults faults = {});
  // Runs one command with its input. Returns the result, which is empty or ends with a newline.
  std::string run(const std::string& block, const Questions& questions = {});
  World& world() { return world_; }

 private:
  using Words = std::vector<std::string>;
  std::string given(const std::string& body);
  std::string reconcile(Words words, bool write);
  std::string patch(const Words& words, const std::string& body, bool status);
  std::string remove(const Words& words);
  std::string show(const Words& words);
  std::string count(const Words& words);
  std::string control(const Words& words);

  std::vector<ControllerRow> rows_;
  World world_;
  Random random_;
  std::map<std::string, LastPlan> last_;
  std::map<std::string, FactTimes> times_;
};

// Runs every .txt file of the folder. Returns an empty string if all results were as expected,
// otherwise the differences. A folder without stories is an error, too.
std::string failed_stories(const std::string& folder, std::span<const ControllerRow> rows,
                           const Questions& questions = {});

}  // namespace shoal::controllers::testing
