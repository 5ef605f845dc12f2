@0xd3a81f6c52b7e094;

using Shoal = import "/shoal.capnp";

struct Widget $Shoal.resource(group = "example.com", version = "v1", plural = "widgets") {
  spec @0 :WidgetSpec $Shoal.required;
  status @1 :WidgetStatus;
}

struct WidgetSpec {
  text @0 :Text;
  colour @1 :Text;  # No scenario changes it.
}

struct WidgetStatus {
  note @0 :Text;
  count @1 :Int64;
}
