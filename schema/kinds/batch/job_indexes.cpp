#include "schema/kinds/batch/job_status.hpp"

#include <charconv>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {

Result<std::vector<IndexSpan>> parse_index_spans(std::string_view text, int32_t completions) {
  std::vector<IndexSpan> spans;
  if (text.empty()) return spans;
  int64_t previous = -1;
  for (const std::string_view span : split_at(text, ',')) {
    const auto ends = split_at(span, '-');
    if (ends.size() > 2)
      return Status(
          Code::invalid,
          "the fragment " + schema::quoted(span) +
              " violates the requirement that an index interval can have at most two parts "
              "separated by '-'");
    for (size_t i = 0; i < ends.size(); ++i) {
      int64_t index = 0;
      const char* end = ends[i].data() + ends[i].size();
      if (const auto read = std::from_chars(ends[i].data(), end, index);
          read.ec != std::errc() || read.ptr != end)
        return Status(Code::invalid,
                      "cannot convert string to integer for index: " + schema::quoted(ends[i]));
      if (index >= completions)
        return Status(Code::invalid, "too large index: " + schema::quoted(ends[i]));
      if (index <= previous)
        return Status(Code::invalid, "non-increasing order, previous: " + std::to_string(previous) +
                                         ", current: " + std::to_string(index));
      previous = index;
      if (i == 0) spans.push_back({static_cast<int32_t>(index), 0});
      spans.back().last = static_cast<int32_t>(index);
    }
  }
  return spans;
}

}  // namespace shoal
