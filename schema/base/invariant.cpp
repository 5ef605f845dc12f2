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
  return reason.find(broken_invariant_prefix) != reason.npos;
}

}  // namespace shoal
