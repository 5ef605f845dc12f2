@0xe5b19c7a40d2f683;

using Shoal = import "/shoal.capnp";

struct Bucket $Shoal.resource(group = "example.com") {
  # A bucket at a cloud provider. It is deleted with this object.
  spec @0 :Spec $Shoal.required;
  status @1 :Status;

  struct Spec {
    versioning @0 :Bool = false;
    # Whether the bucket keeps old versions of its files.
  }

  struct Status {
    id @0 :Text $Shoal.column("ID");
    # The id that the provider has chosen.
  }
}
