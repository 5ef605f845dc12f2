#pragma once
// LineWriter writes lines to a file descriptor on a thread of its own. The descriptor may block for
// any time, as a file on a disk that hangs or a pipe that nobody reads does, and the threads that
// log continue. Thread safe.

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace shoal {

// Further lines are dropped, and a line `event=log_lines_dropped` says how many.
inline constexpr size_t unwritten_bytes_max = 1u << 20;

class LineWriter {
 public:
  explicit LineWriter(int fd);
  ~LineWriter();  // waits until everything is written

  // `line` includes its line break. Returns at once.
  void add(std::string_view line);
  // Waits until all earlier lines are written, at most until the write in progress or this call has
  // taken `patience`. While the descriptor hangs, it therefore returns at once.
  void flush(std::chrono::milliseconds patience);

 private:
  void run();

  const int fd_;
  std::mutex mutex_;
  std::condition_variable added_, written_;
  std::string waiting_;
  uint64_t lines_added_ = 0, lines_done_ = 0, lines_dropped_ = 0;
  bool writing_ = false, ending_ = false;
  std::chrono::steady_clock::time_point writing_since_;
  std::thread thread_;
};

}  // namespace shoal
