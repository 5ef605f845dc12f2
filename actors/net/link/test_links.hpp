#pragma once
// For the tests of this folder: nodes in one process, over loopback with real TLS.

#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <map>

#include "actors/net/link/links.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::link::testing {

using Steady = std::chrono::steady_clock;
inline constexpr auto timeout = std::chrono::seconds(20);

template <class Condition>
bool eventually(Condition holds) {
  for (const auto until = Steady::now() + timeout; Steady::now() < until; ::usleep(200))
    if (holds()) return true;
  return false;
}

struct Pins {
  std::map<KeyPin, NodeName> owners;
  NodeName owner(const KeyPin& pin) const {
    auto at = owners.find(pin);
    return at == owners.end() ? "" : at->second;
  }
};

struct Node {
  explicit Node(NodeName name) : key(*make_node_key()) { options.name = std::move(name); }

  void open(const Pins& pins) {
    options.key = key;
    if (options.cluster.empty()) options.cluster = "c1";
    options.log = [this](const std::string& line) { note("log " + line); };
    LinkCallbacks callbacks = base(pins);
    auto made = make_links(options, std::move(callbacks));
    ASSERT_TRUE(made.ok()) << made.status().to_string();
    links = std::move(*made);
    options.listen_port = links->port();
  }

  LinkCallbacks base(const Pins& pins) {
    LinkCallbacks callbacks;
    callbacks.on_frame = [this](const NodeName& peer, Frame frame) {
      if (on_frame) return on_frame(peer, std::move(frame));
      note("frame " + peer + " " + std::string(frame.payload.view().substr(0, 40)));
    };
    callbacks.on_progress = [this](const NodeName& peer, bool incoming) {
      note((incoming ? "part from " : "part to ") + peer);
    };
    callbacks.on_up = [this](const NodeName& peer, LinkClass lane) {
      note("up " + peer + (lane == LinkClass::control ? " control" : " bulk"));
    };
    callbacks.on_down = [this](const NodeName& peer, LinkClass lane, LinkDown down,
                               const std::string& text) {
      static const char* const names[] = {"closed",    "refused",  "silent",   "wrong_peer",
                                          "handshake", "protocol", "forgotten"};
      note("down " + peer + (lane == LinkClass::control ? " control " : " bulk ") +
           names[static_cast<int>(down)] + " " + text);
    };
    callbacks.is_pinned = [pins](const KeyPin& pin) { return pins.owner(pin); };
    callbacks.on_join = [this](JoinHello hello, std::function<void(Result<Bytes>)> answer) {
      if (hello.token.view() == "later") {
        pending_join = std::move(answer);
        return note("pending join");
      }
      if (hello.token.view() != "let me in") {
        return answer(Status(Code::forbidden, "no such token"));
      }
      answer(Bytes::copy("membership"));
    };
    return callbacks;
  }

  PeerAddress address() const { return {options.name, "127.0.0.1", links->port()}; }

  void note(const std::string& line) {
    Lock lock(mutex);
    notes.push_back(line);
    all_notes += line + "\n";
    changed.notify_all();
  }
  // Waits for a note that begins with `prefix`. Removes it and all earlier ones.
  std::string await(const std::string& prefix) {
    Lock lock(mutex);
    std::string found;
    changed.wait_for(lock, timeout, [&]() REQUIRES(mutex) {
      for (size_t i = 0; i < notes.size(); ++i) {
        if (notes[i].rfind(prefix, 0) != 0) continue;
        found = notes[i];
        notes.erase(notes.begin(), notes.begin() + static_cast<ptrdiff_t>(i) + 1);
        return true;
      }
      return false;
    });
    EXPECT_NE(found, "") << "never saw: " << prefix;
    return found;
  }

  LinkOptions options;
  NodeKey key;
  std::function<void(const NodeName&, Frame)> on_frame;
  std::function<void(Result<Bytes>)> pending_join;
  Mutex mutex;
  ConditionVariable changed;
  std::vector<std::string> notes GUARDED_BY(mutex);
  std::string all_notes GUARDED_BY(mutex);  // also those that await() has removed
  std::unique_ptr<RealLinks> links;  // destroyed first, because its callbacks use the other members
};

struct Pair {
  Pair() { pins.owners = {{a.key.pin, "a"}, {b.key.pin, "b"}}; }
  void open() {
    a.open(pins);
    b.open(pins);
    meet();
  }
  void meet() {
    a.links->remember(b.address());
    b.links->remember(a.address());
    for (auto* lane : {"control", "bulk"}) both_up(lane);
  }
  void both_up(const std::string& lane) {
    for (auto l : {LinkClass::control, LinkClass::bulk})
      ASSERT_TRUE(eventually([&] { return a.links->is_up("b", l) && b.links->is_up("a", l); }))
          << lane;
  }
  Pins pins;
  Node a{"a"};
  Node b{"b"};
};

}  // namespace shoal::link::testing
