#pragma once
// Lane is one of the two connections to a peer. It contains the queue of frames to send, the flow
// control in both directions, and parts of incomplete frames. queue() and flush() are thread
// safe; everything else is for the I/O thread.

#include <atomic>
#include <deque>
#include <memory>
#include <string>

#include "actors/net/link/connection.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::metrics {
class Gauge;
}

namespace shoal::link {

// Grants the sender new credit when received frames have been handled. It outlives its connection,
// because frames may do so.
class CreditAccount : public std::enable_shared_from_this<CreditAccount> {
 public:
  CreditAccount(asio::io_context& io, std::weak_ptr<Connection> to, size_t window)
      : io_(&io), to_(std::move(to)), report_at_(window / 8) {}
  std::shared_ptr<const void> token(size_t bytes);  // grants the credit when it is destroyed
  void close();

 private:
  void give_back(size_t bytes);
  Mutex mutex_;
  asio::io_context* io_ GUARDED_BY(mutex_);
  const std::weak_ptr<Connection> to_;
  const size_t report_at_;
  size_t handled_ GUARDED_BY(mutex_) = 0;
};

class Lane {
 public:
  Lane(asio::io_context& io, size_t queue_bytes_max, size_t window, size_t frame_bytes_max)
      : io_(io),
        queue_bytes_max_(queue_bytes_max),
        window_(window),
        frame_bytes_max_(frame_bytes_max) {}

  Sent queue(const Frame& frame);
  // Returns true if the caller must arrange a call of flush(), and false if another caller already
  // has.
  bool claim_flush() { return !flush_claimed_.exchange(true); }
  bool up() const { return up_; }
  // Call this before anything is queued. The gauge must outlive the lane.
  void show_queue(metrics::Gauge& gauge) { shown_ = &gauge; }

  void attach(std::shared_ptr<Connection> connection);
  void detach();
  // Needs no lock, because only the I/O thread changes the connection.
  const std::shared_ptr<Connection>& connection() const NO_THREAD_SAFETY_ANALYSIS {
    return connection_;
  }
  void flush();
  void credit(const Bytes& message);
  // Returns a frame if this message completes it, or nothing if more parts follow. After an error,
  // the connection must be closed.
  Result<std::optional<Frame>> receive(Wire type, Bytes message, size_t bytes_max);

 private:
  struct Queued {
    std::string head;
    Bytes payload;
    size_t sent = 0;
    size_t size() const { return head.size() + payload.size(); }
  };
  void send_part(Queued& item) REQUIRES(mutex_);
  void count_queued(size_t bytes) REQUIRES(mutex_);

  asio::io_context& io_;
  const size_t queue_bytes_max_;
  const size_t window_;
  const size_t frame_bytes_max_;
  std::atomic<bool> up_{false};
  std::atomic<bool> flush_claimed_{false};

  Mutex mutex_;
  std::deque<Queued> queue_ GUARDED_BY(mutex_);
  size_t queued_bytes_ GUARDED_BY(mutex_) = 0;
  metrics::Gauge* shown_ = nullptr;
  std::shared_ptr<Connection> connection_ GUARDED_BY(mutex_);
  size_t outstanding_ GUARDED_BY(mutex_) =
      0;  // bytes that were sent and not handled by the peer yet

  // Only the I/O thread uses these.
  std::shared_ptr<CreditAccount> account_;
  std::string parts_;
};

}  // namespace shoal::link
