#include "schema/base/random.hpp"

#include <sys/random.h>

#include <bit>

#include "schema/base/check.hpp"
#include "schema/base/sha256.hpp"

namespace shoal {

Seed Seed::from_kernel() {
  Seed seed;
  seed.key_ = Key{entropy(), entropy()};
  return seed;
}

Seed Seed::variant(uint64_t number) const {
  Seed other = *this;
  other.counter_ += number;
  return other;
}

uint64_t Random::next() {
  if (unused_ > 0) return digest_[--unused_];
  uint64_t z = (state_.counter_ += 0x9e3779b97f4a7c15ull);
  if (state_.key_) {
    const uint64_t block[] = {(*state_.key_)[0], (*state_.key_)[1], z};
    const auto digest = sha256({reinterpret_cast<const char*>(block), sizeof block});
    digest_ = std::bit_cast<decltype(digest_)>(digest);
    unused_ = digest_.size() - 1;
    return digest_.back();
  }
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ull;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebull;
  return z ^ (z >> 31);
}

Seed Random::seed() {
  if (!state_.key_) return next();
  Seed seed;
  seed.key_ = Seed::Key{next(), next()};
  return seed;
}

uint64_t Random::below(uint64_t bound) {
  return static_cast<uint64_t>((static_cast<unsigned __int128>(next()) * bound) >> 64);
}

std::string Random::uuid() {
  static constexpr char digits[] = "0123456789abcdef";
  uint64_t high = (next() & ~0xf000ull) | 0x4000ull;
  uint64_t low = (next() & ~(3ull << 62)) | (2ull << 62);
  std::string out;
  out.reserve(36);
  for (int i = 0; i < 32; ++i) {
    if (i == 8 || i == 12 || i == 16 || i == 20) out.push_back('-');
    uint64_t word = i < 16 ? high : low;
    out.push_back(digits[(word >> (60 - 4 * (i % 16))) & 15]);
  }
  return out;
}

std::string Random::suffix(size_t length) {
  static constexpr char letters[] = "bcdfghjklmnpqrstvwxz2456789";
  std::string out;
  for (size_t i = 0; i < length; ++i) out.push_back(letters[below(sizeof letters - 1)]);
  return out;
}

uint64_t entropy() {
  uint64_t bits = 0;
  SHOAL_CHECK(getrandom(&bits, sizeof bits, 0) == sizeof bits, "the kernel gave no random bits");
  return bits;
}

}  // namespace shoal
