@0xc8c39858fdb22974;
# The files in which the agent records what drivers have set up; see docs/internals/formats.md.
# They are protobuf messages, because they contain responses of plugins.

using Api = import "/schema/api.capnp";
using Plugin = import "/node/agent/plugins/rules/device_plugin.capnp";

$Api.package(namespace = "plugins::records");

struct Sealed {
  # The content of each file.
  content @0 :Data $Api.proto(1);  # An encoded UseRecord or DeviceRecord.
  sha256 @1 :Text $Api.proto(2);  # Of the content, in hexadecimal.
}

struct UseRecord {
  # The fields of a Use (use.hpp).
  pod @0 :Text $Api.proto(1);
  driverType @1 :Int32 $Api.proto(2);
  driverName @2 :Text $Api.proto(3);
  handle @3 :Text $Api.proto(4);
  targetPath @4 :Text $Api.proto(5);
  stagingPath @5 :Text $Api.proto(6);
  attached @6 :Bool $Api.proto(7);
  claimNamespace @7 :Text $Api.proto(8);
  claimName @8 :Text $Api.proto(9);
}

struct DeviceRecord {
  # The fields of a DeviceCheckpoint (devices.hpp).
  resources @0 :List(ResourceRecord) $Api.proto(1);
  grants @1 :List(GrantRecord) $Api.proto(2);
}

struct ResourceRecord {
  devices @0 :List(Plugin.Device) $Api.proto(1);
  name @1 :Text $Api.proto(2);
  preStart @2 :Bool $Api.proto(3);
}

struct GrantRecord {
  pod @0 :Text $Api.proto(1);
  container @1 :Text $Api.proto(2);
  resource @2 :Text $Api.proto(3);
  ids @3 :List(Text) $Api.proto(4);
  allocation @4 :Plugin.Allocation $Api.proto(5) $Api.always;
}
