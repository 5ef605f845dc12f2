// Connects libFuzzer, which has the function main(), with the parsers and with the coverage hooks
// of g++ (docs/decisions/0033-fuzzing.md). If SHOAL_FUZZ_COVERAGE names a file, the program writes
// the addresses of all blocks that it has reached to this file.

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>

#include "cluster-tests/fuzz/mutate_json.hpp"
#include "cluster-tests/fuzz/parser.hpp"

namespace shoal::fuzz {

void read_canary(std::string_view bytes);

namespace {

constexpr int counter_bits = 17;
// libFuzzer clears this section before each input, and reads it afterwards.
[[gnu::section("__libfuzzer_extra_counters"), gnu::used,
  gnu::aligned(64)]] uint8_t block_counters[1 << counter_bits];
uintptr_t block_addresses[1 << counter_bits];  // of the last block that has used each counter

void write_coverage() {
  const char* path = std::getenv("SHOAL_FUZZ_COVERAGE");
  if (!path) return;
  std::ofstream file(path);
  for (const uintptr_t address : block_addresses)
    if (address != 0) file << std::hex << address - 1 << "\n";
}

}  // namespace

extern "C" {

size_t LLVMFuzzerMutate(char* data, size_t size, size_t size_max);

// g++ calls this in each basic block.
void __wrap___sanitizer_cov_trace_pc() {
  const auto address = reinterpret_cast<uintptr_t>(__builtin_return_address(0));
  const size_t index = address * 0x9e3779b97f4a7c15 >> (64 - counter_bits);
  block_counters[index] += block_counters[index] != UINT8_MAX;
  block_addresses[index] = address;
}
// Comparisons of floating-point numbers, for which libFuzzer has no hooks.
void __sanitizer_cov_trace_cmpf(float, float) {}
void __sanitizer_cov_trace_cmpd(double, double) {}

int LLVMFuzzerInitialize(int*, char***) {
  std::ranges::fill(block_addresses, 0);  // static initializers have run in all sources
  return std::atexit(write_coverage);
}

int LLVMFuzzerTestOneInput(const char* data, size_t size) {
  std::string_view bytes(data, size);
  if (take_until(bytes, '\n') == "canary")
    read_canary(bytes);
  else
    run_input({data, size});
  return 0;
}

// Keeps the first line, which names the parser.
size_t LLVMFuzzerCustomMutator(char* data, size_t size, size_t size_max, unsigned seed) {
  const size_t begin = std::string_view(data, size).find('\n') + 1;
  if (begin >= size_max) return size;
  Random random(seed);
  if (random.below(2) == 0) {
    const auto changed = mutate_json({data + begin, size - begin}, random);
    if (changed && begin + changed->size() <= size_max)
      return begin + changed->copy(data + begin, changed->size());
  }
  return begin + LLVMFuzzerMutate(data + begin, size - begin, size_max - begin);
}

}  // extern "C"
}  // namespace shoal::fuzz
