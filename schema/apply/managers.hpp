#pragma once
// The entries of metadata.managedFields: which client last set which fields, and how. Pure.
//
// An entry is identified by the client's name, the operation (Apply or Update), the subresource
// and, for updates, the API version. A field can belong to several entries if their clients agree
// on its value.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/apply/compare.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::apply {

using Entries = std::vector<meta::ManagedFieldsEntry>;

inline constexpr std::string_view operation_apply = "Apply", operation_update = "Update";
inline constexpr size_t updaters_max = 10;  // entries for updates; older ones are merged

// The client that makes a request.
struct FieldOwner {
  std::string name;
  std::string api_version;  // the version whose field names the client uses
  std::string subresource = {};
};

// Returns the changes of a request with the field names of another API version, or nullptr if that
// version is not served.
using ChangesIn = std::function<const Changes*(std::string_view api_version)>;

// Returns the entries after an update: the manager gets the fields that were added or modified, and
// all others lose them, together with the removed ones. Entries of versions that are not served are
// dropped.
Entries after_update(Entries entries, const FieldOwner& manager, api::Time now,
                     const ChangesIn& changes);

// Checks entries that a client sent, and brings their fields into the form of print_fields().
// Code::bad_request: an entry is invalid. Kubernetes then ignores all of them.
Result<Entries> checked(Entries entries);

// Whether the client asks to clear managedFields, by sending a list with one empty entry.
bool is_reset(const Entries& entries);

// Compares everything but the times.
bool equal_except_times(const Entries& a, const Entries& b);

// Removes the fields that belong to nobody, such as metadata.name and metadata.uid.
FieldSet without_identity(const FieldSet& fields);

// The fields of an entry; empty if they cannot be read.
FieldSet fields_of(const meta::ManagedFieldsEntry& entry);
meta::ManagedFieldsEntry make_entry(const FieldOwner& manager, std::string_view operation,
                                    const FieldSet& fields, api::Time time);
// Returns the manager's entry, or the end.
Entries::iterator find_entry(Entries& entries, const FieldOwner& manager,
                             std::string_view operation);
// Sorts by operation, time and name, like Kubernetes.
void sort_entries(Entries& entries);

}  // namespace shoal::apply
