#pragma once
// SendQueue holds the bytes that the threads of a program want to send in one session. Thread safe.

#include <string>

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::sdk {

class SendQueue {
 public:
  SendQueue();
  SendQueue(const SendQueue&) = delete;

  // Waits while the queue is full. Returns false, and sends nothing, if the message is larger than
  // shoald accepts. After close(), messages are dropped.
  bool send(const external::FromProgram& message);
  // Like send(), but never waits. The thread that calls take() uses it for small answers.
  void answer(const external::FromProgram& message);
  void limit_messages(size_t bytes_max);
  void close();

  // A descriptor that is readable while take() has bytes.
  int signal() const { return signal_.get(); }
  std::string take();

 private:
  void append(std::string_view bytes) REQUIRES(mutex_);

  const Fd signal_;
  Mutex mutex_;
  ConditionVariable emptied_;
  std::string bytes_ GUARDED_BY(mutex_);
  size_t message_bytes_max_ GUARDED_BY(mutex_);
  bool closed_ GUARDED_BY(mutex_) = false;
};

// Writes a line with the time to the standard error.
void print_line(const std::string& text);

}  // namespace shoal::sdk
