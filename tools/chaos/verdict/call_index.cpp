#include "tools/chaos/verdict/call_index.hpp"

#include <algorithm>

namespace shoal::chaos {
namespace {

bool is_success(const ApiAnswer& answer) {
  return answer.status == 200 || answer.status == 201;
}

// Returns the revision of the object that the call has written, or 0.
Revision written_by(const Call& call) {
  if (!is_acknowledged_write(call) || !call.answer.object) return {};
  const auto writer = call.answer.object->data.find(writer_field);
  const bool own =
      writer != call.answer.object->data.end() && writer->second == std::to_string(call.id);
  return own ? call.answer.object->revision : Revision{};
}

}  // namespace

bool has_failed(const Call& call) {
  const int status = call.answer.status;
  return !is_success(call.answer) && status != 404 && status != 409 && status != 410;
}

bool is_acknowledged_write(const Call& call) {
  return !is_read(call.request.verb) && !call.request.dry_run && is_success(call.answer);
}

CallIndex::CallIndex(const PackedList<Call>& calls) {
  entries_.reserve(calls.size());
  for (uint32_t place = 0; place < calls.size(); ++place) {
    const Call call = calls[place];
    entries_.push_back({call.asked, std::max(call.asked, call.answered), written_by(call), place,
                        has_failed(call), is_acknowledged_write(call),
                        call.request.verb == ApiVerb::remove && !call.request.dry_run});
  }
  std::ranges::sort(entries_, {}, [](const Entry& e) { return std::pair(e.asked, e.place); });
  Revision oldest;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    if (entry->next_written && (!oldest || entry->next_written < oldest))
      oldest = entry->next_written;
    entry->next_written = oldest;
  }
}

std::vector<CallIndex::Entry>::const_iterator CallIndex::sent_after(Duration time) const {
  return std::ranges::upper_bound(entries_, time, {}, &Entry::asked);
}

std::optional<Revision> CallIndex::newest_at(Duration time) const {
  const auto next = sent_after(time);
  if (next == entries_.end() || !next->next_written) return std::nullopt;
  return next->next_written.previous();
}

Duration CallIndex::time_before(Revision revision) const {
  const auto next = std::ranges::partition_point(entries_, [&](const Entry& entry) {
    return entry.next_written && entry.next_written < revision;
  });
  return next == entries_.begin() ? Duration(0) : std::prev(next)->asked;
}

}  // namespace shoal::chaos
