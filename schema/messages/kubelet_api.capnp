@0x86850caa1dff8537;
# The actor that serves the kubelet API for the nodes of this process.

using Mail = import "mail.capnp";
using Call = import "call.capnp";
$Mail.folder("node/agent/kubelet");
$Mail.namespace("kubelet");
$Mail.includes(["actors/api/rest/connect.hpp",
                "node/agent/agent.hpp",
                "schema/base/metrics/metrics.hpp"]);

struct KubeletMail $Mail.mailbox {
  readPage @0 :ReadPage;  # Answer a request, from recent measurements or after taking new ones.
}

struct ReadPage {
  page @0 :Page;  # The requested page.
  node @1 :Agent;  # The node that it asks about.
  metrics @2 :Metrics;  # The metrics of this process. They must outlive the actor.
  reply @3 :Mail.Reply(Call.Answer);  # The page.
}

enum Page $Mail.cpp("api::KubeletRequest::Page") {
  health @0;
  pods @1;
  summary @2;
  metrics @3;
  resourceMetrics @4;
  cadvisorMetrics @5;
  probeMetrics @6;
}

struct Agent $Mail.handle("std::shared_ptr<const agent::AgentSetup>") { id @0 :UInt64; }
# The runtime and the machine of a node.

struct Metrics $Mail.handle("const metrics::Registry*") { id @0 :UInt64; }
