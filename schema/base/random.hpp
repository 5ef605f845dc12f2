#pragma once
// Random numbers as an input. Actors get a generator from their supervisor, and decisions get a
// Seed, so that a decision can be repeated with the same result.
//
// On a real machine, every seed descends from Seed::from_kernel(). Such a seed holds a secret key
// of 128 bits, and its generator is SHA-256 of the key and a counter: no output reveals another.
// Tests and the simulator make seeds from numbers. Their generator (splitmix64) is predictable.

#include <array>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal {

class Seed {
 public:
  Seed(uint64_t number = 0) : counter_(number) {}  // predictable
  static Seed from_kernel();
  // Returns a seed for another purpose. Each small `number` gives an unrelated sequence.
  Seed variant(uint64_t number) const;

 private:
  friend class Random;
  using Key = std::array<uint64_t, 2>;
  uint64_t counter_;
  std::optional<Key> key_;
};

class Random {
 public:
  explicit Random(Seed seed) : state_(seed) {}
  uint64_t next();
  // Returns the seed of another generator. Never use next() for this: a seed that is made from a
  // number has no secret key.
  Seed seed();
  // Returns a uniformly distributed number in [0, bound). `bound` must be positive.
  uint64_t below(uint64_t bound);
  // Returns a random UUID (RFC 4122, version 4), as Kubernetes uses it in metadata.uid.
  std::string uuid();
  // Returns random characters for generated names. Like Kubernetes, it uses no vowels and no
  // characters that look alike.
  std::string suffix(size_t length);

 private:
  Seed state_;
  std::array<uint64_t, 4> digest_{};  // with a key, each digest gives four numbers
  size_t unused_ = 0;
};

// Returns 64 random bits from the kernel.
uint64_t entropy();

}  // namespace shoal
