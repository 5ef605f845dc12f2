#pragma once
// Rules for metadata that depend on the kind of the object. Pure.

#include "actors/api/writes/registry/write_steps.hpp"
#include "schema/apply/field_set.hpp"

namespace shoal::api {

// Most built-in kinds refuse finalizers without a domain, such as "cleanup". Custom resources get a
// warning when one is added, and some kinds accept them. `old` is null for a new object.
void check_finalizer_names(const schema::Kind& kind, const std::vector<std::string>& names,
                           const std::string& path, Causes& causes);
void warn_of_finalizers(const schema::Kind& kind, const meta::ObjectMeta& metadata,
                        const meta::ObjectMeta* old, std::vector<std::string>& warnings);

// Checks name and generateName of a new object. These errors are listed first.
void check_name(const schema::Kind& kind, const meta::ObjectMeta& metadata, Causes& causes);

Status check_version_format(const meta::ObjectMeta& metadata);

// Every name must fit into a URL, whatever the rules of its kind are.
void check_name_in_url(const meta::ObjectMeta& metadata, Causes& causes);
// Warns if the name of a new object becomes a part of host names, and is not a DNS label.
void warn_of_name(const schema::Kind& kind, const std::string& name,
                  std::vector<std::string>& warnings);

// Refuses an update that starts a deletion or changes its grace period.
Status check_deletion_kept(const schema::Kind& kind, const meta::ObjectMeta& next,
                           const meta::ObjectMeta& old);

// The body of an update and its path must name the same object.
Status check_name_matches_path(const schema::Kind& kind, const meta::ObjectMeta& asked,
                               const std::string& namespace_, const std::string& name);
// Refuses a patch that changes the uid. The error is Invalid, not a failed precondition.
Status check_uid(const schema::Kind& kind, const schema::Box& next, const schema::Box& old);

// Returns the message that Kubernetes' storage gives for an update with a different uid. Clients
// match on it.
std::string wrong_uid(const schema::Kind& kind, const Uid& asked, const std::string& namespace_,
                      const std::string& name, const Uid& stored);

// Whether updates of the status leave the metadata as it is. True for newer API groups.
bool status_keeps_metadata(const schema::Kind& kind);

// Removes duplicate owner references, with a warning. It is called for a whole object in a request,
// and again for every write after admission.
void drop_repeated_owners(meta::ObjectMeta& metadata, bool is_admitted,
                          std::vector<std::string>& warnings);

// Returns the fields whose ownership a write to this subresource, or to the object itself, cannot
// take. The server restores them, or another subresource is responsible for them.
apply::FieldSet unownable_fields(const schema::Kind& kind, std::string_view subresource);

}  // namespace shoal::api
