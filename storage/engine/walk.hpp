#pragma once
// ScanCursor: reads all content of some families from the disk once, in small steps. It holds no
// view between steps, so it may or may not see what is written in the meantime. Used by one thread
// at a time. The engine must outlive it.

#include <functional>
#include <string>
#include <vector>

#include "storage/engine/engine.hpp"

namespace shoal::engine {

class ScanCursor {
 public:
  using Visit = std::function<bool(Family family, std::string_view key, std::string_view value)>;
  ScanCursor(const Engine& engine, std::vector<Family> families)
      : engine_(&engine), families_(std::move(families)) {}
  // Continues to read until about `bytes_max` bytes of keys and values were read, until the end, or
  // until `visit` returns false. Returns the number of bytes, or an error if the disk cannot be
  // read.
  [[nodiscard]] Result<size_t> step(size_t bytes_max, const Visit& visit);
  bool done() const { return at_ == families_.size(); }

 private:
  const Engine* engine_;
  std::vector<Family> families_;
  size_t at_ = 0;
  std::string from_;  // the next key
};

}  // namespace shoal::engine
