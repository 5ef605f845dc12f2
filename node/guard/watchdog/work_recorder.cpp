#include "node/guard/watchdog/work_recorder.hpp"

#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>

#include "node/guard/page.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/work_mark.hpp"

namespace shoal::guard {
namespace {

// The compiler must not know that the loops and the recursion below never end.
volatile bool keeps_failing = true;

void write_to_forbidden_page() {
  *static_cast<volatile char*>(mmap(nullptr, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) = 1;
}

void overflow_stack() {
  volatile char frame[512] = {};
  if (keeps_failing) overflow_stack();
  keeps_failing = frame[0];
}

void use_up_memory() {
  constexpr size_t step_bytes = 1 << 20;
  std::vector<std::string> taken;
  while (keeps_failing) taken.emplace_back(step_bytes, 'x');
}

// SIGBUS is missing, because it reports a failed disk under a mapped file.
constexpr int fatal_signals[] = {SIGSEGV, SIGABRT, SIGILL, SIGFPE};
constexpr size_t signal_stack_bytes = 64 << 10;

struct ThreadMarks {
  guard::WorkSlot* slot = nullptr;  // null: the thread has no mark, or all slots were taken
  uint32_t depth = 0;
  uint32_t preferred_slot = 0;
  int32_t thread = 0;
  bool charged = false;  // the exception in flight has become a strike
};
constinit thread_local ThreadMarks thread_marks;

// Lets the signal handler run after the thread's own stack has overflowed.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};
    if (sigaltstack(nullptr, &stack) != 0 || !(stack.ss_flags & SS_DISABLE)) return;
    memory_ = std::make_unique_for_overwrite<char[]>(signal_stack_bytes);
    stack = {.ss_sp = memory_.get(), .ss_flags = 0, .ss_size = signal_stack_bytes};
    sigaltstack(&stack, nullptr);
  }
  ~SignalStack() {
    const stack_t none{.ss_flags = SS_DISABLE};
    if (memory_) sigaltstack(&none, nullptr);
  }

 private:
  std::unique_ptr<char[]> memory_;
};

class TableRecorder final : public WorkRecorder {
 public:
  TableRecorder(WorkTable& work_table, const std::string& fault_file)
      : table(work_table), faults_(fault_file) {}

  void begin(std::string_view component, std::string_view key) override {
    ThreadMarks& marks = thread_marks;
    marks.charged = false;
    const uint32_t at = marks.depth++;
    if (at == 0) marks.slot = claim_slot(marks);
    if (!marks.slot || at >= work_depth_max) return;
    auto& frame = marks.slot->frames[at];
    frame.work.set(component, key);
    frame.serial.store(++marks.slot->serials, std::memory_order_relaxed);
    marks.slot->depth.store(at + 1, std::memory_order_release);
  }

  void end(bool by_exception) override {
    ThreadMarks& marks = thread_marks;
    const uint32_t at = --marks.depth;
    if (!marks.slot || at >= work_depth_max) return;
    if (by_exception && !marks.charged) {
      marks.charged = true;
      charge(marks.slot->frames[at].work);
    }
    marks.slot->depth.store(at, std::memory_order_release);
    if (at == 0) std::exchange(marks.slot, nullptr)->thread.store(0, std::memory_order_release);
  }

  void inject_fault(std::string_view component, std::string_view key) override {
    faults_.inject(component, key);
  }

  void report_strikes_to(Notifier reviewer) {
    const Lock lock(mutex_);
    reviewer_ = std::move(reviewer);
  }

  WorkTable& table;
  struct sigaction earlier_actions[NSIG] = {};

 private:
  guard::WorkSlot* claim_slot(ThreadMarks& marks) {
    if (marks.thread == 0) {
      thread_local const SignalStack stack;
      marks.thread = gettid();
      marks.preferred_slot = threads_++ % work_slots_max;
    }
    for (uint32_t tries = 0; tries < work_slots_max; ++tries) {
      auto& slot = table.slots[marks.preferred_slot];
      if (int32_t none = 0; slot.thread.compare_exchange_strong(none, marks.thread)) return &slot;
      marks.preferred_slot = (marks.preferred_slot + 1) % work_slots_max;
    }
    return nullptr;
  }

  void charge(const Work& work) {
    table.add_strike(work, Failure::exception, boot_now_ns());
    const Lock lock(mutex_);
    if (reviewer_) reviewer_->notify();
  }

  const WorkFaults faults_;
  std::atomic<uint32_t> threads_{0};
  Mutex mutex_;
  std::optional<Notifier> reviewer_ GUARDED_BY(mutex_);
};

TableRecorder* table_recorder = nullptr;  // never destroyed, because threads use it until the end

// A signal that another process has sent says nothing about the thread that receives it.
void on_fatal_signal(int signal, siginfo_t* info, void*) {
  const bool from_kernel = info->si_code > 0;
  const bool own = from_kernel || (info->si_code == SI_TKILL && info->si_pid == getpid());
  WorkTable& table = table_recorder->table;
  if (uint32_t none = 0; own && thread_marks.slot)
    table.crashed.compare_exchange_strong(none, uint32_t(thread_marks.slot - table.slots) + 1);
  sigaction(signal, &table_recorder->earlier_actions[signal], nullptr);
  if (!from_kernel) raise(signal);  // otherwise the instruction fails again
}

}  // namespace

WorkFaults::WorkFaults(std::string file) : file_(std::move(file)) {
  std::ifstream lines(file_);
  for (Fault fault; lines >> fault.action >> fault.component >> fault.key_prefix;)
    faults_.push_back(fault);
}

void WorkFaults::inject(std::string_view component, std::string_view key) const {
  for (const auto& [action, of_component, prefix] : faults_) {
    if (component != of_component || !key.starts_with(prefix) || access(file_.c_str(), F_OK) != 0)
      continue;
    if (action == "crash") write_to_forbidden_page();
    if (action == "abort") std::abort();
    if (action == "overflow") overflow_stack();
    if (action == "allocate") use_up_memory();
    if (action == "throw") throw std::runtime_error("injected by " + file_);
    while (action == "spin" && keeps_failing) {
    }
  }
}

void record_work(WorkTable& table, const std::string& fault_file) {
  table_recorder = new TableRecorder(table, fault_file);
  set_work_recorder(table_recorder);
  struct sigaction action{};
  action.sa_sigaction = on_fatal_signal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  for (const int signal : fatal_signals)
    sigaction(signal, &action, &table_recorder->earlier_actions[signal]);
}

WorkTable* recorded_work() {
  return table_recorder ? &table_recorder->table : nullptr;
}

void report_strikes_to(Notifier reviewer) {
  if (table_recorder) table_recorder->report_strikes_to(std::move(reviewer));
}

}  // namespace shoal::guard
