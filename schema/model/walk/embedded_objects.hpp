#pragma once
// Objects inside other objects that have a kind and an apiVersion of their own. Clients may omit
// these two fields; the server always prints them. In Kubernetes' API, only the
// volumeClaimTemplates of a StatefulSet are such objects. Private to schema/model/walk.

#include "schema/model/descriptor/descriptor.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::schema {

// Returns nullptr if values of this type have no kind when they are part of an object.
inline const ObjectHead* embedded_head(const Struct& type) {
  static const ObjectHead claim{.api_version = "v1", .kind = "PersistentVolumeClaim"};
  return type.openapi_name == "io.k8s.api.core.v1.PersistentVolumeClaim" ? &claim : nullptr;
}

}  // namespace shoal::schema
