#include "storage/objects/read_check.hpp"

#include <utility>

namespace shoal::objects {
namespace {

// It belongs to the thread and not to a View, because views are copied and shared between threads,
// and because objects are also read directly through the cache.
thread_local ReadCheck* innermost_check = nullptr;

}  // namespace

ReadCheck::ReadCheck() : outer_(std::exchange(innermost_check, this)) {}

ReadCheck::~ReadCheck() {
  innermost_check = outer_;
}

void ReadCheck::note(const Status& status) {
  if (!status.ok() && innermost_check && innermost_check->ok()) innermost_check->first_ = status;
}

}  // namespace shoal::objects
