#pragma once
// Bytes: an immutable buffer with a reference count. It is aligned to 8 bytes, so a Cap'n Proto
// message can be read in place. Proposals, log entries, stored objects and caches share the same
// buffers. A slice keeps the whole buffer in memory. Several threads may share a buffer. Empty by
// default.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

namespace shoal {

class Bytes {
 public:
  Bytes() = default;
  static Bytes copy(std::string_view data);
  static Bytes copy(std::span<const std::byte> data);
  // Returns a buffer of `size` bytes that the caller must fill before it is shared.
  struct Writable;
  static Writable allocate(size_t size);

  const char* data() const { return data_; }
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  std::string_view view() const { return {data_, size_}; }
  std::span<const std::byte> span() const {
    return {reinterpret_cast<const std::byte*>(data_), size_};
  }
  // Returns a part of this buffer, which shares its memory. `offset` and `length` must be within
  // the buffer.
  Bytes slice(size_t offset, size_t length) const;

  friend bool operator==(const Bytes& a, const Bytes& b) { return a.view() == b.view(); }

 private:
  Bytes(std::shared_ptr<const void> owner, const char* data, size_t size)
      : owner_(std::move(owner)), data_(data), size_(size) {}
  std::shared_ptr<const void> owner_;
  const char* data_ = nullptr;
  size_t size_ = 0;
};

struct Bytes::Writable {
  Bytes bytes;
  char* data;  // points to bytes.size() writable bytes
};

}  // namespace shoal
