#pragma once
// Converts between a value and its stored form. The stored body is the object's message without
// resourceVersion, which the store keeps itself. The store must not decode bodies when it applies
// transactions. What it needs to know is therefore stored next to the body: uid, flags and index
// keys. Pure.

#include <string_view>

#include "schema/base/result.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/store/object.hpp"

namespace shoal::objects {

class Keyring;

// Returns the value with metadata.resourceVersion set. Defaults are applied again, so an object
// that an older version wrote is complete. `keys` is used to decrypt secrets.
Result<schema::Box> decode(const schema::Kind& kind, const store::Object& object,
                           const Keyring* keys = nullptr);

// A stored object in the form of another version of its kind.
schema::Box from_stored(const schema::Kind& kind, const schema::Box& stored);

struct Encoded {
  log::Encoding encoding = log::Encoding::plain;
  uint32_t flags = 0;
  std::vector<log::IndexKey> indexes;
  Bytes body;
};
// Clears metadata.resourceVersion of its copy. Index keys: store::owner_key() for each owner, the
// namespace of adoptable objects that no controller owns ("unowned"), and the indexes that the
// kind's schema lists. Flag: a namespace that is being deleted. Secrets are sealed with `keys`.
Encoded encode(const schema::Kind& kind, const schema::Box& value, const Keyring* keys = nullptr);

}  // namespace shoal::objects

namespace shoal::meta {
struct ObjectMeta;
}

namespace shoal::objects {
// The metadata of an object of any kind.
const meta::ObjectMeta& metadata_of(const schema::Kind& kind, const schema::Box& value);
meta::ObjectMeta& metadata_of(const schema::Kind& kind, schema::Box& value);

// Objects with this annotation (docs/reference/workloads.md) are indexed by their namespace, so
// that a change of a ConfigMap does not cost a scan of all Deployments.
inline constexpr std::string_view follow_config_annotation = "shoal.dev/follow-config";
inline constexpr std::string_view follow_config_index = "follows-config";

}  // namespace shoal::objects
