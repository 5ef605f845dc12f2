@0xd2cd5bd910a5dbc5;
# Questions about who somebody is.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "authentication", group = "authentication.k8s.io", version = "v1",
    openapi = "io.k8s.api.authentication.v1");

struct TokenReview
    $Api.kind(plural = "tokenreviews", clusterScoped = true, verbs = "create") {
  # Asks whether a token is valid, and whose it is. The answer is in the status; nothing is stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :TokenReviewSpec $Api.proto(2) $Api.always $Api.listed;
  # The token.
  status @2 :TokenReviewStatus $Api.proto(3) $Api.always;
  # The answer. Written by the system.
}

struct TokenReviewSpec {
  # A token to check.
  token @0 :Text $Api.proto(1) $Api.required;
  # The token.
  audiences @1 :List(Text) $Api.proto(2);
  # Who the token is meant for. The answer lists those for which the token is valid. Defaults to the
  # API server.
}

struct TokenReviewStatus {
  # Whether a token is valid, and whose it is.
  authenticated @0 :Bool $Api.proto(1);
  # Whether the token is valid.
  user @1 :UserInfo $Api.proto(2) $Api.always;
  # The user that the token belongs to.
  audiences @2 :List(Text) $Api.proto(4);
  # Audiences of the request for which the token is valid.
  error @3 :Text $Api.proto(3);
  # Why the token could not be checked.
}

struct UserInfo {
  # Describes a user.
  username @0 :Text $Api.proto(1);
  # Name of the user.
  uid @1 :Text $Api.proto(2);
  # Identifies the user over time, even if the name is used again.
  groups @2 :List(Text) $Api.proto(3);
  # Groups that the user belongs to.
  extra @3 :List(Api.Entry(Meta.TextList)) $Api.proto(4);
  # Further attributes from the authenticator.
}

struct SelfSubjectReview
    $Api.kind(plural = "selfsubjectreviews", clusterScoped = true, verbs = "create") {
  # Asks who the user is that makes the request (`kubectl auth whoami`). The answer is in the
  # status; nothing is stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  status @1 :SelfSubjectReviewStatus $Api.proto(2) $Api.always;
  # The answer. Written by the system.
}

struct SelfSubjectReviewStatus {
  # The user that made the request.
  userInfo @0 :UserInfo $Api.proto(1) $Api.always;
  # The user.
}
