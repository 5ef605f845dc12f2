@0xaa9fb0256c608d19;
# The messages of DRA drivers (the kubelet's service DRAPlugin, v1 and v1beta1), with only the
# fields that the agent uses.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "plugins::dra");

struct ClaimsRequest {
  # For NodePrepareResources and NodeUnprepareResources.
  claims @0 :List(Claim) $Api.proto(1);
}

struct Claim {
  namespace @0 :Text $Api.proto(1);
  uid @1 :Text $Api.proto(2);
  name @2 :Text $Api.proto(3);
}

struct PrepareResponse {
  claims @0 :List(Api.Entry(PreparedClaim)) $Api.proto(1);  # By uid.
}

struct PreparedClaim {
  devices @0 :List(Device) $Api.proto(1);
  error @1 :Text $Api.proto(2);
}

struct Device {
  requests @0 :List(Text) $Api.proto(1);  # Empty: the device belongs to all requests of the claim.
  cdiNames @1 :List(Text) $Api.proto(4);
}

struct UnprepareResponse {
  claims @0 :List(Api.Entry(UnpreparedClaim)) $Api.proto(1);  # By uid.
}

struct UnpreparedClaim {
  error @0 :Text $Api.proto(1);
}
