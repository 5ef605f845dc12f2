@0x845e91831319e89c;
# A message for users, which becomes an Event.

using Mail = import "mail.capnp";
$Mail.folder("storage/objects");
$Mail.namespace("objects");
$Mail.includes(["storage/objects/plan.hpp"]);

struct Report $Mail.cpp("objects::Report") {
  warning @0 :Bool;  # The Event has the type Warning instead of Normal.
  reason @1 :Text;  # One word, such as SuccessfulCreate.
  message @2 :Text;  # The text for people.
  field @3 :Text;  # The part of the object that it is about, if any.
}
