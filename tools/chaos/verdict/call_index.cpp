#include "tools/chaos/verdict/call_index.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>

namespace shoal::chaos {
namespace {

bool is_success(const ApiAnswer& answer) {
  return answer.status == 200 || answer.status == 201;
}

// Returns the revision of the object that the call has written, or 0.
Revision written_by(const Call& call) {
  if (!is_acknowledged_write(call) || !call.answer.object) return {};

  // An update that changes nothing returns the version of an earlier writer.
  const ApiObject& object = *call.answer.object;
  const auto writer = object.data.find(writer_field);
  const bool is_own = writer != object.data.end() && writer->second == std::to_string(call.id);
  return is_own ? object.revision : Revision{};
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
  for (uint32_t index = 0; index < calls.size(); ++index) {
    const Call call = calls[index];
    entries_.push_back({
        .asked = call.asked,
        .answered = std::max(call.asked, call.answered),
        .next_written = written_by(call),
        .index = index,
        .failed = has_failed(call),
        .wrote = is_acknowledged_write(call),
        .asks_deletion = call.request.verb == ApiVerb::remove && !call.request.dry_run,
    });
  }
  std::ranges::sort(entries_, {},
                    [](const Entry& entry) { return std::tie(entry.asked, entry.index); });

  // So far, next_written is only the revision of each call itself.
  Revision oldest;
  for (Entry& entry : entries_ | std::views::reverse) {
    const Revision written = entry.next_written;
    if (written && (!oldest || written < oldest)) oldest = written;
    entry.next_written = oldest;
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
