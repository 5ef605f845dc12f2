#pragma once
// LineWriter writes lines to a file descriptor on an executor. Threads that log therefore continue
// while the descriptor blocks, for example on a disk that hangs or a pipe that nobody reads. Thread
// safe.

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/executor.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {

// While this many bytes wait, new lines are dropped. Afterwards, a line `event=log_lines_dropped`
// says how many.
inline constexpr size_t unwritten_bytes_max = 1u << 20;

class LineWriter {
 public:
  explicit LineWriter(int fd) : fd_(fd) {}
  ~LineWriter();  // waits until everything is written

  // Until this call, the thread that adds a line writes it. The executor must outlive the writer.
  void write_on(Executor& executor);

  // `line` includes its line break.
  void add(std::string_view line);
  // Waits until all earlier lines are written. Gives up when this call or the write in progress has
  // taken `patience`, so it returns at once if the descriptor already hangs.
  void flush(std::chrono::milliseconds patience);

 private:
  void write_all();

  const int fd_;
  Mutex mutex_;
  ConditionVariable written_;
  Executor* executor_ GUARDED_BY(mutex_) = nullptr;
  std::string waiting_ GUARDED_BY(mutex_);
  uint64_t lines_added_ GUARDED_BY(mutex_) = 0, lines_done_ GUARDED_BY(mutex_) = 0,
                        lines_dropped_ GUARDED_BY(mutex_) = 0;
  bool busy_ GUARDED_BY(mutex_) = false;  // write_all() is posted or running
  bool writing_ GUARDED_BY(mutex_) = false;
  std::chrono::steady_clock::time_point writing_since_ GUARDED_BY(mutex_);
};

// The writer of the lines that log_to_stderr() enables. It is never destroyed.
LineWriter& stderr_writer();

}  // namespace shoal
