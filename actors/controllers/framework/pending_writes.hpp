#pragma once
// PendingWrites keeps a shard from proposing two units that write the same object at the same time.
// Different reconciles can plan the same write, for example the garbage collector's sweep and its
// reconcile of the single object. The second unit would be refused, and its object would wait for a
// backoff although nothing is wrong. Instead, the second unit is not proposed, and its object is
// requeued once the outcome of the first one is known. Pure; not thread safe.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::controllers {

class PendingWrites {
 public:
  // Registers a unit that writes `keys`. Returns false if another unit in flight writes one of
  // them; then end() of that unit will return `name`.
  bool begin(const ObjectName& name, const std::vector<std::string>& keys);
  // Removes a unit whose outcome is known. Returns the names that begin() refused because of it.
  std::set<ObjectName> end(const std::vector<std::string>& keys);
  void clear() { postponed_.clear(); }

 private:
  std::map<std::string, std::set<ObjectName>> postponed_;  // by key of a unit in flight
};

std::vector<std::string> written_keys(const log::Transaction& transaction);

// Whether the transaction would be refused, because an object that it depends on has changed.
bool is_overtaken(const log::Transaction& transaction, const store::Snapshot& now);

}  // namespace shoal::controllers
