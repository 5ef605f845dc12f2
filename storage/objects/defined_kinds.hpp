#pragma once
// DefinedKinds computes the kinds that CustomResourceDefinitions define, and keeps them as long as
// their definitions do not change. A quarantined definition defines no kinds, and looking one of
// them up fails the caller's ReadCheck. Thread safe.

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/mutex.hpp"
#include "schema/base/status.hpp"
#include "schema/kinds/kind_table.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::objects {

class DefinedKinds {
 public:
  // All kinds at the snapshot's revision.
  std::shared_ptr<const KindTable> table(const View& view);
  // One version of one kind; with an empty version the one in which its objects are stored. Null if
  // it is not defined.
  schema::KindPtr find(const View& view, std::string_view group, std::string_view version,
                       std::string_view plural);

 private:
  struct Definition {
    store::ObjectPtr object;
    std::vector<schema::KindPtr> kinds;
    Status read;  // why the definition cannot be decoded
  };
  const std::vector<schema::KindPtr>& kinds_of(const store::ObjectPtr& object,
                                               const Quarantine& quarantine) REQUIRES(mutex_);
  void forget_deleted(const store::Snapshot& snapshot) REQUIRES(mutex_);

  Mutex mutex_;
  std::map<std::string, Definition, std::less<>> definitions_ GUARDED_BY(mutex_);  // by key
  // The newest table, and the definitions that it was computed from.
  std::shared_ptr<const KindTable> table_ GUARDED_BY(mutex_);
  std::vector<store::ObjectPtr> table_from_ GUARDED_BY(mutex_);
  Revision table_at_ GUARDED_BY(mutex_);
  Status table_read_ GUARDED_BY(mutex_);
};

// Fails the caller's ReadCheck if the namespace has objects that View::kinds() hides, because their
// definition is quarantined.
void check_quarantined_kinds(const View& view, const std::string& namespace_);

}  // namespace shoal::objects
