// Tests the decoding of everything that a peer can send: Hello messages, answers and frames.

#include <gtest/gtest.h>

#include "actors/net/link/frame_codec.hpp"
#include "actors/net/link/hello.hpp"
#include "schema/model/walk/fuzz.hpp"

namespace shoal::link {
namespace {

std::vector<std::string> seeds() {
  Frame frame;
  frame.kind = FrameKind::request, frame.correlation = 8;
  frame.sender = "n1/raft", frame.target = "n2/raft", frame.payload = Bytes::copy("payload");
  std::vector<std::string> out = {encode(Answer(Welcome{})),
                                  encode(Answer(Refusal{RefusalReason::key, "not your key"})),
                                  encode(Answer(Joined{Bytes::copy("what it needs")})),
                                  encode_frame_header(frame) + std::string(frame.payload.view())};
  for (const auto purpose : {Purpose::control, Purpose::bulk, Purpose::join, Purpose::client})
    out.push_back(encode(Hello{protocol_version, "c1", "n1", purpose, Bytes::copy("token")}));
  return out;
}

// A decoded message must respect its limits, and must be unchanged after encoding and decoding it
// again.
bool hello_read(const std::string& bytes) {
  const auto read = decode_hello(bytes);
  if (!read.ok()) return false;
  EXPECT_LE(read->name.size(), name_max);
  EXPECT_LE(read->cluster.size(), name_max);
  EXPECT_LE(read->token.size(), join_token_max);
  const std::string again = encode(*read);
  const auto back = decode_hello(again);
  EXPECT_TRUE(back.ok()) << back.status().to_string();
  if (!back.ok()) return true;
  EXPECT_EQ(encode(*back), again);
  return true;
}

bool answer_read(const std::string& bytes) {
  const auto read = decode_answer(bytes);
  if (!read.ok()) return false;
  const std::string again = encode(*read);
  EXPECT_LE(again.size(), bytes.size() + 64);
  const auto back = decode_answer(again);
  EXPECT_TRUE(back.ok()) << back.status().to_string();
  if (!back.ok()) return true;
  EXPECT_EQ(encode(*back), again);
  return true;
}

// A decoded frame must respect its limits, and must be unchanged after encoding and decoding it.
bool frame_read(const std::string& bytes) {
  const auto read = decode_frame(Bytes::copy(bytes));
  if (!read.ok()) return false;
  EXPECT_LE(read->sender.size(), frame_path_max);
  EXPECT_LE(read->target.size(), frame_path_max);
  const std::string again = encode_frame_header(*read) + std::string(read->payload.view());
  const auto back = decode_frame(Bytes::copy(again));
  EXPECT_TRUE(back.ok()) << back.status().to_string();
  if (!back.ok()) return true;
  EXPECT_EQ(encode_frame_header(*back), encode_frame_header(*read));
  EXPECT_EQ(back->payload, read->payload);
  return true;
}

TEST(LinkFuzz, any_hello_answer_or_frame_is_decoded_or_refused) {
  const std::vector<std::string> words = {std::string(8, '\0'), std::string(8, '\xff'),
                                          std::string("\1\0\0\0\0\0\0\0", 8),
                                          std::string(600, 'n')};
  size_t hellos = 0, answers = 0, frames = 0, refused = 0;
  schema::Fuzz(11, seeds(), words).run(20'000, [&](const std::string& bytes) {
    const bool hello = hello_read(bytes);
    const bool answer = answer_read(bytes);
    const bool frame = frame_read(bytes);
    hellos += hello, answers += answer, frames += frame;
    refused += !hello && !answer && !frame;
    ASSERT_FALSE(testing::Test::HasFailure()) << testing::PrintToString(bytes);
  });
  EXPECT_GT(hellos, 100u);
  EXPECT_GT(answers, 100u);
  EXPECT_GT(frames, 100u);
  EXPECT_GT(refused, 1000u);
}

}  // namespace
}  // namespace shoal::link
