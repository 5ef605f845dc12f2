#pragma once
// Peer holds the state for one other node: its two lanes, its addresses and reconnect timers,
// evidence of its death, and the requests that wait for its answers. Only the functions that send
// a frame may be called from another thread than the I/O thread.
//
// Both nodes of a pair try to connect, because only one of them may know the other's current
// address. If they do so at the same time, exactly one connection must survive. The node with the
// smaller name decides: it refuses the peer's connection if it has already sent a Hello on its own
// (accepts()), and closes its own otherwise. The node with the greater name accepts every
// connection. It also waits longer before it connects, which makes such collisions rare.

#include <map>
#include <memory>
#include <set>
#include <string>

#include "actors/net/link/hello.hpp"
#include "actors/net/link/lane.hpp"
#include "actors/net/link/links.hpp"

namespace shoal::link {

struct PeerMetrics;

// The state that all peers share.
struct PeerContext {
  asio::io_context& io;
  TlsContextPtr client_tls;
  const LinkOptions& options;
  const LinkCallbacks& callbacks;
  const Clock& clock;
  // Called when a member answers at an address where another one was expected.
  std::function<void(const PeerAddress&)> on_found;
  std::function<void(const std::string& line)> log;
};

class Peer : public std::enable_shared_from_this<Peer> {
 public:
  Peer(PeerContext context, NodeName name);
  ~Peer();
  // Sets the address and starts to connect. An established connection is kept.
  void set_address(const PeerAddress& address);
  void suggest(const PeerAddress& address);  // adds an address to try besides the known one
  void forget();
  void reconnect();  // closes both connections, as if they were lost
  // Whether a connection that this peer offers is to be adopted.
  bool accepts(LinkClass lane, const Connection& offered) const;
  // Uses a connection whose Hello was accepted.
  void adopt(LinkClass lane, std::shared_ptr<Connection> connection);

  void beats_began();

  Sent send(Frame frame, LinkClass lane);  // thread safe
  Sent send_with_next(Frame frame);        // thread safe; see RealLinks
  bool up(LinkClass lane) const { return state_of(lane).lane.up(); }
  void request(Frame frame, LinkClass lane, Duration deadline,
               std::function<void(Result<Frame>)> done);

 private:
  struct LaneState {
    LaneState(asio::io_context& io, size_t queue, size_t window, size_t frame)
        : lane(io, queue, window, frame), retry(io) {}
    Lane lane;
    ReadBudget budget;         // a new connection does not refill it
    ReadBudget connections;    // limits how often an untrusted peer connects
    MonoTime blocked_until{};  // no new connection is made or accepted before
    asio::steady_timer retry;
    std::shared_ptr<Connection> dialing;
    PeerAddress dialed;    // the address of the latest attempt
    bool greeted = false;  // `dialing` has sent its Hello, so the peer may have accepted it
    asio::steady_timer::time_point up_since{};
    asio::steady_timer::time_point dialed_at{};
    bool refused = false;  // the last report was that the peer refuses connections
    uint32_t dials = 0;
    Duration wait{};
    int tries_at_once = 0;           // remaining reconnects without delay after a lost connection
    std::set<std::string> failures;  // reported since the last connection, to suppress repeats
  };
  struct Pending {
    LinkClass lane;
    std::function<void(Result<Frame>)> done;
    std::unique_ptr<asio::steady_timer> deadline;
  };

  LaneState& state_of(LinkClass lane) { return lane == LinkClass::control ? control_ : bulk_; }
  const LaneState& state_of(LinkClass lane) const {
    return lane == LinkClass::control ? control_ : bulk_;
  }
  bool dials_first() const { return context_.options.client || context_.options.name < name_; }
  bool has_address() const { return address_.port != 0 || suggested_.port != 0; }
  bool is_blocked(const LaneState& state) const {
    return context_.clock.mono() < state.blocked_until;
  }
  void connect_now();
  const PeerAddress& next_address(LaneState& state) const;
  void dial(LinkClass lane);
  void dialed(LinkClass lane, Connection& connection);
  void dial_failed(LinkClass lane, Connection::CloseReason why, const std::string& text);
  void answered(LinkClass lane, const Bytes& message);
  void redial_later(LinkClass lane);
  void report(LinkClass lane, LinkDown down, const std::string& text);
  void probe();
  void probe_connected(std::shared_ptr<Tcp::socket> socket);
  void probe_again();
  bool wants_evidence() const { return !forgotten_ && !control_.lane.up() && probes_left_; }
  bool is_news(LinkClass lane, const std::string& failure);
  void lost(LinkClass lane, Connection::CloseReason why, const std::string& text);
  Sent queue(const Frame& frame, LinkClass lane);
  void message(LinkClass lane, Wire type, Bytes body);
  void note_progress(Connection& connection, Wire type);
  void update_limits();
  void deliver(Frame frame);
  void finish(uint64_t correlation, Result<Frame> result);
  void fail_pending(LinkClass lane, const std::string& why);
  const SuspicionOptions& suspicion_options() const;
  void tick();
  void tick_after(Duration period);
  bool beat();

  PeerContext context_;
  const NodeName name_;
  PeerAddress address_;
  PeerAddress suggested_;
  std::optional<PeerLimits> limits_;
  LaneState control_;
  LaneState bulk_;
  asio::steady_timer ticker_;
  asio::steady_timer probe_timer_;
  asio::steady_timer flush_timer_;  // for frames that wait for the next one
  std::atomic<bool> flush_timer_set_{false};
  int probes_left_ = 0;
  std::unique_ptr<Suspicion> suspicion_;
  bool suspected_ = false;
  uint64_t next_correlation_ = 1;
  std::map<uint64_t, Pending> pending_;
  bool forgotten_ = false;
  std::unique_ptr<PeerMetrics> metrics_;  // null without a metrics registry
};

}  // namespace shoal::link
