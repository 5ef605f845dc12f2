@0xd1a7c45e0b93f26a;
# Objects of the kinds that CustomResourceDefinitions define.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "custom", group = "", version = "", openapi = "dev.shoal.custom");

struct CustomResource {
  # An object whose fields are defined by a CustomResourceDefinition.
  metadata @0 :Meta.ObjectMeta $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :Api.Json;
  # The desired state.
  status @2 :Api.Json;
  # The observed state.
  otherMembers @3 :Api.Json $Api.otherMembers;
  # All other fields of the object.
}
