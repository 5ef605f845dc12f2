#pragma once
// RotatingFile appends lines to a file. When the file is full, it is renamed and a new one begins,
// as with kube-apiserver. Used by one thread.

#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::api {

class RotatingFile {
 public:
  struct Settings {
    std::string path;  // "-": standard output
    uint64_t max_bytes = 100'000'000;
    uint64_t max_backups = 0;    // 0: all are kept
    shoal::Duration max_age{0};  // of backups; 0: no limit
  };
  // Fails if the file cannot be written.
  static Result<RotatingFile> open(Settings settings);
  RotatingFile(RotatingFile&& other) noexcept;
  ~RotatingFile();

  // `lines` are complete lines; they stay together. Backups are named after the time.
  Status append(std::string_view lines, WallTime now);
  void close();  // the next append() opens the file again

 private:
  explicit RotatingFile(Settings settings) : settings_(std::move(settings)) {}
  Status reopen();
  Status rotate(WallTime now);
  void remove_old_backups(WallTime now) const;

  Settings settings_;
  int file_ = -1;
  uint64_t size_ = 0;
};

}  // namespace shoal::api
