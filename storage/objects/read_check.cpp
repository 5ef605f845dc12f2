#include "storage/objects/read_check.hpp"

#include <utility>

namespace shoal::objects {
namespace {

// It belongs to the thread and not to a View, because views are copied and shared between threads,
// and because objects are also read directly through the cache.
thread_local ReadCheck* innermost_check = nullptr;

// It is not a std::exception, so that the handlers for the errors of libraries let it pass.
struct FailedRead {
  Status status;
};

}  // namespace

ReadCheck::ReadCheck() : outer_(std::exchange(innermost_check, this)) {}

ReadCheck::~ReadCheck() {
  innermost_check = outer_;
}

void ReadCheck::note(const Status& status) {
  note_handled(status);
  if (!status.ok() && innermost_check && innermost_check->interrupts_) throw FailedRead{status};
}

void ReadCheck::note_handled(const Status& status) {
  if (!status.ok() && innermost_check && innermost_check->ok()) innermost_check->first_ = status;
}

Status ReadCheck::run_until_failure(const std::function<void()>& work) {
  Status failure;
  interrupts_ = true;
  try {
    work();
  } catch (const FailedRead& read) {
    failure = read.status;
  }
  interrupts_ = false;
  return failure;
}

}  // namespace shoal::objects
