#pragma once
// Stored bytes that cannot be understood are an error, never an absent object. A View returns null
// for such an object and leaves it out of lists, which keeps the code that decides simple. Code
// that acts on a decision must therefore make it under a ReadCheck, and discard it if a read has
// failed:
//
//   const ReadCheck reads;
//   auto plan = decide(view);
//   SHOAL_TRY(reads.status());
//
// A ReadCheck sees the reads of its own thread from its construction to its destruction, except
// those inside a nested ReadCheck. It must be a local variable.

#include <functional>

#include "schema/base/status.hpp"

namespace shoal::objects {

class ReadCheck {
 public:
  ReadCheck();
  ~ReadCheck();
  ReadCheck(const ReadCheck&) = delete;
  ReadCheck& operator=(const ReadCheck&) = delete;

  bool ok() const { return first_.ok(); }
  // The first failure. It has Code::internal and names the object. If the object cannot be decoded,
  // the field of its cause is the object's key in the store.
  const Status& status() const { return first_; }

  // Records a failed read in the current ReadCheck, if there is one. Ignores success.
  static void note(const Status& status);
  // Like note(), for a caller that has dealt with the failure, for example by keeping the object's
  // last state. It does not interrupt run_until_failure().
  static void note_handled(const Status& status);

  // For code that reads and acts in turns. The first read that fails does not return: an exception
  // ends `work`, whose state may then be half updated. Returns that failure.
  Status run_until_failure(const std::function<void()>& work);

 private:
  ReadCheck* const outer_;
  mutable Status first_;
  bool interrupts_ = false;  // true during run_until_failure()
};

}  // namespace shoal::objects
