@0xfedb360f06acaef2;
# An API request after authentication, and its answer.

using Mail = import "mail.capnp";
$Mail.folder("actors/api/rest");
$Mail.namespace("api");
$Mail.includes(["actors/api/access/authorization/impersonation.hpp",
                "actors/api/rest/write_step.hpp"]);

struct Call $Mail.cpp("api::Call") {
  method @0 :Text;  # The HTTP method.
  url @1 :Text $Mail.secret;  # The path and the query as they were sent.
  target @2 :Target;  # The resource and the verb that the path names.
  query @3 :List(Mail.Entry(Text, Text)) $Mail.secret;
  # The decoded parameters, in order. Those of exec and proxy may contain passwords.
  kind @4 :Kind;  # The kind that the path names.
  subresource @5 :Subresource;  # Set if the path names one.
  responseFormat @6 :ResponseFormat;  # The format that the client accepts.
  contentType @7 :Text;  # The format of the body.
  userAgent @8 :Text;  # The client's program.
  body @9 :Data $Mail.secret;  # The complete body, decompressed.
  caller @10 :Caller;  # The authenticated user.
  actsAs @11 :Impersonation;  # Set while the permission to act as this user is not checked yet.
  audit @12 :AuditTrail;  # Null: the request is not audited.
  trace @13 :UInt64;  # The id of the request.
  upgrades @14 :Bool;  # The client wants to continue with another protocol, such as WebSocket.
  request @15 :HttpRequest;  # Set only if the request may have to be forwarded.
}

struct Kind $Mail.handle("schema::KindPtr") { id @0 :UInt64; }
struct Subresource $Mail.handle("const schema::Subresource*") { id @0 :UInt64; }
# The tables and functions of a kind.

struct AuditTrail $Mail.handle("std::shared_ptr<api::AuditTrail>") { id @0 :UInt64; }
# Admission writes notes into it, which the audit log reads when the request ends.

struct HttpRequest $Mail.handle("std::shared_ptr<const http::Request>") { id @0 :UInt64; }
# The request as its connection has received it. Its credentials must not leave the process.

struct Target $Mail.cpp("api::Target") {
  resource @0 :Bool;  # The path is below /api/VERSION or /apis/GROUP/VERSION.
  verb @1 :Verb;  # The verb that RBAC checks.
  path @2 :Text $Mail.secret;  # The path as it was sent, without the query.
  group @3 :Text;  # The API group. Empty: core.
  version @4 :Text;  # The API version.
  namespace @5 :Text;  # Empty: the cluster, or all namespaces.
  plural @6 :Text;  # The resource, such as pods.
  name @7 :Text;  # The object. Empty: the collection.
  subresource @8 :Text;  # The subresource, such as status.
  rest @9 :Text $Mail.secret;  # The path after the subresource, for proxies.
}

enum Verb $Mail.cpp("api::Verb") {
  get @0;
  list @1;
  watch @2;
  create @3;
  update @4;
  patch @5;
  remove @6;
  removeCollection @7;
  other @8;
}

struct ResponseFormat $Mail.converts("api::ResponseFormat") {
  media @0 :Media;  # The encoding of the answer.
  as @1 :As;  # How the answer presents objects.
  beta @2 :Bool;  # Tables and partial metadata have the version v1beta1 instead of v1.
}

enum Media $Mail.cpp("api::Media") {
  json @0;
  yaml @1;
  protobuf @2;
}

enum As $Mail.cpp("api::As") {
  object @0;
  table @1;
  partialMetadata @2;
}

struct Caller $Mail.cpp("api::Caller") {
  user @0 :Text;  # The name of the user.
  uid @1 :Text;  # The id of the user, if the authenticator has one.
  groups @2 :List(Text);  # The groups of the user.
  extra @3 :List(Mail.Entry(Text, List(Text))) $Mail.secret;
  # Further attributes from the authenticator.
}

struct Impersonation $Mail.cpp("api::Impersonation") {
  user @0 :Text;  # The header Impersonate-User.
  uid @1 :Text;  # The header Impersonate-Uid.
  groups @2 :List(Text);  # The headers Impersonate-Group.
  extra @3 :List(Mail.Entry(Text, List(Text))) $Mail.secret;  # The headers Impersonate-Extra-*.
}

struct WriteStep $Mail.converts("std::shared_ptr<api::WriteStep>") {
  # A write that has not been planned yet.
  call @0 :Call;  # Its request.
}

struct Answer $Mail.cpp("api::Answer") {
  status @0 :Int32;  # The HTTP status.
  contentType @1 :Text;  # The header Content-Type.
  cacheControl @2 :Text;  # The header Cache-Control.
  body @3 :Data $Mail.secret;  # The body, or its first part.
  rest @4 :List(Data) $Mail.secret;  # The further parts of the body.
  warnings @5 :List(Text) $Mail.secret;  # The texts of the headers Warning.
  headers @6 :List(Mail.Entry(Text, Text)) $Mail.secret;  # Other headers.
}
