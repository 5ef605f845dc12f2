// Runs the files of testdata/, which are written in the notation of testing/notation.hpp.
#include "storage/raft/testing/notation.hpp"

#include <gtest/gtest.h>

namespace shoal::raft {
namespace {

// The file of a story must not record a violation, not even after REWRITE=1.
golden::Run story_without_violations() {
  return [run = testing::new_story()](const golden::Block& block) {
    const std::string result = run(block);
    EXPECT_EQ(result.find("VIOLATION"), result.npos) << block.text << result;
    return result;
  };
}

TEST(Raft, stories_have_the_expected_results) {
  EXPECT_EQ(golden::check_folder("testdata", story_without_violations), "");
}

}  // namespace
}  // namespace shoal::raft
