@0xf23ead846c413af5;
# Requests for service account tokens.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "authentication", group = "authentication.k8s.io", version = "v1",
    openapi = "io.k8s.api.authentication.v1");

struct TokenRequest {
  # Asks for a token for a service account. It is the token subresource of ServiceAccounts.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :TokenRequestSpec $Api.proto(2) $Api.always;
  # The properties of the requested token.
  status @2 :TokenRequestStatus $Api.proto(3) $Api.always;
  # The token. Written by the system.
}

struct TokenRequestSpec {
  # The properties of a requested token.
  audiences @0 :List(Text) $Api.proto(1) $Api.always;
  # Who the token is meant for. Whoever receives a token must check that it is one of them. Defaults
  # to the API server.
  expirationSeconds :union $Api.proto(4) $Api.always
      $Api.default("3600") $Api.min(600) $Api.max(4294967296) { unset @1 :Void; value @2 :Int64; }
  # Number of seconds for which the token should be valid. The server may choose another time. At
  # least 600. Defaults to 3600.
  boundObjectRef @3 :BoundObjectReference $Api.proto(3) $Api.optional $Api.always;
  # An object that the token is bound to. The token becomes invalid when the object is deleted.
  attestations @4 :List(Api.Entry(Api.Json));
  # Further statements about the holder of the token.
}

struct TokenRequestStatus {
  # A token.
  token @0 :Text $Api.proto(1) $Api.always;
  # The token.
  expirationTimestamp @1 :Api.Time $Api.proto(2) $Api.always;
  # When the token expires.
}

struct BoundObjectReference {
  # Refers to the object that a token is bound to.
  kind @0 :Text $Api.proto(1);
  # Kind of the object: Pod, Secret or Node.
  apiVersion @1 :Text $Api.proto(2);
  # API version of the object.
  name @2 :Text $Api.proto(3);
  # Name of the object.
  uid @3 :Text $Api.proto(4);
  # UID of the object.
}
