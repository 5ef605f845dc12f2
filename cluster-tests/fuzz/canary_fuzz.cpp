// A planted bug, which the engine finds within seconds only if coverage guides it and the sanitizer
// works. Only the program with sanitizers contains this file.

#include <memory>
#include <string_view>

namespace shoal::fuzz {

void read_canary(std::string_view bytes) {
  if (bytes.size() < 6) return;
  // Prevents the compiler from combining the comparisons.
  const volatile char* text = bytes.data();
  if (text[0] != 'c' || text[1] != 'a' || text[2] != 'n') return;
  if (text[3] != 'a' || text[4] != 'r' || text[5] != 'y') return;
  const auto buffer = std::make_unique<char[]>(bytes.size());
  static_cast<volatile char*>(buffer.get())[bytes.size()] = 0;
}

}  // namespace shoal::fuzz
