#pragma once
// LocalReplica is the handle with which actors read the state of their node. Reading needs no
// message. Thread safe; nothing blocks. It outlives all actors.

#include "storage/objects/view.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::objects {

class LocalReplica {
 public:
  virtual ~LocalReplica() = default;
  virtual View view() const = 0;  // the newest state
  // See WatchWindow::changes_of.
  virtual Result<store::Changes> changes_of(const store::ResourceFilter& wanted, Revision after,
                                            size_t examined_max) const = 0;
};

}  // namespace shoal::objects
