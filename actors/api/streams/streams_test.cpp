#include <gtest/gtest.h>

#include "actors/api/streams/link_rewriter.hpp"
#include "actors/api/streams/remote_command.hpp"
#include "schema/base/random.hpp"

namespace shoal::streams {
namespace {

using namespace std::string_literals;

api::PodSession piped_session() {
  api::PodSession session;
  session.input = session.output = true;
  return session;
}

std::string channel_text(const RemoteCommand::Output& out, char channel) {
  std::string text;
  for (const auto& message : out.to_client)
    if (message.payload.at(0) == channel) text += message.payload.substr(1);
  return text;
}

const std::string reply = "\x80\3\0\2\0\0\0\6\0\0\0\3zz"s, hello = "\0\0\0\3\0\0\0\5hello"s,
                  ping = "\x80\3\0\6\0\0\0\4\0\0\0\2"s, success = "\0\0\0\7\0\0\0\2{}"s,
                  go_away = "\x80\3\0\7\0\0\0\10\0\0\0\7\0\0\0\0"s;

TEST(RemoteCommand, reads_frames_that_are_split_anywhere) {
  const std::string frames = reply + hello + ping + hello + success + go_away;
  for (size_t step = 1; step <= frames.size(); ++step) {
    RemoteCommand command(piped_session());
    RemoteCommand::Output out;
    for (size_t at = 0; at < frames.size(); at += step)
      command.from_producer(frames.substr(at, step), out);
    EXPECT_EQ(channel_text(out, 1), "hellohello");
    EXPECT_EQ(channel_text(out, 3), "{}");
    EXPECT_EQ(out.to_producer, ping);
    EXPECT_TRUE(out.close);
  }
}

TEST(RemoteCommand, closes_standard_input_and_ignores_channels_that_are_not_open) {
  RemoteCommand command(piped_session());
  RemoteCommand::Output out;
  for (const auto& message :
       {"\0in"s, ""s, "\1x"s, "\4{}"s, "\77x"s, "\xff\77"s, "\xff\0"s, "\0late"s})
    command.from_client(message, out);
  EXPECT_EQ(out.to_producer, "\0\0\0\1\0\0\0\2in\0\0\0\1\1\0\0\0"s);
}

TEST(RemoteCommand, reports_a_failure_if_the_runtime_sends_no_result) {
  RemoteCommand command(piped_session());
  RemoteCommand::Output out;
  command.from_producer(hello, out);
  command.end(out);
  EXPECT_NE(channel_text(out, 3).find("\"Failure\""), std::string::npos);
}

std::string damaged(std::string text, Random& random) {
  for (int i = 0; i < 3; ++i) text[random.below(text.size())] = text[random.below(text.size())];
  return text.substr(0, random.below(text.size() + 1));
}

TEST(RemoteCommand, ends_with_a_result_after_any_input) {
  Random random(1);
  for (int round = 0; round < 20'000; ++round) {
    RemoteCommand command(piped_session());
    RemoteCommand::Output out;
    command.from_producer(damaged(reply + hello + ping + success + go_away, random), out);
    command.end(out);
    ASSERT_NE(channel_text(out, 3), "");
    ASSERT_EQ(channel_text(out, 2), "");
  }
}

const std::string page =
    R"(<A title="a > b" HREF = '/Up'>src="/x"</a><!-- <a href="/x"> --><img alt src=/i.png>)"
    R"(<script src="/s.js">x = '<a href="/x">'</script>)";

TEST(LinkRewriter, only_absolute_paths_of_the_same_server_get_the_prefix) {
  const LinkRewriter links{"/proxy", {"10.0.0.1:80"}};
  EXPECT_EQ(links.rewrite_url("/a?b"), "/proxy/a?b");
  EXPECT_EQ(links.rewrite_url("http://10.0.0.1:80/a"), "/proxy/a");
  for (const auto* kept : {"", "a/b", "#a", "//example.com/a", "https://example.com", "/proxy/a"})
    EXPECT_EQ(links.rewrite_url(kept), kept);
  EXPECT_EQ(links.rewrite_page(page),
            R"(<A title="a > b" HREF = '/proxy/Up'>src="/x"</a><!-- <a href="/x"> -->)"
            R"(<img alt src=/proxy/i.png><script src="/proxy/s.js">x = '<a href="/x">'</script>)");
}

TEST(LinkRewriter, a_damaged_page_loses_no_byte) {
  Random random(1);
  for (int round = 0; round < 20'000; ++round) {
    const std::string html = damaged(page, random);
    std::string rewritten = LinkRewriter{"~", {}}.rewrite_page(html);
    std::erase(rewritten, '~');
    ASSERT_EQ(rewritten, html);
  }
}

TEST(LinkRewriter, a_page_that_would_grow_too_much_is_not_changed) {
  std::string html;
  for (int i = 0; i < 10'000; ++i) html += "<a href=/>";
  const LinkRewriter links{"/" + std::string(1000, 'p'), {}};
  EXPECT_EQ(links.rewrite_page(html).size(), html.size());
}

}  // namespace
}  // namespace shoal::streams
