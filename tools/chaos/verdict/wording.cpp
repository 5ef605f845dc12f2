#include "tools/chaos/verdict/wording.hpp"

#include <fmt/format.h>

#include "schema/base/json/parse.hpp"

namespace shoal::chaos {

std::string_view outcome_name(Outcome outcome) {
  static constexpr std::string_view names[] = {"held", "violated", "never-exercised",
                                               "inconclusive"};
  return names[static_cast<size_t>(outcome)];
}

std::string_view result_name(RunResult result) {
  static constexpr std::string_view names[] = {"running", "held", "violated", "inconclusive"};
  return names[static_cast<size_t>(result)];
}

std::string grouped_digits(uint64_t number) {
  std::string text = std::to_string(number);
  for (size_t end = text.size(); end > 3; end -= 3) text.insert(end - 3, ",");
  return text;
}

std::string count_of(uint64_t number, std::string_view singular, std::string_view plural) {
  if (number == 1) return fmt::format("1 {}", singular);
  if (plural.empty()) return fmt::format("{} {}s", grouped_digits(number), singular);
  return fmt::format("{} {}", grouped_digits(number), plural);
}

std::string short_duration(Duration time) {
  const double ms = std::chrono::duration<double, std::milli>(time).count();
  // The bounds are the values that would be rounded up to 10.0 ms and to 1000 ms.
  if (ms < 9.95) return fmt::format("{:.1f} ms", ms);
  if (ms < 999.5) return fmt::format("{:.0f} ms", ms);
  return fmt::format("{:.1f} s", ms / 1000);
}

std::string fault_label(const FaultRecord& fault) {
  return fault.description.empty() ? fault.type + " on " + fault.node : fault.description;
}

std::string witness_text(const WitnessLine& line) {
  if (!line.at) return fmt::format("{:10}  {}", "", line.text);
  return fmt::format("{:8.3f} s  {}", std::chrono::duration<double>(*line.at).count(), line.text);
}

std::string printable_text(std::string_view text) {
  std::string out = json::repair_utf8(text);
  for (char& c : out) {
    const bool is_control = static_cast<uint8_t>(c) < ' ' || c == '\x7f';
    if (is_control && c != '\n') c = '?';
  }

  // The control characters U+0080 to U+009F have the bytes C2 80 to C2 9F.
  for (size_t at = out.find('\xc2'); at != out.npos; at = out.find('\xc2', at + 1))
    if (static_cast<uint8_t>(out[at + 1]) <= 0x9f) out.replace(at, 2, "?");
  return out;
}

}  // namespace shoal::chaos
