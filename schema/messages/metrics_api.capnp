@0xdc4701bc64409a6f;
# The actor that serves metrics.k8s.io.

using Mail = import "mail.capnp";
using Call = import "call.capnp";
$Mail.folder("actors/api/metrics_api");
$Mail.namespace("metrics_api");

struct MetricsMail $Mail.mailbox {
  union {
    readMetrics @0 :ReadMetrics;  # Answer a request, from recent samples or after taking new ones.
    takeSamples @1 :Void;  # Ask all nodes what their pods use.
  }
}

struct ReadMetrics {
  call @0 :Call.Call;  # The request.
  reply @1 :Mail.Reply(Call.Answer);  # The metrics.
}
