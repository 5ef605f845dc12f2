// Two nodes in one process, over loopback with real TLS. The tests wait for events with a time
// limit.

#include <arpa/inet.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <iostream>
#include <thread>

#include "actors/net/link/hello.hpp"
#include "actors/net/link/link_faults.hpp"
#include "actors/net/link/test_links.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/actor/caller_runs.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/random.hpp"

namespace shoal::link {
namespace {

using namespace link::testing;

Frame frame(const std::string& payload) {
  Frame f;
  f.sender = "x/y";
  f.target = "n/raft";
  f.trace = TraceId{99};
  f.payload = Bytes::copy(payload);
  return f;
}

TEST(Link, a_fault_holds_frames_in_order_until_it_is_cleared) {
  Pair p;
  const auto faults = p.a.options.faults = std::make_shared<LinkFaults>();
  p.a.options.silence_max = p.b.options.silence_max = 1h;
  p.open();
  faults->set("b", {.ends = MonoTime::max(), .incoming = false});
  for (const char* text : {"1", "2"}) (void)p.a.links->send("b", frame(text), LinkClass::bulk);
  (void)p.b.links->send("a", frame("back"), LinkClass::bulk);
  p.a.await("frame b back");
  p.b.note("cleared");
  faults->clear("b");
  for (const char* note : {"cleared", "frame a 1", "frame a 2"}) p.b.await(note);
}

TEST(Link, a_frame_can_wait_for_the_next_one_but_not_forever) {
  Pair p;
  p.a.options.silence_max = p.b.options.silence_max = 1h;
  p.a.options.next_frame_wait_max = 100'000h;
  p.open();
  ASSERT_EQ(p.a.links->send_with_next("b", frame("waits")), Sent::queued);
  (void)p.a.links->send("b", frame("other lane"), LinkClass::bulk);
  p.b.await("frame a other lane");
  p.b.note("not yet");
  (void)p.a.links->send("b", frame("next"), LinkClass::control);
  for (const char* note : {"not yet", "frame a waits", "frame a next"}) p.b.await(note);
  for (int i = 0; i < 2; ++i) {
    ASSERT_EQ(p.b.links->send_with_next("a", frame("alone")), Sent::queued);
    p.a.await("frame b alone");
  }
}

// Runs `job` as the threads of the disk run Raft, so that it writes to the sockets itself.
void run_as_caller(const std::function<void()>& job) {
  struct Inline final : CallerRuns::Queue {
    void run_here(const void* job) override { (*static_cast<const std::function<void()>*>(job))(); }
    void wake_a_thread() override {}
  };
  CallerRuns woken;
  CallerRuns::defer(std::make_shared<Inline>(), &job);
  woken.run();
}

TEST(Link, threads_that_write_to_the_socket_themselves_keep_their_frames_whole_and_in_order) {
  constexpr size_t frames = 100;
  const auto payload = [](char sender, size_t i) {
    return std::string(i % 10 == 0 ? 600'000 + i : 1 + i, sender);
  };
  std::map<char, size_t> received;
  Pair p;
  p.a.options.silence_max = p.b.options.silence_max = 1h;
  p.b.on_frame = [&](const NodeName&, Frame frame) {
    const char sender = frame.payload.view().front();
    EXPECT_TRUE(frame.payload.view() == payload(sender, received[sender]++));
    if (received['x'] + received['y'] + received['z'] == 3 * frames) p.b.note("all");
  };
  p.open();
  const auto send_all = [&](char sender) {
    for (size_t i = 0; i < frames; ++i)
      EXPECT_EQ(p.a.links->send("b", frame(payload(sender, i)), LinkClass::bulk), Sent::queued);
  };
  const std::jthread x(run_as_caller, [&] { send_all('x'); });
  const std::jthread y(run_as_caller, [&] { send_all('y'); });
  send_all('z');
  p.b.await("all");
}

TEST(Link, a_flood_is_read_slowly_and_loses_nothing) {
  Pair p;
  p.a.options.silence_max = p.b.options.silence_max = 1h;
  p.b.options.limits_of = [](const NodeName&) { return PeerLimits{1 << 20, 4 << 20, 1000, 0s}; };
  p.open();
  const auto began = Steady::now();
  for (int i = 0; i < 20; ++i) (void)p.a.links->send("b", frame("small"), LinkClass::bulk);
  (void)p.a.links->send("b", frame("last"), LinkClass::bulk);
  for (int i = 0; i < 20; ++i) p.b.await("frame a small");
  p.b.await("frame a last");
  EXPECT_GE(Steady::now() - began, 200ms);  // each message is followed by the shortest pause
}

TEST(Link, idle_connections_do_not_keep_a_member_out) {
  Pair p;
  p.a.options.handshake_max = 1h;
  p.a.open(p.pins);
  p.b.open(p.pins);
  const sockaddr_in address{AF_INET, htons(p.a.links->port()), {htonl(INADDR_LOOPBACK)}};
  std::vector<int> idle;
  for (size_t i = 0; i < 3 * p.a.options.strangers_max; ++i) {
    idle.push_back(::socket(AF_INET, SOCK_STREAM, 0));
    ASSERT_EQ(::connect(idle.back(), reinterpret_cast<const sockaddr*>(&address), sizeof address),
              0);
  }
  p.b.links->remember(p.a.address());  // a does not know b's address, so only b can connect
  p.both_up("control");
  for (const int socket : idle) ::close(socket);
}

TEST(Link, killing_an_actor_of_the_links_reconnects_and_gives_no_evidence_of_death) {
  for (const bool first : {true, false}) {
    Pair p;
    p.open();
    const auto [node, other] = first ? std::pair(&p.a, &p.b) : std::pair(&p.b, &p.a);
    const NodeName &name = node->options.name, &peer = other->options.name;
    const auto system = System::create({.node = name, .clock = &system_clock()});
    system->run({}, node->links->actors());
    for (const std::string& path : {name + "/links/" + peer, name + "/peer-listener"}) {
      ASSERT_TRUE(eventually(
          [&] { return system->find(path).value_or(ActorView()).state == ActorState::running; }));
      ASSERT_TRUE(system->kill(path).ok());
      EXPECT_TRUE(other->await("down " + name + " control")
                      .starts_with("down " + name + " control closed"));
      other->await("up " + name + " control");
      p.both_up("control");
    }
    const auto has_actor = [&] { return system->find(name + "/links/" + peer).has_value(); };
    const PeerAddress address = other->address();
    node->links->forget(peer);
    node->await("down " + peer + " control forgotten");
    other->links.reset();  // or it would connect again, and get a new actor at once
    ASSERT_TRUE(eventually([&] {
      node->links->forget(peer);
      return !has_actor();
    }));
    node->links->remember(address);
    ASSERT_TRUE(eventually(has_actor));
  }
}

TEST(Link, an_exception_in_the_handler_of_a_frame_costs_one_connection) {
  Pair p;
  p.b.on_frame = [](const NodeName&, Frame) { throw std::runtime_error("broken"); };
  p.open();
  ASSERT_EQ(p.a.links->send("b", frame("x"), LinkClass::bulk), Sent::queued);
  EXPECT_EQ(p.b.await("down "), "down a bulk protocol exception: broken");
  p.b.await("up a bulk");
}

TEST(Link, frames_pass_both_ways_on_both_lanes) {
  Pair p;
  p.open();
  ASSERT_EQ(p.a.links->send("b", frame("hello b"), LinkClass::control), Sent::queued);
  p.b.await("frame a hello b");
  ASSERT_EQ(p.b.links->send("a", frame("hello a"), LinkClass::bulk), Sent::queued);
  p.a.await("frame b hello a");
}

TEST(Link, metrics_count_sent_received_and_lost_data) {
  metrics::Registry of_a, of_b;
  Pair p;
  p.a.options.metrics = &of_a;
  p.b.options.metrics = &of_b;
  p.open();
  auto sent = [&](Frame f) { return p.a.links->send("b", std::move(f), LinkClass::control); };
  ASSERT_EQ(sent(frame("12345")), Sent::queued);
  p.b.await("frame a 12345");
  auto count = [](metrics::Registry& registry, const char* name, const char* label,
                  const char* peer) {
    return registry.counters(name, "", {label}).with({peer}).value();
  };
  EXPECT_EQ(count(of_a, "etcd_network_peer_sent_bytes_total", "To", "b"), 5u);
  EXPECT_EQ(count(of_b, "etcd_network_peer_received_bytes_total", "From", "a"), 5u);
  auto& active = of_a.gauges("etcd_network_active_peers", "", {"Local", "Remote"});
  EXPECT_EQ(active.with({"a", "b"}).value(), 1);
  // The sender updates the gauge after it has written the frame, but before it reads another one.
  ASSERT_EQ(p.b.links->send("a", frame("back"), LinkClass::control), Sent::queued);
  p.a.await("frame b back");
  auto& queued = of_a.gauges("shoal_link_queued_bytes", "", {"peer", "lane"});
  EXPECT_EQ(queued.with({"b", "control"}).value(), 0);
  p.b.links.reset();
  p.a.await("down b control");
  EXPECT_EQ(active.with({"a", "b"}).value(), 0);
  auto& lost = of_a.counters("etcd_network_disconnected_peers_total", "", {"Local", "Remote"});
  EXPECT_EQ(lost.with({"a", "b"}).value(), 1u);
  EXPECT_EQ(sent(frame("12345")), Sent::refused_down);
  EXPECT_EQ(count(of_a, "etcd_network_peer_sent_failures_total", "To", "b"), 1u);
}

TEST(Link, a_large_frame_arrives_whole_and_a_larger_one_is_refused) {
  Pair p;
  p.a.options.frame_bytes_max = p.b.options.frame_bytes_max = 32 << 20;
  std::string big;
  Random random(1);
  while (big.size() < (20u << 20)) big += std::to_string(random.next());
  p.b.on_frame = [&](const NodeName&, Frame f) {
    EXPECT_EQ(reinterpret_cast<uintptr_t>(f.payload.data()) % 8, 0u);
    EXPECT_EQ(f.trace.value, 99u);
    EXPECT_EQ(f.target, "n/raft");
    p.b.note(f.payload.view() == big ? "whole" : "broken");
  };
  p.open();
  ASSERT_EQ(p.a.links->send("b", frame(big), LinkClass::bulk), Sent::queued);
  p.b.await("whole");
  EXPECT_EQ(p.a.links->send("b", frame(big + big), LinkClass::bulk), Sent::refused_size);
}

TEST(Link, both_ends_of_a_distant_link_see_the_progress_of_a_large_frame) {
  Pair p;
  std::atomic<int> ticks_of_a = 0, ticks_of_b = 0;
  const auto distant = [](auto& node, std::atomic<int>& ticks) {
    node.options.allowance = [&](const NodeName&) {
      if (++ticks == 2) node.note("distant");
      return Duration(1s);
    };
  };
  distant(p.a, ticks_of_a);
  distant(p.b, ticks_of_b);
  p.open();
  for (auto* node : {&p.a, &p.b}) node->await("distant");
  ASSERT_EQ(p.a.links->send("b", frame(std::string(20'000, 'x')), LinkClass::control),
            Sent::queued);
  p.b.await("part from a");
  p.a.await("part to b");
}

TEST(Link, a_request_ends_with_an_answer_a_refusal_a_timeout_or_a_link_failure) {
  Pair p;
  p.b.on_frame = [&](const NodeName& peer, Frame f) {
    if (f.payload.view() == "ask")
      p.b.links->respond(peer, f, Bytes::copy("yes"), LinkClass::control);
    if (f.payload.view() == "bad")
      p.b.links->respond(peer, f, Status(Code::conflict, "no"), LinkClass::control);
  };
  p.open();
  auto ask = [&](const std::string& what, Duration deadline) {
    p.a.links->request("b", frame(what), LinkClass::control, deadline, [&](Result<Frame> r) {
      p.a.note("answer " + (r.ok() ? std::string(r->payload.view()) : r.status().to_string()));
    });
  };
  ask("ask", 10s);
  EXPECT_EQ(p.a.await("answer"), "answer yes");
  ask("bad", 10s);
  EXPECT_EQ(p.a.await("answer"), "answer Conflict: no");
  ask("silence", 20ms);
  EXPECT_EQ(p.a.await("answer"), "answer Timeout: no answer in time");
  ask("silence", 1h);
  p.b.links.reset();
  EXPECT_EQ(p.a.await("answer"), "answer ServiceUnavailable: the link to b went down");
}

TEST(Link, a_slow_reader_causes_backpressure_and_loses_nothing) {
  Pair p;
  p.a.options.control_window_bytes = 64 * 1024;
  p.b.options.control_window_bytes = 64 * 1024;
  p.a.options.control_queue_bytes_max = 256 * 1024;
  struct {
    Mutex mutex;
    std::vector<Frame> held GUARDED_BY(mutex);
    bool hold GUARDED_BY(mutex) = true;
    size_t seen GUARDED_BY(mutex) = 0;
  } reader;
  p.b.on_frame = [&](const NodeName&, Frame f) {
    Lock lock(reader.mutex);
    ++reader.seen;
    if (reader.hold) reader.held.push_back(std::move(f));
  };
  p.open();
  size_t queued = 0;
  std::string body(1024, 'x');
  // The frames are never handled, so window and queue fill up.
  auto until = Steady::now() + timeout;
  for (int refused = 0; refused < 50 && Steady::now() < until;) {
    Sent sent = p.a.links->send("b", frame(body), LinkClass::control);
    queued += sent == Sent::queued;
    if (sent == Sent::refused_full) {
      ++refused;
      ::usleep(2000);
    }
  }
  {
    Lock lock(reader.mutex);
    EXPECT_LE(reader.seen, 64u);
    EXPECT_LE(queued, 64u + 256u + 16u);
    reader.hold = false;
    reader.held.clear();
  }
  until = Steady::now() + timeout;
  for (size_t now = 0; now < queued && Steady::now() < until; ::usleep(500)) {
    Lock lock(reader.mutex);
    now = reader.seen;
  }
  Lock lock(reader.mutex);
  EXPECT_EQ(reader.seen, queued);
}

TEST(Link, a_wrong_key_and_another_cluster_are_refused_with_a_reason) {
  Pair p;
  p.pins.owners[p.b.key.pin] = "c";
  p.a.open(p.pins);
  p.b.open(p.pins);
  p.a.links->remember(p.b.address());
  p.a.await("down b control wrong_peer");
  Pair q;
  q.b.options.cluster = "c2";
  q.a.open(q.pins);
  q.b.open(q.pins);
  q.a.links->remember(q.b.address());
  EXPECT_EQ(q.a.await("down b control"),
            "down b control handshake this node belongs to cluster c2");
}

int connect_plain(uint16_t port) {
  int fd = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_port = htons(port);
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  EXPECT_EQ(::connect(fd, reinterpret_cast<sockaddr*>(&at), sizeof at), 0);
  return fd;
}

TEST(Link, garbage_is_logged_once_and_the_links_keep_working) {
  Pair p;
  p.open();
  int fd = connect_plain(p.a.links->port());
  std::string garbage = "GET / HTTP/1.1\r\nHost: nobody\r\n\r\n";
  EXPECT_EQ(::write(fd, garbage.data(), garbage.size()), static_cast<ssize_t>(garbage.size()));
  EXPECT_NE(p.a.await("log link: closed a connection from 127.0.0.1:"), "");
  char buffer[256];
  while (::read(fd, buffer, sizeof buffer) > 0) {
  }
  ::close(fd);
  ASSERT_EQ(p.a.links->send("b", frame("still here"), LinkClass::control), Sent::queued);
  p.b.await("frame a still here");
}

TEST(Link, either_side_detects_a_stopped_peer_and_reconnects_when_it_returns) {
  for (bool end_the_one_that_connects : {false, true}) {
    Pair p;
    p.open();
    Node& ended = end_the_one_that_connects ? p.a : p.b;
    Node& left = end_the_one_that_connects ? p.b : p.a;
    ended.links.reset();
    left.await("down " + ended.options.name + " control refused");
    ended.open(p.pins);
    p.meet();
    ASSERT_EQ(left.links->send(ended.options.name, frame("again"), LinkClass::control),
              Sent::queued);
    ended.await("frame " + left.options.name + " again");
  }
}

struct UpAndDown {
  int up = 0, down = 0;
};

// Counts how often the control connection went up and down, after nothing has changed for a while.
// There is no event to wait for when a connection is kept.
UpAndDown settle(Pair& p) {
  constexpr auto quiet = std::chrono::milliseconds(100);  // many times reconnect_first
  size_t before = SIZE_MAX;
  for (size_t now = 0; now != before;) {
    before = now;
    std::this_thread::sleep_for(quiet);
    Lock lock(p.a.mutex);
    now = p.a.notes.size();
  }
  UpAndDown counted;
  Lock lock(p.a.mutex);
  for (const auto& note : p.a.notes) {
    counted.up += note.starts_with("up b control");
    counted.down += note.starts_with("down b control");
  }
  return counted;
}

TEST(Link, one_connection_survives_if_both_nodes_connect_at_once) {
  for (int round = 0; round < 5; ++round) {
    Pair p;
    p.a.options.second_waits = p.b.options.second_waits = {};
    p.open();
    const auto seen = settle(p);
    EXPECT_EQ(seen.up, 1);
    EXPECT_EQ(seen.down, 0);
    EXPECT_TRUE(p.a.links->is_up("b", LinkClass::control));
    EXPECT_TRUE(p.b.links->is_up("a", LinkClass::control));
  }
}

TEST(Link, the_node_that_knows_a_correct_address_connects) {
  for (bool greater_name_knows : {false, true}) {
    Pair p;
    p.a.open(p.pins);
    p.b.open(p.pins);
    Node& knows = greater_name_knows ? p.b : p.a;
    Node& moved = greater_name_knows ? p.a : p.b;
    moved.links->remember({knows.options.name, "127.0.0.1", 1});  // nobody listens on this port
    knows.links->remember(moved.address());
    knows.await("up " + moved.options.name + " control");
  }
}

TEST(Link, a_member_is_found_at_a_suggested_address) {
  Pair p;
  p.a.open(p.pins);
  p.b.open(p.pins);
  p.a.links->remember({"b", "127.0.0.1", 1});
  p.b.links->remember({"a", "127.0.0.1", 1});
  p.a.await("down b control refused");
  p.b.links->suggest({"", "127.0.0.1", p.a.links->port()});
  p.b.await("up a control");
}

TEST(Link, a_join_request_carries_a_token_and_gets_an_answer) {
  Pair p;
  p.a.open(p.pins);
  Node fresh("fresh");
  fresh.open({});
  auto join = [&](const KeyPin& pin, const std::string& token) {
    fresh.links->join(p.a.address(), pin, Bytes::copy(token), 10s, [&](Result<Bytes> r) {
      fresh.note("join " + (r.ok() ? std::string(r->view()) : r.status().to_string()));
    });
    return fresh.await("join");
  };
  EXPECT_EQ(join(p.a.key.pin, "let me in"), "join membership");
  EXPECT_EQ(join(p.a.key.pin, "guess"), "join Forbidden: no such token");
  EXPECT_EQ(join(p.b.key.pin, "let me in"),
            "join NotFound: the node at this address has an unknown key");
}

TEST(Link, a_join_may_be_answered_after_the_links_are_closed) {
  Pair p;
  p.a.open(p.pins);
  p.b.open({});
  p.b.links->join(p.a.address(), p.a.key.pin, Bytes::copy("later"), 10s,
                  [&](Result<Bytes> r) { p.b.note(r.ok() ? "joined" : "join failed"); });
  p.a.await("pending join");
  p.a.links.reset();
  p.a.pending_join(Bytes::copy("membership"));
  p.b.await("join failed");
}

TEST(Link, joins_over_the_rate_limit_are_asked_to_retry) {
  Pair p;
  p.a.options.joins_per_second_max = 0;
  p.a.open(p.pins);
  Node fresh("fresh");
  fresh.open({});
  fresh.links->join(p.a.address(), p.a.key.pin, Bytes::copy("let me in"), 10s,
                    [&](Result<Bytes> r) { fresh.note("join " + r.status().message()); });
  EXPECT_EQ(fresh.await("join"), "join too many joins at once; try again");
}

TEST(Link, a_killed_process_is_detected_at_once) {
  Pair p;
  int ports[2];
  ASSERT_EQ(::pipe2(ports, O_CLOEXEC), 0);
  pid_t child = ::fork();
  if (child == 0) {
    // The other node runs in its own process, which inherits no threads.
    p.b.open(p.pins);
    uint16_t port = p.b.links->port();
    if (::write(ports[1], &port, sizeof port) != sizeof port) ::_exit(1);
    ::pause();
    ::_exit(0);
  }
  uint16_t port = 0;
  ASSERT_EQ(::read(ports[0], &port, sizeof port), static_cast<ssize_t>(sizeof port));
  p.a.open(p.pins);  // after the fork, so that the child inherits no lock of its thread
  p.a.links->remember({"b", "127.0.0.1", port});
  p.a.await("up b control");
  auto begin = Steady::now();
  ::kill(child, SIGKILL);
  p.a.await("down b control refused");
  auto took = std::chrono::duration<double, std::milli>(Steady::now() - begin).count();
  std::cout << "SIGKILL to refused: " << took << " ms\n";
  ::waitpid(child, nullptr, 0);
  ::close(ports[0]);
  ::close(ports[1]);
}

double cpu_seconds() {
  timespec t{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
  return static_cast<double>(t.tv_sec) + static_cast<double>(t.tv_nsec) / 1e9;
}

TEST(Link, prints_performance_figures) {
  Pair p;
  std::atomic<size_t> back{0};
  p.b.on_frame = [&](const NodeName& peer, Frame f) {
    (void)p.b.links->send(peer, std::move(f), LinkClass::control);
  };
  p.a.on_frame = [&](const NodeName&, Frame) { ++back; };
  p.open();
  constexpr size_t count = 50'000;
  constexpr size_t window = 1024;
  Frame sent = frame(std::string(1024, 'x'));
  double cpu = cpu_seconds();
  auto begin = Steady::now();
  for (size_t i = 0; i < count;) {
    if (i - back < window && p.a.links->send("b", sent, LinkClass::control) == Sent::queued) {
      ++i;
    } else {
      std::this_thread::sleep_for(std::chrono::microseconds(50));
    }
  }
  while (back < count) std::this_thread::sleep_for(std::chrono::microseconds(50));
  double wall = std::chrono::duration<double>(Steady::now() - begin).count();
  std::cout << "1 KiB round trips: " << static_cast<size_t>(count / wall) << "/s, "
            << (cpu_seconds() - cpu) / count * 1e6 << " us CPU each, both ends\n";
}

}  // namespace
}  // namespace shoal::link
