@0xe41a7c93b85d20f8;
# Has three versions, rules, the scale subresource and a built-in struct. The tests of both SDKs
# compare its CustomResourceDefinition with versions.crd.json.

using Shoal = import "/shoal.capnp";

struct AlphaFleet $Shoal.resource(group = "test.shoal.dev", version = "v1alpha1", kind = "Fleet") {
  spec @0 :Spec $Shoal.required;
  status @1 :FleetStatus;
  struct Spec {
    size @0 :Int32 = 1 $Shoal.rule(cel = "!(self in [13, 17])");
    owner @1 :Text $Shoal.required $Shoal.rule(cel = "self != 'root'");
    pod @2 :Shoal.PodSpec;
  }
}

struct BetaFleet $Shoal.resource(group = "test.shoal.dev", version = "v1beta1", kind = "Fleet") {
  spec @0 :AlphaFleet.Spec $Shoal.required;
  status @1 :FleetStatus;
}

struct Fleet $Shoal.resource(group = "test.shoal.dev") $Shoal.scale(selector = ".status.selector") {
  spec @0 :Spec $Shoal.required;
  status @1 :FleetStatus;
  struct Spec $Shoal.rule(cel = "self.replicas != 13", message = "unlucky")
      $Shoal.rule(cel = "self.replicas != 17") {
    replicas @0 :Int32 = 1;
    owner @1 :Text $Shoal.required $Shoal.immutable $Shoal.rule(cel = "self != 'root'");
    pod @2 :Shoal.PodSpec;
    contact @3 :Text;
  }
}

struct FleetStatus {
  replicas @0 :Int32;
  selector @1 :Text;
}
