#pragma once
// Segments: a Cap'n Proto message under construction. For the .cpp files of this folder only.

#include <capnp/message.h>
#include <capnp/serialize.h>

#include <algorithm>
#include <cstring>
#include <vector>

#include "schema/base/bytes.hpp"

namespace shoal::mail {

// A message that fits into `words` is built in the buffer that finish() returns, and is not copied.
class Segments final : public capnp::MessageBuilder {
 public:
  explicit Segments(size_t words) : next_words_(words) {}

  kj::ArrayPtr<capnp::word> allocateSegment(unsigned words_min) override {
    const size_t words = std::max<size_t>(words_min, next_words_);
    next_words_ += words;
    auto made = Bytes::allocate((words + 1) * word);  // with room for a table of one segment
    std::memset(made.data, 0, made.bytes.size());
    auto* begin = reinterpret_cast<capnp::word*>(made.data) + 1;
    if (first_.data)
      others_.push_back(std::move(made.bytes));
    else
      first_ = std::move(made);
    return {begin, words};
  }

  Bytes finish() {
    const auto segments = getSegmentsForOutput();
    if (segments.size() == 1) {
      const auto words = static_cast<uint32_t>(segments[0].size());
      std::memcpy(first_.data + sizeof words, &words, sizeof words);
      return first_.bytes.slice(0, (words + size_t{1}) * word);
    }
    auto out = Bytes::allocate(capnp::computeSerializedSizeInWords(segments) * word);
    kj::ArrayOutputStream stream({reinterpret_cast<kj::byte*>(out.data), out.bytes.size()});
    capnp::writeMessage(stream, segments);
    return out.bytes;
  }

 private:
  static constexpr size_t word = sizeof(capnp::word);
  size_t next_words_;
  Bytes::Writable first_{};
  std::vector<Bytes> others_;
};

inline kj::ArrayPtr<const capnp::word> words_in(const Bytes& aligned) {
  return {reinterpret_cast<const capnp::word*>(aligned.data()),
          aligned.size() / sizeof(capnp::word)};
}

inline constexpr int nesting_max = 256;  // as for stored objects, which messages may contain

}  // namespace shoal::mail
