#pragma once
// Connection is a TLS connection that transfers messages in the format of wire.hpp. It knows
// nothing about peers or frames. It keeps itself alive until it is closed. Any thread may call
// write(), add(), flush() and writable(); everything else, and all events, belong to the I/O
// thread. For this folder only, because it includes Asio.

#include <array>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "actors/net/http/tls_channel.hpp"
#include "actors/net/link/link_faults.hpp"
#include "actors/net/link/wire.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/link.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::link {

namespace asio = boost::asio;
using Tcp = asio::ip::tcp;
using TlsContextPtr = std::shared_ptr<const http::TlsContext>;

constexpr size_t stranger_message_max = 8192;      // applies until the Hello is accepted
constexpr size_t chunk_bytes = 256 * 1024;         // larger frames are split into parts
constexpr size_t distant_chunk_bytes = 16 * 1024;  // so that a slow path still shows progress
constexpr size_t peer_message_max = chunk_bytes;   // applies afterwards
constexpr size_t write_buffer_max = 256 * 1024;    // small messages are collected up to this size
constexpr size_t read_buffer_bytes = 16 * 1024;    // the size of one read from the socket
// A fault may delay this many bytes, which is more than one frame in each direction.
constexpr size_t held_bytes_max = 160 << 20;

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  enum class CloseReason : uint8_t { local, closed, refused, protocol, silent };
  struct Events {
    std::function<void()> on_ready;  // TLS is established and pin() is set
    std::function<void(Wire, Bytes)> on_message;
    std::function<void()> on_writable;  // the write buffer has space again
    // Called once, as the last callback.
    std::function<void(CloseReason, const std::string&)> on_closed;
  };

  Connection(asio::io_context& io, TlsContextPtr tls, Duration handshake_max);
  // A callback may call this function, although it replaces that callback.
  void set_events(Events events) { events_ = std::make_shared<Events>(std::move(events)); }
  // Small segments pass any path, also one that silently drops packets below the interface's MTU.
  enum class Segments : uint8_t { normal, small };
  void connect(const Tcp::endpoint& to, Segments segments = Segments::normal);
  // Call this before connect(). Does nothing for loopback, or if the machine lacks the address.
  void bind_source(const std::string& host);
  void accept(Tcp::socket socket);
  // Call this from on_message. The next message is read after this time.
  void pause(Duration length) { pause_ = length; }
  // Call this after the handshake. It cancels the handshake's deadline, and allows messages of up
  // to `message_max` bytes.
  void trust(size_t message_max);
  void allow(size_t message_max) { message_max_ = message_max; }
  // Adapts the connection to a long path that loses packets. Only the first call does anything.
  void set_distant();
  bool is_distant() const { return distant_; }  // thread safe
  // Lets the faults of the link to `peer` delay messages from now on. `faults` may be null.
  void subject_to(std::shared_ptr<LinkFaults> faults, NodeName peer);

  void write(Wire type, std::string_view head, std::string_view body = {});
  // These two split write() into two steps, so that several messages share one system call.
  void add(Wire type, std::string_view head, std::string_view body);
  void flush();
  bool writable() const;
  // Returns true if anything was written since the last call of this function.
  bool wrote() { return wrote_.exchange(false); }
  // Returns true if the client of an accepted connection has sent its first TLS message.
  bool began_tls() const;
  // Sends what was written, then closes.
  void close_after_write(CloseReason why, std::string text);
  void close(CloseReason why, std::string text);

  const KeyPin& pin() const { return pin_; }
  const std::string& remote() const { return remote_; }
  // Returns when the connection was created, so that connections can be ordered.
  asio::steady_timer::time_point began() const { return began_; }

 private:
  void tune();
  void read();
  void decrypt(std::string_view input);
  void finish_handshake();
  void consume();
  void parse();
  void resume_output();

  void send_output() REQUIRES(mutex_);
  // The caller of these two holds mutex_, except for Direction::incoming: only the I/O thread
  // changes that list, so it may read it without the lock.
  bool has_held(Direction direction) NO_THREAD_SAFETY_ANALYSIS { return !held(direction).empty(); }
  bool must_hold(Direction direction) {
    return faults_ &&
           ((faults_->any() && faults_->holds(peer_, direction, system_clock().mono())) ||
            has_held(direction));
  }
  void hold(Direction direction, Wire type, Bytes body) REQUIRES(mutex_);
  void release_held();
  struct HeldMessage {
    MonoTime arrived;
    Wire type;
    Bytes body;
  };
  std::list<HeldMessage>& held(Direction direction) REQUIRES(mutex_) {
    return held_[size_t(direction)];
  }

  Tcp::socket socket_;
  asio::steady_timer deadline_;
  Duration handshake_max_;
  std::shared_ptr<Events> events_ = std::make_shared<Events>();
  KeyPin pin_;
  std::string remote_;
  std::array<char, read_buffer_bytes> input_;
  std::string received_;  // decrypted
  size_t parsed_ = 0;
  size_t message_max_ = stranger_message_max;
  const asio::steady_timer::time_point began_ = asio::steady_timer::clock_type::now();
  std::atomic<bool> distant_{false};
  bool ended_ = false;  // the other side has ended TLS
  std::atomic<bool> wrote_{false};
  bool close_when_written_ = false;
  CloseReason close_reason_ = CloseReason::local;
  std::string last_text_;
  std::shared_ptr<LinkFaults> faults_;
  NodeName peer_;
  asio::steady_timer release_;
  Duration pause_{};
  asio::steady_timer resume_;

  mutable Mutex mutex_;  // never held during an event
  http::TlsChannel channel_ GUARDED_BY(mutex_);
  std::string pending_ GUARDED_BY(mutex_);       // to be encrypted next
  std::string output_ GUARDED_BY(mutex_);        // encrypted, and not yet accepted by the socket
  bool awaits_room_ GUARDED_BY(mutex_) = false;  // the I/O thread continues the output
  std::list<HeldMessage> held_[2] GUARDED_BY(mutex_);
  size_t held_bytes_ GUARDED_BY(mutex_) = 0;

  bool open_ GUARDED_BY(mutex_) = false;
  // Only the I/O thread sets this, under the lock. Other threads need the lock to rely on it.
  std::atomic<bool> closed_ = false;
};

}  // namespace shoal::link
