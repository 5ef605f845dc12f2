#pragma once
// The rules for single kinds. Each returns why the write is refused, or an empty string. Not for
// other modules.

#include "node/workers/writes/rules/confine.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::workers {

using Reason = std::string;

// The write names an object of the requester, and expects its stored revision. The metadata of a
// status update is not used.
struct Write {
  const Requester& by;
  objects::Operation& operation;
  const schema::Box* old;  // null for a creation

  bool is(objects::Operation::Verb verb) const { return operation.verb == verb; }
  template <class T>
  T& next() const {
    return operation.object.as<T>();
  }
};

Reason node_rule(const Write& write);
Reason pod_rule(const Write& write);
Reason certificate_rule(const Write& write);
Reason claim_rule(const Write& write);
Reason volume_rule(const Write& write);
Reason writer_rule(const Write& write);
Reason event_rule(const Write& write);

// Limits the encoded size of the object that the worker has sent.
Reason check_size(const Write& write, size_t max_kib);
// Allows one owner of this kind and name, and no labels, annotations or finalizers, except for
// those that the stored object has.
Reason plain_metadata(const Write& write, std::string_view owner_kind, std::string_view owner);
// Returns a reason that names the owner of an address in the range, unless that is the worker.
Reason other_owner(const Requester& by, const Ipv4Range& range, bool with_hosts);

}  // namespace shoal::workers
