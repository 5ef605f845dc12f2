#include "actors/controllers/job/job.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/job/index_set.hpp"
#include "actors/controllers/job/job_progress.hpp"
#include "actors/controllers/job/orphan_pods.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(Job, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<JobController>(), row<OrphanPodController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(Job, counts_stop_at_the_largest_number) {
  batch::Job job;
  job.status.succeeded = job.status.failed = INT32_MAX;
  JobPods pods;
  for (const char* phase : {"Succeeded", "Failed"}) {
    core::Pod pod;
    pod.metadata.finalizers.emplace_back(tracking_finalizer);
    pod.status.phase = phase;
    pods.emplace_back().value = std::make_shared<const core::Pod>(std::move(pod));
  }
  const JobProgress progress = progress_of(job, pods);
  EXPECT_EQ(progress.succeeded, INT32_MAX);
  EXPECT_EQ(progress.failed, INT32_MAX);
}

std::string normalized(std::string_view text, int32_t completions) {
  return IndexSet::parse(text, completions).text();
}

TEST(IndexSet, has_the_format_of_kubernetes) {
  EXPECT_EQ(normalized("0-2,5,7-8", 10), "0-2,5,7,8");
  EXPECT_EQ(normalized("7,3-4,5,0", 10), "0,3-5,7");
  EXPECT_EQ(normalized("2-20,30", 10), "2-9");
  EXPECT_EQ(normalized("x,1,-3,4-2,,9-", 10), "1");
  EXPECT_EQ(normalized("", 10), "");
}

TEST(IndexSet, merges_ranges_that_touch_or_overlap) {
  IndexSet set = IndexSet::parse("0-1,3,6-9", 20);
  set.add(2);
  EXPECT_EQ(set.text(), "0-3,6-9");
  set.add(IndexSet::parse("2-7,12", 20));
  EXPECT_EQ(set.text(), "0-9,12");
  EXPECT_EQ(set.size(), 11);
}

TEST(IndexSet, finds_indexes) {
  const IndexSet set = IndexSet::parse("0-3,5,8-9", 20);
  EXPECT_TRUE(set.contains(0) && set.contains(3) && set.contains(5) && set.contains(9));
  EXPECT_FALSE(set.contains(4) || set.contains(7) || set.contains(10));
  EXPECT_EQ(set.first_missing(0), 4);
  EXPECT_EQ(set.first_missing(5), 6);
  EXPECT_EQ(set.size_of_intersection(IndexSet::parse("2-5,9,11", 20)), 4);
  EXPECT_EQ(set.size_of_intersection({}), 0);
}

}  // namespace
}  // namespace shoal::controllers
