// Simulated connections report silence, closing and refusal as real ones do.

#include "cluster-tests/sim/harness/network.hpp"

#include <gtest/gtest.h>

namespace shoal::sim {
namespace {

class SimulatedLink : public testing::Test {
 protected:
  SimulatedLink() {
    pass(1s);
    at_a = at_b = "";
  }
  static LinkCallbacks recording(std::string& seen) {
    LinkCallbacks callbacks;
    callbacks.on_up = [&seen](const NodeName&, LinkClass) { seen += "up "; };
    callbacks.on_frame = [&seen](const NodeName&, const Frame&) { seen += "frame "; };
    callbacks.on_suspect = [&seen](const NodeName&, bool suspected, Duration) {
      seen += suspected ? "suspected " : "heard ";
    };
    callbacks.on_down = [&seen](const NodeName&, LinkClass, LinkDown how, const std::string&) {
      seen += how == LinkDown::silent   ? "silent "
              : how == LinkDown::closed ? "closed "
                                        : "refused ";
    };
    return callbacks;
  }
  void pass(Duration time) {
    const Duration end = loop.now() + time;
    for (; loop.next().value_or(end) < end; loop.run_due()) loop.advance(*loop.next());
    loop.advance(end);
  }

  EventLoop loop;
  Network network{loop, Random(1), {"a", "b"}};
  std::string at_a, at_b;
  std::unique_ptr<SimLinks> a = network.open("a", recording(at_a));
  std::unique_ptr<SimLinks> b = network.open("b", recording(at_b));
};

TEST_F(SimulatedLink, keeps_frames_during_a_short_cut) {
  network.set_blocked("b", "a", true);
  EXPECT_EQ(b->send("a", {}, LinkClass::control), Sent::queued);
  pass(1s);
  EXPECT_EQ(at_a, "suspected ");
  network.heal();
  pass(1s);
  EXPECT_EQ(at_a, "suspected frame heard ");
  EXPECT_EQ(at_b, "");
}

TEST(DistantLink, delays_the_frames_behind_a_lost_packet_and_keeps_their_order) {
  EventLoop loop;
  Network network(loop, Random(1), {"a", "b"});
  network.place("b", "far");
  network.set_distance({40ms, 10});
  std::vector<Duration> ways;  // of each frame; a frame contains the time at which it was sent
  Duration last_sent{0};
  LinkCallbacks receiver;
  receiver.on_frame = [&](const NodeName&, const Frame& frame) {
    const Duration sent(std::stoll(std::string(frame.payload.view())));
    EXPECT_GT(sent, last_sent);
    last_sent = sent;
    ways.push_back(loop.now() - sent);
  };
  const auto a = network.open("a", {}), b = network.open("b", receiver);
  for (Duration at = 1s; at < 101s; at += 10ms)
    loop.at(at, [&] {
      Frame frame;
      frame.payload = Bytes::copy(std::to_string(loop.now().count()));
      EXPECT_EQ(a->send("b", frame, LinkClass::control), Sent::queued);
    });
  for (; loop.now() < 110s; loop.run_due()) loop.advance(*loop.next());

  ASSERT_EQ(ways.size(), 10'000u);
  EXPECT_GE(std::ranges::min(ways), 20ms);
  // One frame in a hundred waits for 240 ms, and holds up the next 23.
  EXPECT_NEAR(std::ranges::count_if(ways, [](Duration way) { return way >= 260ms; }), 100, 60);
  EXPECT_NEAR(std::ranges::count_if(ways, [](Duration way) { return way > 21ms; }), 2200, 700);
}

TEST_F(SimulatedLink, delivers_nothing_to_a_paused_machine_until_it_resumes) {
  network.silence("b");
  pass(4s);
  EXPECT_EQ(at_a, "suspected silent ");
  EXPECT_EQ(at_b, "");
  network.resume("b");
  pass(1s);
  EXPECT_EQ(at_a, "suspected silent up ");
  EXPECT_TRUE(at_b == "suspected silent up " || at_b == "closed up ") << at_b;
}

TEST_F(SimulatedLink, is_refused_when_the_process_dies) {
  b.reset();
  pass(10ms);
  EXPECT_EQ(at_a, "closed refused ");
}

TEST_F(SimulatedLink, is_only_silent_when_the_power_fails) {
  network.silence("b");
  b.reset();
  pass(4s);
  EXPECT_EQ(at_a, "suspected silent ");
}

}  // namespace
}  // namespace shoal::sim
