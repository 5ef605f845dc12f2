// A planted bug for each sanitizer. The engine finds the second within seconds only if coverage
// guides it. Only the program with sanitizers contains this file.

#include <climits>
#include <memory>
#include <string_view>

namespace shoal::fuzz {

void read_canary(std::string_view bytes) {
  if (bytes == "undefined") {
    volatile int number = INT_MAX;
    number = number + 1;
  }
  if (bytes.size() < 6) return;
  // Prevents the compiler from combining the comparisons.
  const volatile char* text = bytes.data();
  if (text[0] != 'c' || text[1] != 'a' || text[2] != 'n') return;
  if (text[3] != 'a' || text[4] != 'r' || text[5] != 'y') return;
  const auto buffer = std::make_unique<char[]>(bytes.size());
  static_cast<volatile char*>(buffer.get())[bytes.size()] = 0;
}

}  // namespace shoal::fuzz
