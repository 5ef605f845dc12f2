#include "node/guard/work_table.hpp"

#include <string.h>

namespace shoal::guard {
namespace {

template <size_t size>
void copy_text(char (&to)[size], std::string_view text) {
  to[text.copy(to, size - 1)] = 0;
}

}  // namespace

void Work::set(std::string_view component, std::string_view key) {
  copy_text(component_text, component);
  copy_text(key_text, key);
}

std::string_view Work::component() const {
  return {component_text, strnlen(component_text, sizeof component_text)};
}

std::string_view Work::key() const {
  return {key_text, strnlen(key_text, sizeof key_text)};
}

bool WorkTable::add_strike(const Work& work, Failure failure, int64_t now_ns) {
  if (work.key().empty()) return true;  // an injected fault has marked its work like this
  for (uint32_t at = 0; at < strikes_max; ++at) {
    StrikeEntry& entry = strikes[at];
    uint64_t expected = StrikeEntry::unused;
    if (!entry.id.compare_exchange_strong(expected, StrikeEntry::being_written)) continue;
    entry.failure = failure;
    entry.work = work;
    entry.id = (uint64_t(now_ns) * strikes_max + at) | uint64_t{1} << 63;
    return true;
  }
  return false;
}

void WorkTable::clear_work() {
  crashed = 0;
  for (WorkSlot& slot : slots) {
    slot.thread = 0;
    slot.depth = 0;
  }
  for (StrikeEntry& entry : strikes)
    if (!entry.is_valid()) entry.id = StrikeEntry::unused;
}

}  // namespace shoal::guard
