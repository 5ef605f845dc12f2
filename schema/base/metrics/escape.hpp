#pragma once
// Escaping in Prometheus' text format 0.0.4. Pure.

#include <string>
#include <string_view>

namespace shoal::metrics {

// Set `quotes` for a label value. In a HELP text, quotation marks are not escaped.
inline void append_escaped(std::string_view text, bool quotes, std::string& out) {
  for (char c : text) {
    if (c == '\n') {
      out += "\\n";
      continue;
    }
    if (c == '\\' || (c == '"' && quotes)) out += '\\';
    out += c;
  }
}

}  // namespace shoal::metrics
