#pragma once
// Random numbers as an input: a small generator (splitmix64) with a seed. Actors get one from their
// supervisor. Decisions get random numbers as values.

#include <cstdint>
#include <string>

namespace shoal {

class Random {
 public:
  explicit Random(uint64_t seed) : state_(seed) {}
  uint64_t next();
  // Returns a uniformly distributed number in [0, bound). `bound` must be positive.
  uint64_t below(uint64_t bound);
  // Returns a random UUID (RFC 4122, version 4), as Kubernetes uses it in metadata.uid.
  std::string uuid();
  // Returns random characters for generated names. Like Kubernetes, it uses no vowels and no
  // characters that look alike.
  std::string suffix(size_t length);

 private:
  uint64_t state_;
};

// Returns 64 random bits from the kernel. main() uses them as the seed.
uint64_t entropy();

}  // namespace shoal
