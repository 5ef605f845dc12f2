#include "tools/cli/leave_cluster.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "actors/cluster/identity/note_files.hpp"
#include "actors/cluster/rules/member.hpp"
#include "schema/base/text.hpp"

namespace shoal::cli {
namespace {

// The machine of the node a.
struct LeaveClusterTest : ::testing::Test {
  void SetUp() override {
    ASSERT_TRUE(mkdtemp(folder.data()));
    request = {.data_dir = folder + "/data", .volumes_dir = folder + "/volumes"};
    request.identity_dir = folder + "/keys";
    request.member_mark = folder + "/member";
    request.confirm = [this] {
      steps += "ask ";
      return answer;
    };
    request.say = [this](const std::string& line) {
      if (line.starts_with("warning")) {
        steps += "warn ";
        warnings += line;
      }
    };
    request.run_shoal = [this](const std::vector<std::string>& words) {
      if (words[0] == "status") return status;
      steps += "leave ";
      if (removes) cluster::save_removal_note(request.data_dir, {Code::gone, "removed"});
      return leaving;
    };
    write("data/VERSION", "");
    write("data/identity/node.key", "");
    write("data/identity/address", "a 10.0.0.1 7443\n");
    set_members("a b c");
  }
  void TearDown() override { std::filesystem::remove_all(folder); }

  void write(const std::string& path, std::string_view text) {
    const std::filesystem::path file = folder + "/" + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }
  // The second letter of a word is w for a witness, and e for a worker.
  void set_members(std::string_view words) {
    cluster::Members members;
    for (const auto word : split_at(words, ' ')) {
      const std::string name(word.substr(0, 1));
      members[name] = {.name = name,
                       .id = MemberId{1},
                       .pin = std::string(cluster::pin_bytes, name[0]),
                       .witness = word.ends_with('w'),
                       .worker = word.ends_with('e')};
    }
    write("data/identity/members", cluster::encode(members).view());
  }
  std::string run() {
    steps = "";
    const auto left = leave_cluster(request);
    error = left.status().message();
    return steps + (!left.ok() ? "refused" : *left ? "left" : "erase");
  }

  std::string folder = ::testing::TempDir() + "departure-XXXXXX";
  LeaveRequest request;
  Status answer;
  Result<remote::Finished> status = remote::Finished{1};
  Result<remote::Finished> leaving = remote::Finished{1, "", "shoal: there is no leader\n"};
  bool removes = false;
  std::string steps, warnings, error;
};

TEST_F(LeaveClusterTest, a_replica_or_a_witness_that_cannot_leave_is_erased_only_with_yes) {
  const Result<remote::Finished> failures[] = {leaving, remote::Finished{3, "", "b is down"},
                                               Status(Code::timeout, "too slow")};
  for (const char* members : {"a b c", "a b", "aw b c"})
    for (const auto& failure : failures) {
      set_members(members);
      leaving = failure;
      request.force = false;
      EXPECT_EQ(run(), "ask leave refused") << members;
      EXPECT_TRUE(error.ends_with("add --yes")) << error;
      request.force = true;
      EXPECT_EQ(run(), "ask leave warn erase") << members;
    }
}

TEST_F(LeaveClusterTest, a_member_with_replicated_data_is_erased_only_with_yes) {
  write("volumes/.ceph/id/osd/block", "");
  leaving = remote::Finished{};
  EXPECT_EQ(run(), "refused");
  request.force = true;
  EXPECT_EQ(run(), "ask leave left");
}

TEST_F(LeaveClusterTest, a_damaged_list_of_members_does_not_count_as_empty) {
  write("data/identity/members", "damaged");
  EXPECT_EQ(run(), "ask leave refused");
  EXPECT_NE(error.find("there is no leader"), std::string::npos) << error;
  EXPECT_NE(error.find("`shoal node remove a` on another node, then `shoal reset --yes`"),
            std::string::npos);
}

TEST_F(LeaveClusterTest, a_node_that_has_left_or_was_removed_is_erased) {
  leaving = remote::Finished{};
  EXPECT_EQ(run(), "ask leave left");
  leaving = remote::Finished{1};
  removes = true;
  EXPECT_EQ(run(), "ask leave left");
  EXPECT_EQ(run(), "ask erase");
}

TEST_F(LeaveClusterTest, a_worker_and_a_resumed_reset_get_their_warning_before_the_question) {
  set_members("ae b");
  EXPECT_EQ(run(), "warn ask erase");
  set_members("a b c");
  request.resumed = true;
  EXPECT_EQ(run(), "warn ask erase");
}

TEST_F(LeaveClusterTest, the_only_replica_is_erased_only_if_it_says_that_it_has_no_workers) {
  set_members("a");
  for (const bool has_list : {true, false}) {
    SCOPED_TRACE(has_list);
    if (!has_list) std::filesystem::remove(folder + "/data/identity/members");
    request.force = false;
    status = remote::Finished{1};
    EXPECT_EQ(run(), "refused");
    EXPECT_NE(error.find("--yes is right"), std::string::npos) << error;
    status = remote::Finished{0, R"({"nodes":[{}]})"};
    EXPECT_EQ(run(), "ask erase");
    status = remote::Finished{0, R"({"nodes":[{},{}]})"};
    EXPECT_EQ(run(), "refused");
    request.force = true;
    EXPECT_EQ(run(), "ask erase");
  }
}

TEST_F(LeaveClusterTest, a_node_that_has_never_entered_a_cluster_is_erased) {
  std::filesystem::remove(folder + "/data/VERSION");
  std::filesystem::remove(folder + "/data/identity/members");
  EXPECT_EQ(run(), "ask erase");
}

TEST_F(LeaveClusterTest, a_node_whose_data_is_not_mounted_is_erased_only_with_yes) {
  std::filesystem::remove_all(folder + "/data");
  for (const std::string trace : {"member", "data-cluster", "keys/cluster"}) {
    SCOPED_TRACE(trace);
    write(trace, "");
    request.resumed = false;
    request.force = false;
    EXPECT_EQ(run(), "refused");
    EXPECT_NE(error.find("mount it"), std::string::npos) << error;
    request.force = true;
    EXPECT_EQ(run(), "warn ask erase");
    request.force = false;
    request.resumed = true;  // a reset deletes the data before the marks
    EXPECT_EQ(run(), "ask erase");
    std::filesystem::remove(folder + "/" + trace);
  }
}

TEST_F(LeaveClusterTest, a_node_whose_identity_is_not_mounted_is_erased_only_with_yes) {
  std::filesystem::remove_all(folder + "/data/identity");
  std::filesystem::create_symlink(folder + "/disk/identity", folder + "/data/identity");
  EXPECT_EQ(run(), "refused");
  EXPECT_NE(error.find("mount it"), std::string::npos) << error;
  request.force = true;
  EXPECT_EQ(run(), "warn ask erase");
  request.force = false;
  request.resumed = true;  // a reset deletes the identity before the data
  EXPECT_EQ(run(), "ask erase");
}

TEST_F(LeaveClusterTest, volumes_are_named_before_the_question_and_a_no_changes_nothing) {
  for (char last = 'a'; last <= 'f'; ++last)
    write(std::string("volumes/pvc-") + last + "/file", "");
  answer = {Code::conflict, "no"};
  EXPECT_EQ(run(), "warn ask refused");
  EXPECT_TRUE(warnings.ends_with("pvc-d, pvc-e and 1 more")) << warnings;
}

}  // namespace
}  // namespace shoal::cli
