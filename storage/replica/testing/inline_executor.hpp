#pragma once
// An executor without a thread: post() runs the job immediately.

#include "schema/base/executor.hpp"

namespace shoal::replica::testing {

struct InlineExecutor final : Executor {
  void post(std::function<void()> job) override { job(); }
};

}  // namespace shoal::replica::testing
