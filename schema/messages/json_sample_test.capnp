@0xa9ec09b90f862b41;
# Has a field of each form that node/base/message_json converts. Only for its tests.

using Mail = import "mail.capnp";
$Mail.folder("node/base/message_json");
$Mail.namespace("node");

struct JsonSample {
  diskName @0 :Text;  # A text.
  isUp @1 :Bool;  # A boolean.
  small @2 :Int8;  # A signed number.
  count @3 :UInt8;  # An unsigned number.
  share @4 :Float64;  # A real number.
  pause @5 :Mail.Duration;  # A boxed number.
  color @6 :JsonColor;  # An enum.
  names @7 :List(Text) $Mail.max(2);  # A list with a limit.
  sizes @8 :List(Mail.Entry(Text, Mail.BoxedInt64));  # A map.
  choice @9 :JsonChoice;  # A union.
  note @10 :Text $Mail.optional;  # An optional field.
}

enum JsonColor {
  green @0;
  darkRed @1;
}

struct JsonChoice {
  union {
    jsonNothing @0 :Void;  # A member without a value.
    someText @1 :Text;  # A member with a value.
  }
}
