#include "tools/operations/observe/cells.hpp"

#include <fmt/format.h>

#include <cmath>

#include "schema/base/actor_path.hpp"

namespace shoal::observe {

std::string with_tenths(double number) {
  const auto tenths = std::llround(number * 10);
  return fmt::format("{}.{}", tenths / 10, tenths % 10);
}

std::string short_duration(double seconds) {
  if (seconds < 0) return "-" + short_duration(-seconds);
  if (seconds < 0.9995e-3) return fmt::format("{}us", std::llround(seconds * 1e6));
  if (seconds < 9.95e-3) return with_tenths(seconds * 1e3) + "ms";
  if (seconds < 0.9995) return fmt::format("{}ms", std::llround(seconds * 1e3));
  if (seconds < 120) return with_tenths(seconds) + "s";
  const auto whole = static_cast<int64_t>(seconds);
  return fmt::format("{}m{:02}s", whole / 60, whole % 60);
}

std::string time_of_day(const api::MicroTime& time) {
  const int64_t ms = time.unix_us() / 1000 % 86'400'000;
  return fmt::format("{:02}:{:02}:{:02}.{:03}", ms / 3'600'000, ms / 60'000 % 60, ms / 1000 % 60,
                     ms % 1000);
}

std::string printable(std::string_view text) {
  std::string out(text);
  for (char& c : out)
    if (c < ' ' || c > '~') c = '?';
  return out;
}

std::string path_of_argument(std::string_view word) {
  if (word.find('/') == word.npos) return actor_path(word);
  while (word.ends_with('/')) word.remove_suffix(1);
  return std::string(word);
}

}  // namespace shoal::observe
