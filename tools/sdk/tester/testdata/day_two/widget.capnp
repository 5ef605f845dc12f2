@0xa94c27e1d08b3f65;

using Shoal = import "/shoal.capnp";

struct Widget $Shoal.resource(group = "example.com") {
  spec @0 :Spec $Shoal.required;
  status @1 :Status;

  struct Spec {
    title @0 :Text $Shoal.required $Shoal.pattern("^[a-z]+$") $Shoal.max(20);
    region @1 :Text = "north" $Shoal.immutable;
    members @2 :List(Text);
    tags @3 :Shoal.Map(Text);
    tier @4 :Text = "basic" $Shoal.enum(["basic", "gold"]);
    flag @5 :Bool = false;
    limits @6 :Limits;
    size @7 :Int32 = 1 $Shoal.min(1) $Shoal.rule(cel = "self >= oldSelf", message = "may only grow");
  }

  struct Limits {
    days @0 :Int32 $Shoal.min(1);
  }

  struct Status {
    phase @0 :Text;
    firstTitle @1 :Text;
    changes @2 :Int32;
    since @3 :Shoal.Time;
    message @4 :Text;
  }
}
