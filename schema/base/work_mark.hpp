#pragma once
// A WorkMark records which stored object its thread is working on. If the process crashes or stalls
// meanwhile, or if an exception leaves the mark's scope, that object gets a strike
// (docs/reference/quarantine.md). If marks are nested, the innermost one gets the strike.
//
// A mark copies both texts, and neither locks nor reads a clock. It does not affect results, so
// pure code may use it. Without a recorder, as in tests and the simulator, it does nothing.

#include <string>
#include <string_view>

namespace shoal {

// Stores the marks. Thread safe.
class WorkRecorder {
 public:
  virtual ~WorkRecorder() = default;
  virtual void begin(std::string_view component, std::string_view key) = 0;
  virtual void end(bool by_exception) = 0;
  // Fails here if a test has asked for that.
  virtual void inject_fault(std::string_view component, std::string_view key) = 0;
};

// Call this before the first thread starts. The recorder must outlive all marks.
void set_work_recorder(WorkRecorder* recorder);

// An actor that works for only one object derives from this. Its start and all of its handlers then
// run under a mark.
struct WorksOnObject {
  std::string_view work_component;  // with static storage
  std::string work_key;
};

// A WorkMark must be a local variable.
class WorkMark {
 public:
  // `key` is the object's key in the store. The caller must skip objects that are quarantined for
  // `component` (storage/objects/quarantine.hpp).
  WorkMark(std::string_view component, std::string_view key);
  // Marks nothing if `actor` is null. Injects no fault, because the handler may skip its object.
  explicit WorkMark(const WorksOnObject* actor);
  ~WorkMark();
  WorkMark(const WorkMark&) = delete;
  WorkMark& operator=(const WorkMark&) = delete;

 private:
  void begin(std::string_view component, std::string_view key);

  WorkRecorder* recorder_ = nullptr;
  int exceptions_ = 0;  // the number of uncaught exceptions when the mark began
};

}  // namespace shoal
