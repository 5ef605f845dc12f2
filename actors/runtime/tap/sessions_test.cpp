#include "actors/runtime/tap/sessions.hpp"

#include <gtest/gtest.h>

namespace shoal::tap {
namespace {

class Tracing : public testing::Test {
 protected:
  Tracing() {
    wanted.session = "s";
    wanted.user = "alice";
    wanted.path = "n1/api";
    wanted.rate = 10;
  }
  Page poll() { return sessions.poll(wanted, now).value(); }
  void offer(int count, const std::string& actor = "n1/api", const std::string& type = "DoWrite") {
    for (int i = 0; i < count; ++i)
      sessions.offer(actor, type, now, [&] {
        ++described;
        Message message;
        message.actor = actor;
        message.content = content;
        return message;
      });
  }

  Sessions sessions;
  Poll wanted;
  MonoTime now{100s};
  std::string content;
  int described = 0;
};

TEST_F(Tracing, messages_above_the_rate_are_counted_and_not_decoded) {
  EXPECT_TRUE(poll().began);
  offer(25);
  now += 300ms;
  offer(5);
  const Page page = poll();
  EXPECT_FALSE(page.began);
  EXPECT_EQ(page.messages.size(), 13u);
  EXPECT_EQ(page.left_out, 17u);
  EXPECT_EQ(described, 13);
}

TEST_F(Tracing, a_message_is_kept_until_the_client_confirms_it) {
  poll();
  offer(3);
  EXPECT_EQ(poll().messages.size(), 3u);
  wanted.after = 2;
  const Page page = poll();
  ASSERT_EQ(page.messages.size(), 1u);
  EXPECT_EQ(page.messages[0].sequence, 3u);
}

TEST_F(Tracing, filters_by_path_and_type) {
  poll();
  offer(1, "n1/api/watches");
  EXPECT_EQ(described, 0);
  wanted.session = "below";
  wanted.recursive = true;
  wanted.types = {"do_write"};
  poll();
  offer(1, "n1/api-services");
  offer(1, "n1/api/watches", "DoWrites");
  offer(1, "n1/api/requests-0");
  const Page page = poll();
  ASSERT_EQ(page.messages.size(), 1u);
  EXPECT_EQ(page.messages[0].actor, "n1/api/requests-0");
  EXPECT_EQ(page.left_out, 0u);
}

TEST_F(Tracing, ends_without_polls_or_with_the_last_one) {
  poll();
  now += lease;
  offer(1);
  EXPECT_FALSE(sessions.empty());
  now += 1ms;
  offer(1);
  EXPECT_TRUE(sessions.empty());
  EXPECT_TRUE(poll().began);
  wanted.last = true;
  poll();
  EXPECT_TRUE(sessions.empty());
}

TEST_F(Tracing, another_user_cannot_read_the_session) {
  poll();
  offer(1);
  wanted.user = "eve";
  EXPECT_TRUE(poll().messages.empty());
}

TEST_F(Tracing, sessions_rates_and_memory_are_bounded) {
  for (const uint32_t rate : {0u, rate_max + 1}) {
    wanted.rate = rate;
    EXPECT_EQ(sessions.poll(wanted, now).status().code(), Code::bad_request);
  }
  wanted.rate = rate_max;
  content.assign(page_bytes_max, 'x');
  poll();
  offer(100);
  EXPECT_EQ(described, static_cast<int>(buffer_bytes_max / page_bytes_max));
  EXPECT_EQ(poll().messages.size(), 1u);
  for (size_t i = 1; i <= sessions_max; ++i) {
    wanted.session = std::to_string(i);
    EXPECT_EQ(sessions.poll(wanted, now).ok(), i < sessions_max);
  }
}

}  // namespace
}  // namespace shoal::tap
