#pragma once
// Model is the state of a cluster for tests in one thread. It uses the real store and the real
// admission, but log entries are created directly and not by Raft. It injects no faults.

#include <memory>
#include <string>

#include "actors/api/writes/registry/write.hpp"
#include "schema/base/random.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/store/store.hpp"

namespace shoal::controllers::testing {

class Model : public objects::LocalReplica {
 public:
  // Creates the namespaces default and kube-system. The clock must outlive the model.
  explicit Model(const Clock& clock, uint64_t seed = 1);

  objects::View view() const override { return {store_.snapshot(), cache_}; }
  Result<store::Changes> changes_of(const store::ResourceFilter& wanted, Revision after,
                                    size_t examined_max) const override {
    return store_.window().changes_of(wanted, after, examined_max);
  }
  const std::shared_ptr<objects::Cache>& cache() const { return cache_; }
  const store::Store& store() const { return store_; }

  // Applies a transaction as a log entry of its own.
  store::Outcome commit(log::Transaction transaction);
  uint64_t writes() const { return writes_; }  // number of objects changed so far

  // Writes an object without admission, replacing an existing one. Defaults, uid, creation time and
  // generation are set if they are missing.
  void put(const schema::Kind& kind, schema::Box object);
  // Deletes an object, ignoring its finalizers.
  void drop(const schema::Kind& kind, const std::string& namespace_, const std::string& name);

  // For writes as an administrator.
  api::WriteContext context();
  Status commit(Result<api::PlannedWrite> planned);

 private:
  const Clock& clock_;
  Random random_;
  store::Store store_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  uint64_t sequence_ = 0;
  uint64_t writes_ = 0;
};

}  // namespace shoal::controllers::testing
