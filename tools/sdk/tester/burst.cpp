// The limits of a burst, and the two causes of an endless one.

#include "tools/sdk/tester/burst.hpp"

#include <fmt/format.h>

namespace shoal::tester {
namespace {

constexpr size_t rounds_alone_max = 256;
constexpr size_t rounds_max = 300;
constexpr size_t rounds_per_object = 10;  // added to both limits

}  // namespace

std::optional<Finding> BurstDetector::check(const WriteRecorder& recorder, size_t applied_objects) {
  if (recorder.writes().size() == writes_) return std::nullopt;

  const bool begins_burst = recorder.wrote_at() - wrote_at_ >= quiet;
  if (begins_burst) {
    rounds_ = 0;
    rounds_alone_ = 0;
    first_write_ = writes_;
    foreign_commits_ = 0;
  }

  ++rounds_;
  const bool is_alone = recorder.foreign_commits() == foreign_commits_;
  rounds_alone_ = is_alone ? rounds_alone_ + 1 : 0;
  writes_ = recorder.writes().size();
  foreign_commits_ = recorder.foreign_commits();
  wrote_at_ = recorder.wrote_at();

  const size_t allowance = rounds_per_object * applied_objects;
  if (rounds_alone_ < rounds_alone_max + allowance && rounds_ < rounds_max + allowance)
    return std::nullopt;
  return explain(recorder);
}

Finding BurstDetector::explain(const WriteRecorder& recorder) const {
  std::set<std::string> created;
  for (const Write& write : recorder.writes_from(first_write_))
    if (write.creates) created.insert(write.key);
  if (created.size() > rounds_ / 2)
    return {Mistake::random_name, "Each reconcile creates an object under a new name"};

  const Write& last = recorder.writes().back();
  const std::string field = last.fields.empty() ? "" : last.fields.front() + " of ";
  return {Mistake::never_settles,
          fmt::format("{}{} is still being written after {} reconciles in a row", field,
                      last.object.title(), rounds_)};
}

}  // namespace shoal::tester
