#include <fmt/format.h>

#include "node/operations/chaos/machine/machine_faults.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "storage/engine/fault/faulty_disk.hpp"

namespace shoal::chaos {
namespace {

// After a restart, a failing write first hangs for this long, like a device that times out. The
// node then answers requests between two exits, and its guard does not delay the next start.
constexpr Duration repeated_failure_delay = 2s;

bool fails_writes(const live::FaultSpec& spec) {
  return spec.type == "FailDisk" || spec.type == "FillDisk";
}

// A failed write ends the process before the ledger is saved again, so the failures are counted in
// a file, with one byte each.
void count_failure(const std::string& file) {
  const Fd fd(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!fd) return;
  [[maybe_unused]] const auto written = ::write(fd.get(), "x", 1);
}

std::string count_of_writes(int64_t count) {
  return fmt::format("{} write{}", count, count == 1 ? "" : "s");
}

class DiskFaults final : public Family {
 public:
  explicit DiskFaults(DiskFaultSetup setup)
      : setup_(std::move(setup)), failures_file_(setup_.folder + "/failed-writes") {}

  Status prepare(ActiveFault& fault) override {
    if (!setup_.has_log) return refuse_field("spec.node", "a worker keeps no log on its disk");
    if (fails_writes(fault.spec) && !setup_.is_restarted)
      return refuse_field("spec.type",
                          "a failed write ends shoald, and no guard would restart it; start "
                          "the node without --no-guard");
    return {};
  }
  bool interrupts_answer(const live::FaultSpec& spec) const override { return fails_writes(spec); }

  Status begin(ActiveFault& fault) override {
    ::unlink(failures_file_.c_str());
    return adopt(fault);
  }

  Status adopt(ActiveFault& fault) override {
    const std::string& type = fault.spec.type;
    const bool has_failed = !read_file(failures_file_).empty();
    engine::DiskFault injected{.full = type == "FillDisk",
                               .ends = fault.ends,
                               .on_error = std::bind_front(count_failure, failures_file_)};
    if (type == "SlowDisk") injected.delay = Duration(fault.spec.delay.ns());
    if (type == "HangDisk") injected.delay = Duration::max();
    if (type == "FailDisk" && has_failed) injected.delay = repeated_failure_delay;
    if (type == "FailDisk")
      injected.error = {Code::internal, "input/output error, injected by the fault " + fault.name};
    // On a disk that is really full, the next process releases its reserve, and can write again.
    if (type == "FillDisk" && !has_failed)
      injected.error = {Code::too_many_requests,
                        "no space left on device, injected by the fault " + fault.name};
    earlier_ = fault.evidence.counters;
    current_ = fault.id;
    setup_.disk->inject(std::move(injected));
    return {};
  }

  void observe(ActiveFault& fault) override {
    const engine::DiskEffects effects = setup_.disk->effects();
    Evidence& evidence = fault.evidence;
    const auto total = [&](const char* name, int64_t own) {
      return evidence.counters[name] = earlier_[name] + own;
    };
    if (!fails_writes(fault.spec)) {
      const int64_t writes = total("delayedWrites", effects.delayed_writes);
      const int64_t micros = total("delayMicros", effects.delayed / 1us);
      evidence.effective = writes > 0;
      evidence.summary =
          fmt::format("delayed {} by {} ms in all", count_of_writes(writes), micros / 1000);
      return;
    }
    const int64_t failed = evidence.counters["failedWrites"] =
        std::ssize(read_file(failures_file_));
    evidence.effective = failed > 0;
    evidence.summary = "failed " + count_of_writes(failed);
    if (fault.spec.type != "FillDisk") return;
    const int64_t reports = total("fullReports", effects.full_reports);
    evidence.effective |= reports > 0;
    evidence.summary += fmt::format("; {} checks found no free space", reports);
  }

  Status end(ActiveFault& fault) override {
    if (current_ != fault.id) return {};
    setup_.disk->heal();
    observe(fault);
    ::unlink(failures_file_.c_str());
    current_ = 0;
    return {};
  }

 private:
  const DiskFaultSetup setup_;
  const std::string failures_file_;
  uint64_t current_ = 0;                    // a node has one disk fault at a time
  std::map<std::string, int64_t> earlier_;  // its counters from earlier processes
};

}  // namespace

std::unique_ptr<Family> make_disk_faults(DiskFaultSetup setup) {
  return std::make_unique<DiskFaults>(std::move(setup));
}

}  // namespace shoal::chaos
