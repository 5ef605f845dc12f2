#pragma once
// Cause says why a writer proposes a transaction. It stays on the writer's node, and is not a part
// of the log. Plain values.

#include <cstdint>
#include <functional>
#include <string>

#include "schema/base/ids.hpp"

namespace shoal::log {
struct Write;
}

namespace shoal::journal {

enum class Trigger : uint8_t {
  unknown,      // the writer gives no cause
  request,      // a client of the API
  change,       // the write of Wake::first, which the writer watches
  timer,        // a timer that the writer set when it worked for Wake::first
  retry,        // an attempt for Wake::first has failed
  scan,         // the writer examined all objects, for example after it took a shard over
  version,      // the version of the object that the write replaces, such as an unbound pod
  progress,     // the writer continues the work of its own last write of the object
  observation,  // something outside of the store, such as the end of a container
};

struct Wake {
  Trigger trigger = Trigger::unknown;
  Revision first = {};  // the first change that woke the writer; 0: none
  Revision last = {};   // the last one, if there were several

  // A change takes precedence over all other triggers.
  void add_change(Revision revision) {
    if (trigger != Trigger::change) *this = {Trigger::change, revision};
    if (revision != first) last = revision;
  }
};

struct Cause {
  Wake wake = {};
  // A short explanation. Every user who may read the written objects can see it. It must not
  // contain their content.
  std::string reason = {};
  // Replaces `reason` if each write has its own. It is called before the proposer returns.
  std::function<std::string(const log::Write&)> reason_of = {};
};

}  // namespace shoal::journal
