#include "schema/base/invariant.hpp"

#include <stdexcept>
#include <string>

namespace shoal {
namespace {

constexpr std::string_view broken_invariant_prefix = "broken invariant at ";

}  // namespace

void invariant_failed(const char* file, int line, const char* condition, const char* why) {
  throw std::logic_error(std::string(broken_invariant_prefix) + file + ":" + std::to_string(line) +
                         ": " + why + " (" + condition + ")");
}

bool is_broken_invariant(std::string_view reason) {
  // Only the beginning counts, because another exception may quote the text of a user.
  constexpr std::string_view caught = "exception: ";
  if (reason.starts_with(caught)) reason.remove_prefix(caught.size());
  return reason.starts_with(broken_invariant_prefix);
}

}  // namespace shoal
