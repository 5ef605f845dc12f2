@0x8e0549487ea897c8;
# The actor that watches the servers of aggregated APIs.

using Mail = import "mail.capnp";
$Mail.folder("actors/apiserver/aggregator");
$Mail.namespace("aggregator");

struct AvailabilityMail $Mail.mailbox {
  checkServers @0 :Void;  # Check which servers answer, and update their APIServices.
}
