#include "node/runtime/images/blob_store.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "schema/codec/oci/digest.hpp"

namespace shoal::images {
namespace {

constexpr uint64_t no_limit = UINT64_MAX;
constexpr Duration never = std::chrono::hours(1), at_once = -std::chrono::hours(1);

StoredBlob blob_with(const std::string& content, const std::string& owner = "a") {
  return {owner, {oci::digest_of(content), content.size()}};
}

class Blobs : public testing::Test {
 protected:
  ~Blobs() override { std::filesystem::remove_all(folder_); }
  StoredBlob put(const std::string& content) {
    EXPECT_TRUE(store_.append(blob_with(content), 0, content, no_limit).ok());
    return blob_with(content);
  }

  const std::string folder_ = testing::TempDir() + "blobs-" + std::to_string(getpid());
  uint64_t reserve_ = 0;
  BlobStore store_{folder_, [this](uint64_t) { return reserve_; }};
};

TEST_F(Blobs, continue_where_an_upload_has_stopped) {
  const StoredBlob blob = blob_with("abcdef");
  EXPECT_EQ(*store_.append(blob, 3, "def", no_limit), 0u);
  EXPECT_EQ(*store_.append(blob, 0, "abc", no_limit), 3u);
  EXPECT_EQ(*store_.append(blob, 0, "abc", no_limit), 3u);
  EXPECT_EQ(*store_.append(blob, 0, "", no_limit), 3u);
  EXPECT_EQ(store_.read(blob, 0, 9).status().code(), Code::not_found);
  EXPECT_EQ(store_.append(blob, 3, "defg", no_limit).status().code(), Code::invalid);
  EXPECT_EQ(*store_.append(blob, 3, "def", no_limit), 6u);
  EXPECT_EQ(*store_.read(blob, 2, 3), "cde");
}

TEST_F(Blobs, cannot_be_forged_or_replaced) {
  const StoredBlob blob = blob_with("good");
  EXPECT_EQ(store_.append(blob, 0, "evil", no_limit).status().code(), Code::invalid);
  EXPECT_EQ(*store_.append(blob, 0, "", no_limit), 0u);
  put("good");
  EXPECT_EQ(*store_.append(blob, 0, "evil", no_limit), 4u);
  EXPECT_FALSE(store_.append({"a", {blob.blob.digest, 2}}, 0, "ev", no_limit).ok());
  EXPECT_EQ(*store_.read(blob, 0, 9), "good");
}

TEST_F(Blobs, belong_to_one_owner) {
  put("secret");
  EXPECT_EQ(*store_.append(blob_with("secret", "b"), 0, "", no_limit), 0u);
  EXPECT_EQ(store_.read(blob_with("secret", "b"), 0, 9).status().code(), Code::not_found);
}

TEST_F(Blobs, count_with_their_final_size_towards_the_limit) {
  const auto begin = [&](const std::string& owner, const std::string& seed) {
    return store_.append({owner, {oci::digest_of(seed), 1 << 20}}, 0, "x", 2 << 20).status().code();
  };
  EXPECT_EQ(begin("a", "1"), Code::ok);
  EXPECT_EQ(begin("a", "2"), Code::ok);
  EXPECT_EQ(begin("a", "3"), Code::forbidden);
  EXPECT_EQ(begin("b", "3"), Code::ok);
}

TEST_F(Blobs, leave_the_reserve_of_the_disk_free) {
  const StoredBlob blob = blob_with("abcdef");
  ASSERT_TRUE(store_.append(blob, 0, "abc", no_limit).ok());
  reserve_ = uint64_t{1} << 60;
  EXPECT_EQ(store_.append(blob, 3, "def", no_limit).status().code(), Code::forbidden);
  EXPECT_EQ(store_.append(blob_with("x"), 0, "x", no_limit).status().code(), Code::forbidden);
  reserve_ = 0;
  EXPECT_EQ(*store_.append(blob, 3, "def", no_limit), 6u);
}

TEST_F(Blobs, are_dropped_if_the_disk_has_damaged_them) {
  const StoredBlob blob = put("good");
  EXPECT_FALSE(store_.drop_if_damaged(blob));
  std::ofstream(store_.path(blob)) << "g00d";
  EXPECT_TRUE(store_.drop_if_damaged(blob));
  EXPECT_FALSE(store_.has(blob));
}

TEST_F(Blobs, are_dropped_after_a_read_error_only_if_another_node_has_them) {
  const StoredBlob blob = put(std::string(size_t(getpagesize()), 'x'));
  std::filesystem::remove(store_.path(blob));
  // This file has the size of a page, and reading it fails.
  std::filesystem::create_symlink("/sys/class/net/lo/speed", store_.path(blob));
  EXPECT_FALSE(store_.drop_if_damaged(blob));
  EXPECT_TRUE(store_.drop_if_damaged(blob, true));
  EXPECT_FALSE(store_.has(blob));
}

TEST_F(Blobs, are_collected_unless_something_may_need_them) {
  const StoredBlob needed = put("1"), released = put("2"), uploaded = put("3"), in_use = put("4");
  auto pin = store_.pin({in_use});
  store_.collect({needed}, {needed, released, in_use}, never, never);
  EXPECT_TRUE(store_.has(released));
  store_.collect({needed}, {needed}, never, at_once);
  EXPECT_FALSE(store_.has(released));
  EXPECT_TRUE(store_.has(needed) && store_.has(uploaded) && store_.has(in_use));
  pin.reset();
  ASSERT_TRUE(store_.append(blob_with("unfinished"), 0, "un", no_limit).ok());
  store_.collect({}, {}, at_once, at_once);
  EXPECT_TRUE(std::filesystem::is_empty(folder_));
}

}  // namespace
}  // namespace shoal::images
