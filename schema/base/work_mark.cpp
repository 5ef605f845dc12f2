#include "schema/base/work_mark.hpp"

#include <exception>

namespace shoal {
namespace {

WorkRecorder* process_recorder = nullptr;

}  // namespace

void set_work_recorder(WorkRecorder* recorder) {
  process_recorder = recorder;
}

WorkMark::WorkMark(const WorksOnObject* actor) {
  if (actor) begin(actor->work_component, actor->work_key);
}

// This constructor delegates, so that the destructor runs if the injected fault throws.
WorkMark::WorkMark(std::string_view component, std::string_view key) : WorkMark(nullptr) {
  begin(component, key);
  if (recorder_) recorder_->inject_fault(component, key);
}

WorkMark::~WorkMark() {
  if (recorder_) recorder_->end(std::uncaught_exceptions() > exceptions_);
}

void WorkMark::begin(std::string_view component, std::string_view key) {
  recorder_ = process_recorder;
  if (!recorder_) return;
  exceptions_ = std::uncaught_exceptions();
  recorder_->begin(component, key);
}

}  // namespace shoal
