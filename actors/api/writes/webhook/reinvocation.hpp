#pragma once

#include <set>
#include <string>

namespace shoal::webhook {

// When a webhook changes the object, all mutating plugins run a second time. This lets them see its
// changes. In this second pass, a webhook is called only if its configuration asks for that, and
// if the object has changed since it was called.
struct ReinvocationState {
  bool is_second_pass = false;
  bool changed = false;          // by a webhook: a second pass is needed
  std::set<std::string> called;  // may be called again if the object changes
  std::set<std::string> again;   // must be called again
  std::string last_object;       // JSON, after the webhooks of the first pass
};

}  // namespace shoal::webhook
