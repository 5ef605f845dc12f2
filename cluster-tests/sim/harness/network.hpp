#pragma once
// Network: the paths between the machines, and the connections that exist over them. Each process
// of a node gets its own Links (schema/base/link.hpp). A path may delay, lose, duplicate and
// reorder frames.
//
// Connections behave like those of actors/net/link. When a process dies, they are closed and then
// refused. When a path is blocked or a machine is silent, frames wait as they do in TCP; the
// receiver suspects its peer after suspect_after and closes the connection after close_after. Each
// end of a connection notices this by itself.
//
// Each machine is in a site. A path between two sites can have a Distance. It loses packets instead
// of frames, as a program sees it through TCP: a frame with a lost packet is late, and so are all
// frames behind it. Bandwidth is not limited.

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "cluster-tests/sim/harness/event_loop.hpp"
#include "schema/base/link.hpp"
#include "schema/base/random.hpp"

namespace shoal::sim {

// Far above the traffic of faults and clients. More than this indicates a message loop.
inline constexpr uint64_t deliveries_max = 100'000;  // in one simulated second

inline constexpr Duration suspect_after = 300ms;
inline constexpr Duration close_after = 3s;

struct PathQuality {
  Duration delay_min = 100us;
  Duration delay_max = 500us;
  uint64_t loss_permille = 0;
  uint64_t twice_permille = 0;
  uint64_t late_permille = 0;  // arrive again after up to `late_max`
  Duration late_max = 4s;
  bool reorder = false;
  bool operator==(const PathQuality&) const = default;
};

struct Distance {
  Duration round_trip{0};      // 0: the sites are as close as the machines of one site
  uint64_t loss_permille = 0;  // of the packets in each direction
};

class SimLinks;

class Network {
 public:
  Network(EventLoop& loop, Random random, std::vector<NodeName> nodes);

  // A process of this node begins; its links end with it.
  std::unique_ptr<SimLinks> open(const NodeName& node, LinkCallbacks callbacks);

  void set_blocked(const NodeName& from, const NodeName& to, bool blocked);
  void set_quality(PathQuality quality) { quality_ = quality; }
  void place(const NodeName& node, std::string site) { sites_[place_of(node)] = std::move(site); }
  void set_distance(Distance distance);  // between any two sites
  // Blocks all paths into and out of a site. Its machines keep running.
  void cut_off(const std::string& site);
  void heal();  // unblocks and repairs all paths; the distance stays
  bool blocked(const NodeName& from, const NodeName& to) const;
  // No path is impaired, and no node still waits for a bulk frame that was lost.
  bool good() const { return quality_ == PathQuality{} && loop_.now() >= bulk_loss_noticed_; }
  // The machine is paused or without power: it sends and receives nothing, and closes nothing. This
  // ends with resume() or with its next process.
  void silence(const NodeName& node);
  void resume(const NodeName& node);
  // Presents a token to the node `to`. The callback also runs if that node does not answer.
  void join(const NodeName& from, const NodeName& to, const JoinHello& hello,
            std::function<void(Result<Bytes>)> done);
  // Closes the connection between two live processes, and opens it again at once.
  void flap(const NodeName& a, const NodeName& b);
  uint64_t delivered() const { return delivered_; }
  // Whether more than deliveries_max frames arrived in one second. Delivery then stops.
  bool saw_message_storm() const { return message_storm_; }

 private:
  friend class SimLinks;
  struct Host {
    NodeName name;
    SimLinks* links = nullptr;  // of its process, if it has one
    uint64_t life = 0;
    bool silent = false;
  };
  // One direction between two machines, and the receiver's end of their connection.
  struct Path {
    bool blocked = false;
    Duration last_delivery{0};
    uint64_t connection = 0;  // 0: the receiver has none
    std::optional<Duration> silent_since;
    bool suspected = false;
    std::vector<Frame> held = {};  // until the silence ends
    // Only between distant sites, where each of the two connections waits for its own packets.
    Duration last_bulk_delivery{0};
    bool has_sent = false;  // since the last round of heartbeats
  };
  size_t place_of(const NodeName& node) const;
  Path& path(size_t from, size_t to) { return paths_[from * hosts_.size() + to]; }
  const Path& path(size_t from, size_t to) const { return paths_[from * hosts_.size() + to]; }
  bool carries(size_t from, size_t to) const;
  bool connected(size_t a, size_t b) const;  // both ends are open
  bool may_connect(size_t a, size_t b) const;

  void send(size_t from, size_t to, const Frame& frame, LinkClass link);
  bool is_distant(size_t from, size_t to) const;
  Duration one_way(size_t from, size_t to) const;  // what the distance adds to a packet's way
  Duration suspicion_limit(size_t from, size_t to) const;
  Duration cross(size_t from, size_t to, size_t bytes, LinkClass link);
  Duration retransmission_delay(bool is_last_packet);
  void suspect_during(size_t from, size_t to, Duration begin, Duration end);
  void send_distant_heartbeats();
  void deliver(size_t from, size_t to, const Frame& frame, uint64_t life);
  void closed(size_t node);
  // These schedule what follows from a change of paths, machines or processes.
  void update_all(size_t node);
  void update(size_t a, size_t b);
  void update_end(size_t from, size_t to);
  void check_silence(size_t from, size_t to);
  void hear_again(size_t from, size_t to);
  void connect(size_t a, size_t b);
  void close_end(size_t from, size_t to, LinkDown how);
  void report_down(size_t from, size_t to, LinkDown how);
  Duration delay();
  Duration up_to(Duration most);

  EventLoop& loop_;
  Random random_;
  std::vector<Host> hosts_;
  std::vector<Path> paths_;
  std::vector<std::string> sites_;  // of each host
  Distance distance_;
  bool sends_heartbeats_ = false;  // send_distant_heartbeats() has begun to repeat
  PathQuality quality_;
  Duration bulk_loss_noticed_{0};
  uint64_t connections_ = 0;
  uint64_t delivered_ = 0;
  Duration second_began_{0};
  uint64_t in_this_second_ = 0;
  bool message_storm_ = false;
};

// One process's end of the network.
class SimLinks final : public Links {
 public:
  SimLinks(Network& network, size_t place, LinkCallbacks callbacks);
  ~SimLinks() override;
  void remember(const PeerAddress&) override {}  // all addresses are known
  void forget(const NodeName&) override {}
  void beats_began() override;
  bool is_up(const NodeName& peer, LinkClass) const override;
  Sent send(const NodeName& peer, Frame frame, LinkClass) override;
  void request(const NodeName& peer, Frame frame, LinkClass, Duration deadline,
               std::function<void(Result<Frame>)> done) override;
  void respond(const NodeName& peer, const Frame& request, Result<Bytes> answer,
               LinkClass) override;
  void join(const PeerAddress&, const KeyPin&, Bytes, Duration,
            std::function<void(Result<Bytes>)> done) override;

 private:
  friend class Network;
  void receive(const NodeName& from, const Frame& frame);
  void finish(uint64_t correlation, Result<Frame> result);
  void fail_requests(const NodeName& peer);
  void beat();

  struct Waiting {
    NodeName peer;
    std::function<void(Result<Frame>)> done;
  };
  Network& network_;
  size_t place_;  // in the network
  LinkCallbacks callbacks_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::map<uint64_t, Waiting> waiting_;
  uint64_t next_correlation_ = 1;
  bool beating_ = false;
};

}  // namespace shoal::sim
