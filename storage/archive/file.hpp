#pragma once
// Files that are written or read once from beginning to end, with a checksum over their content.
// Private to storage/archive. Not thread safe.

#include <memory>
#include <string>
#include <string_view>

#include "schema/base/fd.hpp"
#include "schema/base/result.hpp"

namespace shoal::archive {

// The XXH3 hash of bytes that are added in pieces.
class RunningChecksum {
 public:
  RunningChecksum();
  ~RunningChecksum();
  void add(std::string_view bytes);
  uint64_t value() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

class OutputFile {
 public:
  // Creates PATH.part with mode 0600 and replaces one that was left over. conflict: PATH already
  // exists.
  [[nodiscard]] Status create(std::string path);
  ~OutputFile();  // deletes the file unless commit() succeeded
  [[nodiscard]] Status write(std::string_view bytes);
  [[nodiscard]] Status commit();  // syncs the file, renames it to PATH, and syncs the directory
  uint64_t bytes() const { return bytes_; }
  uint64_t sum() const { return sum_.value(); }

 private:
  std::string path_;
  Fd fd_;
  bool kept_ = false;
  uint64_t synced_bytes_ = 0;
  uint64_t bytes_ = 0;
  RunningChecksum sum_;
};

class InputFile {
 public:
  [[nodiscard]] Status open(std::string path);
  // Reads exactly `size` bytes. bad_request: the file ends before that.
  [[nodiscard]] Result<std::string> read(size_t size);
  [[nodiscard]] Result<bool> at_end();
  uint64_t bytes() const { return bytes_; }  // read so far
  uint64_t sum() const { return sum_.value(); }

 private:
  std::string path_;
  Fd fd_;
  uint64_t bytes_ = 0;
  RunningChecksum sum_;
};

}  // namespace shoal::archive
