#include "node/guard/watchdog/work_fault.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <fstream>
#include <stdexcept>

namespace shoal::node {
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

}  // namespace shoal::node
