#include "tools/sdk/cpp/runtime/send_queue.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cstdio>
#include <ctime>
#include <utility>

#include "actors/controllers/external/framing.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::sdk {
namespace {

constexpr size_t outbox_full_bytes = 1 << 20;

}  // namespace

SendQueue::SendQueue()
    : signal_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      message_bytes_max_(external::message_bytes_max) {
  SHOAL_CHECK(signal_.get() >= 0, "the program has no file descriptors left");
}

bool SendQueue::send(const external::FromProgram& message) {
  const Bytes bytes = mail::encode(message).bytes;
  Lock lock(mutex_);
  if (bytes.size() > message_bytes_max_) return false;
  emptied_.wait(lock,
                [this]() REQUIRES(mutex_) { return closed_ || bytes_.size() < outbox_full_bytes; });
  append(bytes.view());
  return true;
}

void SendQueue::answer(const external::FromProgram& message) {
  const Bytes bytes = mail::encode(message).bytes;
  const Lock lock(mutex_);
  append(bytes.view());
}

void SendQueue::append(std::string_view bytes) {
  if (closed_) return;
  if (bytes_.empty()) eventfd_write(signal_.get(), 1);
  bytes_ += bytes;
}

void SendQueue::limit_messages(size_t bytes_max) {
  const Lock lock(mutex_);
  message_bytes_max_ = bytes_max;
}

void SendQueue::close() {
  const Lock lock(mutex_);
  closed_ = true;
  emptied_.notify_all();
}

std::string SendQueue::take() {
  const Lock lock(mutex_);
  eventfd_t count = 0;
  if (!bytes_.empty()) eventfd_read(signal_.get(), &count);
  emptied_.notify_all();
  return std::exchange(bytes_, {});
}

void print_line(const std::string& text) {
  const std::string time = api::Time::from_unix_s(std::time(nullptr)).to_string();
  std::fprintf(stderr, "%s %s\n", time.c_str(), text.c_str());
}

}  // namespace shoal::sdk
