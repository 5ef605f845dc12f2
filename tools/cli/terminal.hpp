#pragma once
// Tenants and workers choose much of the text that commands print, and it must not control the
// user's terminal. print() and say() therefore escape control characters.

#include <string>

namespace shoal::cli {

// Repairs invalid UTF-8, and escapes all control characters except tabs and line feeds. The escapes
// are those of JSON, so a JSON document keeps its meaning.
std::string escape_controls(std::string_view text);

// Like print(), for a text with colors or cursor movements. The caller must have cleaned the rest.
void print_styled(const std::string& text);

}  // namespace shoal::cli
