@0xeab891d6d1b0b2a4;
# The messages of device plugins (protobuf package v1beta1), with only the fields that the agent
# uses.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "plugins::device_plugin");

struct Empty {}

struct RegisterRequest {
  # A plugin sends this to kubelet.sock.
  version @0 :Text $Api.proto(1);
  socketName @1 :Text $Api.proto(2);
  resource @2 :Text $Api.proto(3);
}

struct Options {
  # The response to GetDevicePluginOptions.
  preStart @0 :Bool $Api.proto(1);  # The plugin wants PreStartContainer.
  hasPreference @1 :Bool $Api.proto(2);  # The plugin implements GetPreferredAllocation.
}

struct DeviceList {
  # One message of the stream ListAndWatch.
  devices @0 :List(Device) $Api.proto(1);
}

struct Device {
  id @0 :Text $Api.proto(1);
  health @1 :Text $Api.proto(2);  # "Healthy", or anything else.
}

struct DeviceIds {
  # The devices of one container. Also the request of PreStartContainer.
  ids @0 :List(Text) $Api.proto(1);
}

struct DeviceChoice {
  # The request of Allocate, and the response to GetPreferredAllocation.
  containers @0 :List(DeviceIds) $Api.proto(1);
}

struct PreferenceRequest {
  containers @0 :List(ContainerPreference) $Api.proto(1);
}

struct ContainerPreference {
  available @0 :List(Text) $Api.proto(1);
  required @1 :List(Text) $Api.proto(2);
  count @2 :Int32 $Api.proto(3);
}

struct AllocateResponse {
  containers @0 :List(Allocation) $Api.proto(1);
}

struct Allocation {
  # The additions to one container.
  env @0 :List(Api.Entry(Text)) $Api.proto(1);
  mounts @1 :List(HostMount) $Api.proto(2);
  devices @2 :List(DeviceFile) $Api.proto(3);
  annotations @3 :List(Api.Entry(Text)) $Api.proto(4);
  cdiDevices @4 :List(CdiDevice) $Api.proto(5);
}

struct HostMount {
  containerPath @0 :Text $Api.proto(1);
  hostPath @1 :Text $Api.proto(2);
  readOnly @2 :Bool $Api.proto(3);
}

struct DeviceFile {
  containerPath @0 :Text $Api.proto(1);
  hostPath @1 :Text $Api.proto(2);
  permissions @2 :Text $Api.proto(3);  # Some of the letters r, w and m.
}

struct CdiDevice {
  name @0 :Text $Api.proto(1);
}
