#include "actors/net/link/lane.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstring>
#include <utility>

#include "actors/net/link/frame_codec.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::link {

std::shared_ptr<const void> CreditAccount::token(size_t bytes) {
  return {this, [self = shared_from_this(), bytes](const void*) { self->give_back(bytes); }};
}

void CreditAccount::give_back(size_t bytes) {
  Lock lock(mutex_);
  bool below = handled_ < report_at_;
  handled_ += bytes;
  if (!io_ || !below || handled_ < report_at_) return;
  asio::post(*io_, [self = shared_from_this()] {
    uint64_t credit = 0;
    {
      Lock again(self->mutex_);
      credit = std::exchange(self->handled_, 0);
    }
    auto to = self->to_.lock();
    if (!to) return;
    to->write(Wire::credit, {reinterpret_cast<const char*>(&credit), sizeof credit});
  });
}

void CreditAccount::close() {
  Lock lock(mutex_);
  io_ = nullptr;
}

void Lane::count_queued(size_t bytes) {
  queued_bytes_ = bytes;
  if (shown_) shown_->set(static_cast<int64_t>(bytes));
}

Sent Lane::queue(const Frame& frame) {
  if (!up_) return Sent::refused_down;
  Queued item{encode_frame_header(frame), frame.payload};
  if (item.size() > frame_bytes_max_) return Sent::refused_size;
  Lock lock(mutex_);
  // A frame that is larger than the queue's limit is accepted if nothing else waits.
  if (queued_bytes_ > 0 && queued_bytes_ + item.size() > queue_bytes_max_) {
    return Sent::refused_full;
  }
  count_queued(queued_bytes_ + item.size());
  queue_.push_back(std::move(item));
  return Sent::queued;
}

void Lane::attach(std::shared_ptr<Connection> connection) {
  Lock lock(mutex_);
  connection_ = std::move(connection);
  account_ = std::make_shared<CreditAccount>(io_, connection_, window_);
  outstanding_ = 0;
  parts_.clear();
  up_ = true;
}

void Lane::detach() {
  up_ = false;
  if (account_) account_->close();
  account_ = nullptr;
  std::shared_ptr<Connection> ending;  // released after the lock
  Lock lock(mutex_);
  ending.swap(connection_);
  queue_.clear();
  count_queued(0);
}

void Lane::flush() {
  flush_claimed_ = false;
  Lock lock(mutex_);
  const auto connection = connection_;
  while (connection && !queue_.empty() && connection->writable()) {
    Queued& item = queue_.front();
    // A frame that is larger than the window is sent when almost nothing else is in flight.
    bool fits = outstanding_ + item.size() <= window_ || outstanding_ <= window_ / 8;
    if (item.sent == 0 && !fits) break;
    if (item.sent == 0) outstanding_ += item.size();
    send_part(item);
    if (item.sent < item.size()) continue;
    count_queued(queued_bytes_ - item.size());
    queue_.pop_front();
  }
  lock.unlock();  // senders must not wait for the system call
  if (connection) connection->flush();
}

void Lane::send_part(Queued& item) {
  size_t space_left = connection_->is_distant() ? distant_chunk_bytes : chunk_bytes;
  std::string_view head;
  if (item.sent < item.head.size()) {
    head = std::string_view(item.head).substr(item.sent, space_left);
    item.sent += head.size();
    space_left -= head.size();
  }
  auto body = item.payload.view().substr(item.sent - item.head.size(), space_left);
  item.sent += body.size();
  connection_->add(item.sent == item.size() ? Wire::frame : Wire::part, head, body);
}

void Lane::credit(const Bytes& message) {
  uint64_t bytes = 0;
  if (message.size() != sizeof bytes) return;
  std::memcpy(&bytes, message.data(), sizeof bytes);
  {
    Lock lock(mutex_);
    outstanding_ -= std::min<uint64_t>(bytes, outstanding_);
  }
  flush();
}

Result<std::optional<Frame>> Lane::receive(Wire type, Bytes message, size_t bytes_max) {
  if (parts_.size() + message.size() > std::min(bytes_max, frame_bytes_max_)) {
    return Status(Code::too_large, "frame larger than allowed");
  }
  if (type == Wire::part) {
    parts_.append(message.view());
    return std::optional<Frame>();
  }
  if (!parts_.empty()) {
    parts_.append(message.view());
    message = Bytes::copy(parts_);
    parts_ = {};
  }
  size_t size = message.size();
  SHOAL_ASSIGN(Frame frame, decode_frame(message));
  frame.credit = account_->token(size);
  return std::optional<Frame>(std::move(frame));
}

}  // namespace shoal::link
