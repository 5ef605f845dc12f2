@0x845e91831319e89c;
# A message for users, which becomes an Event, and the actors that write such Events.

using Mail = import "mail.capnp";
$Mail.folder("storage/objects");
$Mail.namespace("objects");
$Mail.includes(["storage/objects/plan.hpp"]);

struct Report $Mail.cpp("objects::Report") {
  warning @0 :Bool;  # The Event has the type Warning instead of Normal.
  reason @1 :Text;  # One word, such as SuccessfulCreate.
  message @2 :Text $Mail.secret;  # The text for users. It may quote an error.
  field @3 :Text;  # The part of the object that it is about, if any.
}

struct EventsMail $Mail.mailbox {
  podReports @0 :PodReports;  # Write these reports as Events.
}

struct PodReports {
  all @0 :List(PodReport);  # They are lost if the actor dies before it has written them.
}

struct PodReport {
  # A report about a pod or, if the namespace is empty, about a node.
  namespace @0 :Text;  # The namespace of the pod.
  name @1 :Text;  # Its name.
  uid @2 :Text;  # Its uid.
  report @3 :Report;  # The event, such as Scheduled, FailedScheduling or Preempted.
  at @4 :Mail.WallTime;
  # When it was decided. The node may run the pod before the report is written. Zero: now.
}
