#include "tools/cli/terminal.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "schema/base/json/parse.hpp"

namespace shoal::cli {

std::string escape_controls(std::string_view text) {
  std::string out;
  for (const unsigned char byte : json::repair_utf8(text)) {
    const bool is_c1 = out.ends_with('\xc2') && byte < 0xa0;  // U+0080 to U+009F
    if (is_c1) out.pop_back();
    if (is_c1 || byte == 0x7f || (byte < ' ' && byte != '\n' && byte != '\t'))
      out += fmt::format("\\u{:04x}", byte);
    else
      out += static_cast<char>(byte);
  }
  return out;
}

void print_styled(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

}  // namespace shoal::cli
