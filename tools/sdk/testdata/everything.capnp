@0xe41a7c93b85d20f6;
# Uses each type and annotation. The tests of both SDKs compare its CustomResourceDefinition with
# everything.crd.json.

using Shoal = import "/shoal.capnp";

struct Library $Shoal.resource(group = "test.shoal.dev", version = "v1beta1", shortNames = ["lib"],
                               categories = ["all"]) {
  # A place with "books".
  # It has a comment of two lines.
  spec @0 :Spec $Shoal.required;
  status @1 :Status;

  struct Spec {
    # The wishes of the user.
    title @0 :Text $Shoal.required $Shoal.immutable $Shoal.min(1) $Shoal.max(20)
        $Shoal.pattern("^[a-z\\d]+$") $Shoal.column("Title");
    # The name on the door.
    floors @1 :Int32 = 2 $Shoal.min(0) $Shoal.max(9) $Shoal.column("Floors");  # Above ground.
    seats @2 :Int64;
    rooms @3 :Int32 $Shoal.required;
    open @4 :Bool = true;
    quiet @5 :Bool = false;
    fee @6 :Float64 = 1.5;
    city @7 :Text = "Bern";
    policy @8 :Text $Shoal.enum(["Lend", "Keep"]);
    size @9 :Size = large;
    logo @10 :Data;
    tags @11 :List(Text) $Shoal.max(5);
    shelves @12 :List(Shelf) $Shoal.listMap(["name"]);
    labels @13 :Shoal.Map(Text) $Shoal.max(3);
    space @14 :Shoal.Quantity;
    port @15 :Shoal.IntOrString;
    extra @16 :Shoal.Json;
    hours @17 :Hours;
    entrance @18 :Shelf;
    # The shelf at the door.
    class @19 :Text $Shoal.json("x-class");
    flags @20 :List(Bool);
  }

  struct Status {
    visitors @0 :Int32 $Shoal.column("Visitors");
    opened @1 :Shoal.Time $Shoal.column("Opened");
    conditions @2 :List(Shoal.Condition);
  }
}

enum Size {
  small @0;
  large @1;
}

struct Shelf {
  # Holds books.
  name @0 :Text $Shoal.required;
  rows @1 :Int32 = 4;
}

struct Hours {
  from @0 :Int32 = 9;
  until @1 :Int32;
}
