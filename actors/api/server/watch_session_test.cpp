#include "actors/api/server/watch_session.hpp"

#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"

namespace shoal::api {
namespace {

Call watch_secrets_from(uint64_t version) {
  return testing::call("GET", "/api/v1/secrets", "",
                       {{"watch", "true"}, {"resourceVersion", std::to_string(version)}});
}

TEST(WatchSession, an_unreadable_object_is_an_error_and_not_a_deletion) {
  testing::Log log;
  log.write(
      testing::call("POST", "/api/v1/namespaces/default/secrets", R"({"metadata":{"name":"s"}})"));
  auto session = WatchSession::open(watch_secrets_from(log.view().revision().value), log.view());
  log::Transaction damage;
  damage.writes.push_back({.key = "/secrets/default/s", .uid = "u", .body = Bytes::copy("x")});
  ASSERT_TRUE(log.commit(std::move(damage)).committed());
  EventCache encoded;
  EXPECT_EQ(session->next(log.store().window(), *log.cache(), encoded, 1000, {}).status().code(),
            Code::internal);
  EXPECT_EQ(WatchSession::open(watch_secrets_from(0), log.view()).status().code(), Code::internal);
}

// The Secret a is created, gains and loses a label, and is deleted. Then b is created.
class SecretWatchTest : public ::testing::Test {
 protected:
  SecretWatchTest() {
    const std::string secrets = "/api/v1/namespaces/default/secrets";
    log_.write(testing::call("POST", secrets, R"({"metadata":{"name":"a"}})"));
    log_.write(testing::call("PATCH", secrets + "/a", R"({"metadata":{"labels":{"l":"1"}}})"));
    log_.write(testing::call("PATCH", secrets + "/a", R"({"metadata":{"labels":null}})"));
    log_.write(testing::call("DELETE", secrets + "/a"));
    log_.write(testing::call("POST", secrets, R"({"metadata":{"name":"b"}})"));
  }
  WatchSession open(const char* labels, const char* fields = "", ResponseFormat format = {},
                    const char* path = "/api/v1/secrets") {
    Call watch = testing::call("GET", path, "",
                               {{"watch", "true"},
                                {"resourceVersion", start_},
                                {"labelSelector", labels},
                                {"fieldSelector", fields}});
    watch.response_format = format;
    return *WatchSession::open(watch, log_.view());
  }
  Bytes next(WatchSession& session, EventCache& encoded) {
    return *session.next(log_.store().window(), *log_.cache(), encoded, SIZE_MAX, {});
  }
  std::string events(EventCache& encoded, const char* labels, const char* fields = "",
                     ResponseFormat format = {}, const char* path = "/api/v1/secrets") {
    WatchSession session = open(labels, fields, format, path);
    return std::string(next(session, encoded).view());
  }

  testing::Log log_;
  const std::string start_ = std::to_string(log_.view().revision().value);
  EventCache shared_;
};

TEST_F(SecretWatchTest, other_watches_do_not_change_the_events_of_a_watch) {
  for (const char* labels : {"", "l=1", "!l"})
    for (const ResponseFormat& format : {ResponseFormat{},
                                         {Media::protobuf},
                                         {Media::json, As::table},
                                         {Media::json, As::partial_metadata},
                                         {Media::json, As::partial_metadata, meta_v1beta1}}) {
      EventCache own;
      EXPECT_EQ(events(shared_, labels, "", format), events(own, labels, "", format)) << labels;
    }
}

TEST_F(SecretWatchTest, equal_watches_share_a_chunk_and_then_see_later_changes) {
  WatchSession first = open(""), second = open("");
  const Bytes chunk = next(first, shared_);
  EXPECT_TRUE(next(first, shared_).empty());
  log_.write(testing::call("DELETE", "/api/v1/namespaces/default/secrets/b"));
  EXPECT_EQ(static_cast<const void*>(next(second, shared_).data()), chunk.data());
  EXPECT_EQ(second.events(), 5u);
  EXPECT_EQ(std::ranges::count(next(second, shared_).view(), '\n'), 1);
}

TEST_F(SecretWatchTest, watches_of_other_namespaces_and_names_share_no_chunk) {
  EXPECT_NE(events(shared_, "", "", {}, "/api/v1/namespaces/default/secrets"), "");
  EXPECT_EQ(events(shared_, "", "", {}, "/api/v1/namespaces/other/secrets"), "");
  EXPECT_EQ(events(shared_, "", "", {}, "/api/v1/watch/namespaces/default/secrets/c"), "");
}

TEST_F(SecretWatchTest, a_watch_of_one_name_reads_no_other_object) {
  log::Transaction damage;
  damage.writes.push_back({.key = "/secrets/default/c", .uid = "u", .body = Bytes::copy("x")});
  ASSERT_TRUE(log_.commit(std::move(damage)).committed());
  auto session =
      WatchSession::open(testing::call("GET", "/api/v1/namespaces/default/secrets", "",
                                       {{"watch", "true"}, {"fieldSelector", "metadata.name=b"}}),
                         log_.view());
  ASSERT_TRUE(session.ok());
  EXPECT_EQ(std::ranges::count(next(*session, shared_).view(), '\n'), 1);
}

TEST_F(SecretWatchTest, a_name_selects_alone_and_with_other_requirements) {
  EXPECT_EQ(std::ranges::count(events(shared_, "", "metadata.name=a"), '\n'), 4);
  EXPECT_EQ(std::ranges::count(events(shared_, "", "metadata.name!=a"), '\n'), 1);
  EXPECT_EQ(std::ranges::count(events(shared_, "l=1", "metadata.name=a"), '\n'), 2);
  EXPECT_EQ(events(shared_, "", "metadata.name=a,type=other"), "");
}

TEST(EventCache, is_emptied_beyond_its_limit) {
  const Call watch = watch_secrets_from(1);
  EventCache encoded;
  encoded.add(watch, {1}, "ADDED", std::string(EventCache::bytes_max, 'x'));
  encoded.add(watch, {2}, "ADDED", "x");
  EXPECT_TRUE(encoded.find(watch, {1}, "ADDED"));
  encoded.add(watch, {3}, "ADDED", "x");
  EXPECT_FALSE(encoded.find(watch, {1}, "ADDED"));
  EXPECT_EQ(encoded.bytes(), 1u);
}

TEST(WatchSession, a_version_from_a_restore_with_a_later_clock_has_expired) {
  store::Store store;
  for (uint64_t epoch : {1, 2})
    store.apply({epoch}, {1}, *log::encode_entry({epoch}, wall_from_unix_ns(1), {}));
  const objects::View view(store.snapshot(), std::make_shared<objects::Cache>());
  const uint64_t now = view.revision().value;
  EXPECT_TRUE(WatchSession::open(watch_secrets_from(now + 1000), view).ok());
  EXPECT_EQ(
      status_answer(WatchSession::open(watch_secrets_from(2 * now), view).status(), {}).status,
      410);
}

}  // namespace
}  // namespace shoal::api
