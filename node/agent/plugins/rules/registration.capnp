@0xfda5019c29d37fb7;
# The messages with which the node registers a plugin whose socket it has found (protobuf package
# pluginregistration).

using Api = import "/schema/api.capnp";

$Api.package(namespace = "plugins::registration");

struct PluginDescription {
  # The response to GetInfo.
  type @0 :Text $Api.proto(1);  # CSIPlugin, DRAPlugin or DevicePlugin.
  name @1 :Text $Api.proto(2);
  endpoint @2 :Text $Api.proto(3);  # Empty: the socket of the registration.
  versions @3 :List(Text) $Api.proto(4);
}

struct Outcome {
  # The request of NotifyRegistrationStatus.
  registered @0 :Bool $Api.proto(1);
  error @1 :Text $Api.proto(2);
}
