#pragma once
// Encodes a value as JSON, using its Struct. Fields are in the same order as in Kubernetes,
// Field::emit determines whether an empty field is printed, and maps are sorted by key. Pure.

#include <string>
#include <string_view>

#include "schema/base/json/writer.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

void encode_json(const Struct& type, const void* value, json::Writer& out);
// Encodes one element of a field, such as a list item or a map's value.
void encode_json_element(const Field& field, const void* element, json::Writer& out);

// The parts of a top-level object that its value does not contain.
struct ObjectHead {
  std::string_view api_version;
  std::string_view kind;
  // Printed as metadata.resourceVersion, which is not part of stored objects. Empty: the value's
  // own resourceVersion is printed.
  std::string_view resource_version;
};
void encode_json_object(const ObjectHead& head, const Struct& type, const void* value,
                        json::Writer& out);

// The beginning of a list of this kind. The caller then writes each item, without apiVersion and
// kind, as Kubernetes does.
struct ListHead {
  std::string_view api_version;
  std::string_view kind;  // for example PodList
  std::string_view resource_version;
  std::string_view continue_token;  // empty: not printed
  int64_t remaining_items = 0;      // 0: not printed
  // Lists of custom resources contain `continue` even if it is empty.
  bool always_continue = false;
};
void begin_json_list(const ListHead& head, json::Writer& out);
void end_json_list(json::Writer& out);

// Objects inside other objects that have a kind and an apiVersion of their own. Clients may omit
// these two fields; the server always prints them. In Kubernetes' API, only the
// volumeClaimTemplates of a StatefulSet are such objects.

// Returns nullptr if values of this type have no kind when they are part of an object.
inline const ObjectHead* embedded_head(const Struct& type) {
  static const ObjectHead claim{.api_version = "v1", .kind = "PersistentVolumeClaim"};
  return type.openapi_name == "io.k8s.api.core.v1.PersistentVolumeClaim" ? &claim : nullptr;
}

}  // namespace shoal::schema
