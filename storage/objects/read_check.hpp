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

#include "schema/base/status.hpp"

namespace shoal::objects {

class ReadCheck {
 public:
  ReadCheck();
  ~ReadCheck();
  ReadCheck(const ReadCheck&) = delete;
  ReadCheck& operator=(const ReadCheck&) = delete;

  bool ok() const { return first_.ok(); }
  // The first failure. It has Code::internal and names the object.
  const Status& status() const { return first_; }

  // Records a failed read in the current ReadCheck, if there is one. Ignores success.
  static void note(const Status& status);

 private:
  ReadCheck* const outer_;
  mutable Status first_;
};

}  // namespace shoal::objects
