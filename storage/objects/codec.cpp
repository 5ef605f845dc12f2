#include "storage/objects/codec.hpp"

#include "schema/codec/capnp/message.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/each_at.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/keyring.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/versions.hpp"
#include "storage/store/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::objects {
namespace {

// Bodies are packed. This halves their size in the log, on disk and in memory, and costs a few
// microseconds.
constexpr log::Encoding body_encoding = log::Encoding::packed;

std::vector<log::IndexKey> index_keys(const schema::Kind& kind, const meta::ObjectMeta& metadata,
                                      const schema::Box& value) {
  std::vector<log::IndexKey> keys;
  bool controlled = false;
  for (const auto& owner : metadata.ownerReferences) {
    keys.push_back(store::owner_key(owner.uid, metadata.namespace_));
    controlled |= owner.controller.value_or(false);
  }
  if (kind.adoptable && !controlled) keys.push_back({"unowned", metadata.namespace_});
  if (metadata.annotations.get(follow_config_annotation))
    keys.push_back({std::string(follow_config_index), metadata.namespace_});
  for (const auto& index : kind.indexes) {
    const auto text = schema::plain_text_at(*kind.structure, value.get(), index.path);
    if (!text.empty()) keys.push_back({std::string(index.name), std::string(text)});
  }
  if (custom::as_custom(kind))
    keys.push_back({std::string(version_index), std::string(kind.version)});
  return keys;
}

// Objects exist in a namespace, and custom resources because of their definition. While one of the
// two is being deleted, the precondition NamespaceActive refuses new objects that depend on it.
uint32_t flags_of(const meta::ObjectMeta& metadata, const schema::Box& value) {
  const bool contains =
      value.is<core::Namespace>() || value.is<apiextensions::CustomResourceDefinition>();
  const bool terminating = contains && !metadata.deletionTimestamp.is_zero();
  return terminating ? uint32_t{log::flag_namespace_terminating} : 0;
}

Status unreadable_object(const store::Object& object, const Status& why) {
  const Status status(Code::internal,
                      "the stored object " + object.key + " cannot be read: " + why.message(),
                      {.causes = {{"UnexpectedServerResponse", why.message(), object.key}}});
  ReadCheck::note(status);
  return status;
}

// Without a converter, an object that needs a webhook can only be stored in its own version.
const schema::Kind& form_to_write(const custom::CustomKind& kind) {
  if (kind.conversion && !kind.converter) return *custom::stored_form(kind, kind.version);
  return custom::storage_form(kind);
}

// A decrypted body is a packed message.
Status decode_sealed(const schema::Kind& kind, const store::Object& object, const Keyring* keys,
                     schema::Box& value) {
  if (keys == nullptr) return {Code::internal, "the body is sealed, and no data key is here"};
  SHOAL_ASSIGN(const std::string opened, keys->open(object.key, store::body_of(object).view()));
  return schema::decode_packed_message(*kind.structure, Bytes::copy(opened), value.get());
}

}  // namespace

const meta::ObjectMeta& metadata_of(const schema::Kind& kind, const schema::Box& value) {
  return *reinterpret_cast<const meta::ObjectMeta*>(static_cast<const char*>(value.get()) +
                                                    kind.metadata_offset);
}

meta::ObjectMeta& metadata_of(const schema::Kind& kind, schema::Box& value) {
  return *reinterpret_cast<meta::ObjectMeta*>(static_cast<char*>(value.get()) +
                                              kind.metadata_offset);
}

schema::Box from_stored(const schema::Kind& kind, const schema::Box& stored) {
  schema::Box value(*kind.structure);
  behaviour_of(kind).conversion->from_stored(stored, value);
  return value;
}

Result<schema::Box> decode(const schema::Kind& kind, const store::Object& object,
                           const Keyring* keys) {
  const auto form = form_of(kind, object);
  if (!form.ok()) return unreadable_object(object, form.status());
  if (*form != &kind) {
    SHOAL_ASSIGN(schema::Box stored, decode(**form, object, keys));
    if ((*form)->api_version == kind.api_version) return stored;
    return from_form(kind, **form, stored);
  }
  schema::Box value(*whole_kind(kind).structure);
  Status status;
  switch (store::encoding_of(object)) {
    case log::Encoding::plain:
      status = schema::decode_message(*kind.structure, store::body_of(object), value.get());
      break;
    case log::Encoding::packed:
      status = schema::decode_packed_message(*kind.structure, store::body_of(object), value.get());
      break;
    case log::Encoding::encrypted:
      status = decode_sealed(kind, object, keys, value);
      break;
    case log::Encoding::compressed:
      status = {Code::internal, "the body is held in a form this program does not read"};
      break;
  }
  if (!status.ok()) return unreadable_object(object, status);
  schema::apply_defaults(*kind.structure, value.get(), rules());
  custom::restore(kind, value);
  metadata_of(kind, value).resourceVersion = std::to_string(object.revision.value);
  return value;
}

Encoded encode(const schema::Kind& kind, const schema::Box& value, const Keyring* keys) {
  if (const auto* defined = custom::as_custom(kind)) {
    if (const auto& form = form_to_write(*defined); &form != &kind)
      return encode(form, custom::convert(value, kind, form), keys);
  } else if (kind.stored) {
    schema::Box stored(*kind.stored->structure);
    behaviour_of(kind).conversion->to_stored(value, stored);
    return encode(*kind.stored, stored, keys);
  }
  const auto& metadata = metadata_of(kind, value);
  if (!metadata.resourceVersion.empty()) {
    schema::Box copy = value.clone();
    metadata_of(kind, copy).resourceVersion.clear();
    return encode(kind, copy, keys);
  }
  Encoded encoded;
  encoded.encoding = body_encoding;
  encoded.flags = flags_of(metadata, value);
  encoded.indexes = index_keys(kind, metadata, value);
  encoded.body = schema::encode_packed_message(*kind.structure, value.get());
  if (keys != nullptr && value.is<core::Secret>()) {
    const std::string key = key_of(kind, metadata.namespace_, metadata.name);
    encoded.body = keys->seal(key, encoded.body.view());
    encoded.encoding = log::Encoding::encrypted;
  }
  return encoded;
}

}  // namespace shoal::objects
