#pragma once
// Rules for metadata that depend on the kind of the object. Pure.

#include "actors/apiserver/registry/write_steps.hpp"

namespace shoal::api {

// Most built-in kinds refuse finalizers without a domain, such as "cleanup". Custom resources get a
// warning when one is added, and some kinds accept them. `old` is null for a new object.
void check_finalizer_names(const schema::Kind& kind, const meta::ObjectMeta& metadata,
                           Causes& causes);
void warn_of_finalizers(const schema::Kind& kind, const meta::ObjectMeta& metadata,
                        const meta::ObjectMeta* old, std::vector<std::string>& warnings);

// Checks name and generateName of a new object. These errors are listed first.
void check_name(const schema::Kind& kind, const meta::ObjectMeta& metadata, Causes& causes);
// Warns if the name of a new object becomes a part of host names, and is no DNS label.
void warn_of_name(const schema::Kind& kind, const std::string& name,
                  std::vector<std::string>& warnings);

// Refuses an update that starts a deletion or changes its grace period.
Status check_deletion_kept(const schema::Kind& kind, const meta::ObjectMeta& next,
                           const meta::ObjectMeta& old);

}  // namespace shoal::api
