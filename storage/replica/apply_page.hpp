#pragma once
// ApplyPage: records which log entry is being applied in a memory-mapped file, which survives a
// crash of the process. The next process can therefore tell which entry caused the crash. If
// apply_deaths_max processes in a row crashed while they applied the same entry, the replica no
// longer applies it: it is *held* before this entry. A different version of the program starts to
// count again, because it may not have the bug.
//
// The file is never synced. It describes the previous process, and need not survive a reboot.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "storage/raft/types.hpp"

namespace shoal::replica {

inline constexpr uint32_t apply_deaths_max = 3;

struct ApplyProgress {
  LogIndex applying;    // 0: no entry is being applied
  LogIndex crashed_at;  // the entry of the last crashes; 0: none, or it was applied since
  uint32_t deaths = 0;  // consecutive crashes at this entry
  uint64_t program = 0;
  bool operator==(const ApplyProgress&) const = default;
};

// Pure. after_start() returns the progress of a new process, based on the previous one. held_at()
// returns the entry that must not be applied, or 0. after_applied() returns the progress after
// entries up to `index` were applied.
ApplyProgress after_start(const ApplyProgress& left, uint64_t program);
LogIndex held_at(const ApplyProgress& progress);
ApplyProgress after_applied(const ApplyProgress& progress, LogIndex index);

// While `excused` is true, a crash of the process does not count against the entry that is being
// applied.
// Call it before a fault ends the process. The next process resets it. Thread safe.
void excuse_death(const std::string& page_file, bool excused);

// Only one thread may write.
class ApplyPage {
 public:
  // Creates the file if it does not exist or has another format. `program` identifies the version
  // of the program.
  [[nodiscard]] static Result<std::unique_ptr<ApplyPage>> open(const std::string& file,
                                                               uint64_t program);
  virtual ~ApplyPage() = default;
  virtual void begin(LogIndex index) = 0;
  virtual void end(LogIndex index) = 0;  // all entries up to `index` are applied
  virtual ApplyProgress progress() const = 0;
  LogIndex held_at() const { return replica::held_at(progress()); }
};

// Simulates a log entry that crashes the process, for tests of whole processes. Before each entry
// is applied, a file is read. If it contains `die PREFIX` and the entry writes a key with this
// prefix, the process aborts, as after a failed CHECK. Otherwise nothing happens.

// Pure. Returns the prefix. Returns nothing if the text is not a valid fault.
std::optional<std::string> parse_apply_fault(std::string_view text);
// Pure. Returns true if the entry writes a key with this prefix.
bool writes_under(const raft::Entry& entry, std::string_view prefix);

std::function<void(const raft::Entry&)> follow_apply_fault(std::string path);

}  // namespace shoal::replica
