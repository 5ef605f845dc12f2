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
  EXPECT_EQ(session->next(log.store().window(), *log.cache(), 1000, {}).status().code(),
            Code::internal);
  EXPECT_EQ(WatchSession::open(watch_secrets_from(0), log.view()).status().code(), Code::internal);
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
