#include "storage/store/object_body.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <vector>

#include "schema/base/check.hpp"

namespace shoal::store {
namespace {

// Smaller bodies are not worth the time. Larger ones would delay the other entries of the log.
constexpr size_t body_bytes_min = 512, body_bytes_max = delta_text_bytes_max;

const DeltaObject* as_delta(const Object& object) {
  return object.raw_encoding == delta_encoding ? static_cast<const DeltaObject*>(&object) : nullptr;
}

// The body against which the delta is computed. Objects that use the same base keep it in memory
// only once.
Bytes base_of(const Object& similar) {
  const auto* delta = as_delta(similar);
  return delta                                           ? delta->base
         : similar.raw_encoding == log::Encoding::packed ? similar.raw_body
                                                         : Bytes();
}

bool is_fit(size_t size) {
  return size >= body_bytes_min && size <= body_bytes_max;
}

}  // namespace

void set_body(DeltaObject& object, log::Encoding encoding, std::string_view body,
              const Object* similar) {
  object.raw_encoding = encoding;
  if (similar && encoding == log::Encoding::packed && is_fit(body.size())) {
    Bytes base = base_of(*similar);
    const auto found =
        is_fit(base.size()) ? make_delta(base.view(), body, body.size() / 2) : std::string();
    if (!found.empty()) {
      object.raw_encoding = delta_encoding;
      object.raw_body = Bytes::copy(found);
      object.base = std::move(base);
      object.whole = static_cast<uint32_t>(body.size());
      return;
    }
  }
  object.raw_body = Bytes::copy(body);
}

Bytes body_of(const Object& object) {
  const auto* delta = as_delta(object);
  if (!delta) return object.raw_body;
  auto whole = Bytes::allocate(delta->whole);
  apply_delta(delta->base.view(), object.raw_body.view(), {whole.data, delta->whole});
  return std::move(whole.bytes);
}

size_t body_size(const Object& object) {
  const auto* delta = as_delta(object);
  return delta ? delta->whole : object.raw_body.size();
}

log::Encoding encoding_of(const Object& object) {
  return as_delta(object) ? log::Encoding::packed : object.raw_encoding;
}

namespace {

constexpr size_t word_bytes = sizeof(uint64_t);  // also the shortest part that is copied

uint64_t word_at(std::string_view text, size_t at) {
  uint64_t word;
  std::memcpy(&word, text.data() + at, word_bytes);
  return word;
}

// Finds the aligned words of the base by their content.
class WordIndex {
 public:
  explicit WordIndex(std::string_view base)
      : bits_(std::bit_width(base.size() / word_bytes) + 1), words_(size_t{1} << bits_) {
    for (size_t at = 0; at + word_bytes <= base.size(); at += word_bytes)
      words_[slot(word_at(base, at))] = static_cast<uint16_t>(at);
  }
  // The result may be the position of another word.
  size_t guess(uint64_t word) const { return words_[slot(word)]; }

 private:
  size_t slot(uint64_t word) const { return word * 0x9e3779b97f4a7c15 >> (64 - bits_); }
  size_t bits_;
  std::vector<uint16_t> words_;
};

size_t common_length(std::string_view a, std::string_view b) {
  const size_t end = std::min(a.size(), b.size());
  size_t at = 0;
  while (at + word_bytes <= end && word_at(a, at) == word_at(b, at)) at += word_bytes;
  while (at < end && a[at] == b[at]) ++at;
  return at;
}

// Seven bits in each byte; the high bit says that another byte follows.
void put_count(std::string& steps, size_t count) {
  for (; count >= 0x80; count >>= 7) steps += static_cast<char>(count | 0x80);
  steps += static_cast<char>(count);
}

size_t take_count(std::string_view& steps) {
  size_t count = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<unsigned char>(steps.at(0));
    steps.remove_prefix(1);
    count |= size_t{byte & 0x7fu} << shift;
    if (byte < 0x80) return count;
  }
}

void put_step(std::string& steps, std::string_view added, size_t from, size_t length) {
  put_count(steps, added.size());
  put_count(steps, from);
  put_count(steps, length);
  steps += added;
}

}  // namespace

std::string make_delta(std::string_view base, std::string_view text, size_t bytes_max) {
  if (base.size() < word_bytes || std::max(base.size(), text.size()) > delta_text_bytes_max)
    return {};
  const WordIndex words(base);
  std::string steps;
  steps.reserve(bytes_max);
  size_t done = 0, base_done = 0;  // where the last step ended, in the text and in the base
  for (size_t at = 0; at + word_bytes <= text.size() && steps.size() + at - done <= bytes_max;) {
    const uint64_t word = word_at(text, at);
    size_t from = base_done + (at - done);  // most changes keep the length
    if (from + word_bytes > base.size() || word_at(base, from) != word) from = words.guess(word);
    if (word_at(base, from) != word) {
      ++at;
      continue;
    }
    while (at > done && from > 0 && text[at - 1] == base[from - 1]) {
      --at;
      --from;
    }
    const size_t length = common_length(text.substr(at), base.substr(from));
    put_step(steps, text.substr(done, at - done), from, length);
    done = at += length;
    base_done = from + length;
  }
  put_step(steps, text.substr(done), 0, 0);
  if (steps.size() > bytes_max) steps.clear();
  return steps;
}

void apply_delta(std::string_view base, std::string_view steps, std::span<char> text) {
  while (!steps.empty()) {
    const size_t added = take_count(steps), from = take_count(steps), length = take_count(steps);
    SHOAL_CHECK(
        added <= steps.size() && from + length <= base.size() && added + length <= text.size(),
        "a difference does not belong to its base");
    steps.copy(text.data(), added);
    base.copy(text.data() + added, length, from);
    steps.remove_prefix(added);
    text = text.subspan(added + length);
  }
  SHOAL_CHECK(text.empty(), "a difference is incomplete");
}

}  // namespace shoal::store
