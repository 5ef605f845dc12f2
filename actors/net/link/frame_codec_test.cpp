#include "actors/net/link/frame_codec.hpp"

#include <gtest/gtest.h>

namespace shoal::link {
namespace {

std::string encoded_frame(const Frame& frame) {
  return encode_frame_header(frame) + std::string(frame.payload.view());
}

Frame sample_frame() {
  Frame f;
  f.kind = FrameKind::request;
  f.trace = TraceId{11};
  f.cause = 12;
  f.epoch = 13;
  f.correlation = 14;
  f.sender = "n1/raft";
  f.target = "n2/raft";
  f.payload = Bytes::copy("payload");
  return f;
}

TEST(Frame, comes_back_as_it_was_sent_with_an_aligned_payload) {
  auto back = decode_frame(Bytes::copy(encoded_frame(sample_frame())));
  ASSERT_TRUE(back.ok());
  EXPECT_EQ(back->kind, FrameKind::request);
  EXPECT_EQ(back->trace, TraceId{11});
  EXPECT_EQ(back->cause, 12u);
  EXPECT_EQ(back->epoch, 13u);
  EXPECT_EQ(back->correlation, 14u);
  EXPECT_EQ(back->sender, "n1/raft");
  EXPECT_EQ(back->target, "n2/raft");
  EXPECT_EQ(back->payload.view(), "payload");
  EXPECT_EQ(reinterpret_cast<uintptr_t>(back->payload.data()) % 8, 0u);
}

TEST(Frame, a_header_that_is_cut_short_is_refused) {
  const std::string header = encode_frame_header(sample_frame());
  for (size_t size = 0; size < header.size(); ++size)
    EXPECT_FALSE(decode_frame(Bytes::copy(header.substr(0, size))).ok()) << size;
}

TEST(Frame, a_failure_carries_the_whole_status_and_is_never_a_success) {
  const Status error(Code::invalid, "no", {.name = "web", .causes = {{"Required", "", "spec"}}});
  Frame failure = response_to(sample_frame(), error);
  EXPECT_EQ(failure.kind, FrameKind::failure);
  EXPECT_EQ(failure_in(failure), error);
  failure.payload = Bytes::copy(std::string("\0\0\0\0\1", 5) + std::string(11, '\0'));  // Code::ok
  EXPECT_EQ(failure_in(failure).code(), Code::internal);
}

TEST(Frame, paths_are_cut_at_their_bound) {
  Frame f = sample_frame();
  f.sender = std::string(frame_path_max + 100, 's');
  auto back = decode_frame(Bytes::copy(encoded_frame(f)));
  ASSERT_TRUE(back.ok());
  EXPECT_EQ(back->sender.size(), frame_path_max);
  EXPECT_EQ(back->payload.view(), "payload");
}

}  // namespace
}  // namespace shoal::link
