@0x9639622e9aba3650;
# The actors of a pod, of its containers and of their probes (node/agent/pod/), and the prober.

using Mail = import "mail.capnp";
using Agent = import "agent.capnp";
using Calls = import "runtime.capnp";
using Runtime = import "runtime_state.capnp";
$Mail.folder("node/agent/parts");
$Mail.namespace("agent");
$Mail.includes(["node/agent/lifecycle/tracked_pod.hpp", "node/agent/parts/handles.hpp"]);

# ---- The pod

struct PodMail $Mail.mailbox {
  union {
    reconcilePod @0 :ReconcilePod;  # The pod, or something that it waits for, may have changed.
    podExit @1 :PodExit;  # A container has ended. If this is lost, the next relist repairs it.
    podRuntimeStatus @2 :PodRuntimeStatus;  # The result of a relist.
    containerStarted @3 :ContainerStarted;  # An answer to StartAttempt.
    startFailed @4 :StartFailed;  # The other answer to StartAttempt.
    postStartEnded @5 :PostStartEnded;  # The postStart hook of a container has ended.
    stopFailed @6 :Void;  # The runtime has not stopped a container, so its known state may be wrong.
    probeChanged @7 :ProbeChanged;  # A probe has reached a threshold.
    probeRestarted @8 :ProbeRestarted;  # The actor of a probe has restarted and needs its order.

    # The actor's own messages.
    podTimer @9 :PodTimer;  # A wait has ended.
    sandboxesListed @10 :Agent.SandboxesListed;  # The answer to ListSandboxes.
    sandboxCreated @11 :SandboxCreated;  # The answer to RunSandbox.
    sandboxLimited @12 :SandboxLimited;  # The answer to LimitSandbox.
    sandboxRemoved @13 :Agent.SandboxRemoved;  # The answer to RemoveSandbox.
    pullBegan @14 :PullBegan;  # The runtime contacts a registry.
    imageEnsured @15 :ImageEnsured;  # The answer to EnsureImage.
    containerResized @16 :ContainerResized;  # The answer to ResizeContainer.
    containerRemoved @17 :ContainerRemoved;  # The answer to RemoveContainer.
    volumesWritten @18 :VolumesWritten;  # The files of the volumes were written.
    storageMeasured @19 :StorageMeasured;  # The pod's files were compared with its limits.
    keyGenerated @20 :KeyGenerated;  # The key for a certificate is ready.
    writeEnded @21 :Agent.WriteEnded;  # A write of a PodCertificateRequest has ended.
    statusReported @22 :StatusReported;  # The answer to PodStatusReport.
    childStopped @23 :Agent.ChildStopped;  # The actor of a container or of a probe has ended.
  }
}

struct ReconcilePod {
  configuration @0 :Bool;  # An object that the pod's volumes are created from may have changed.
}

struct PodExit {
  exited @0 :Runtime.ContainerExited;  # The runtime's event.
}

struct PodRuntimeStatus {
  runtimeStatus @0 :Runtime.SandboxStatus $Mail.shared;  # Absent: the pod has no sandbox.
  asked @1 :Mail.MonoTime;  # When the runtime was asked.
}

struct ContainerStarted {
  container @0 :Text;  # Its name.
  attempt @1 :UInt32;  # Its restart count.
  id @2 :Text;  # The runtime's id, if it has one.
  image @3 :Text;  # The image that the pod named.
  resources @4 :Runtime.Resources;  # Those that it was started with.
  postStartRunning @5 :Bool;  # PostStartEnded follows.
}

struct StartFailed {
  container @0 :Text;  # Its name.
  step @1 :StartStep;  # The step that has failed.
  error @2 :Mail.Status;  # Why it has failed.
}

enum StartStep {
  devices @0;
  mounts @1;
  create @2;
  run @3;
}

struct PostStartEnded {
  container @0 :Text;  # Its name.
  attempt @1 :UInt32;  # Its restart count.
  error @2 :Text $Mail.secret;  # Empty after a success. May contain the output of the hook.
}

struct ProbeChanged {
  container @0 :Text;  # The name of its container.
  kind @1 :ProbeKind;  # Which of the container's probes it is.
  attempt @2 :UInt32;  # The restart count of the container.
  verdict @3 :ProbeVerdict;  # The new result.
}

struct ProbeRestarted {
  container @0 :Text;  # The name of its container.
  kind @1 :ProbeKind;  # Which of the container's probes it is.
}

struct PodTimer {
  wait @0 :PodWait;  # What the actor has waited for.
  container @1 :Text;  # For `start` and `resize`.
}

enum PodWait {
  reconcile @0;  # The time of the next reconciliation.
  report @1;  # The time at which the status may be reported.
  runtime @2;  # The pause after the runtime has failed to list its pods.
  sandbox @3;  # The pause after it was unavailable for RunSandbox.
  start @4;  # The pause after it was unavailable for StartContainer.
  resize @5;  # The pause after a resize.
  certificate @6;  # The pause after a step towards a certificate.
}

struct SandboxCreated {
  status @0 :Mail.Status;  # Why it was not created.
  value @1 :Calls.NewSandbox;  # The sandbox.
}

struct SandboxLimited {
  began @0 :Mail.MonoTime;  # When the runtime was asked.
  status @1 :Mail.Status;  # Its error.
}

struct PullBegan {
  field @0 :Text;  # The container, as the field of an Event.
  image @1 :Text;  # The image that is pulled.
}

struct ImageEnsured {
  container @0 :Text;  # Its name.
  field @1 :Text;  # The container, as the field of an Event.
  image @2 :Text;  # The image that the container had at the time of the request.
  began @3 :Mail.MonoTime;  # When the runtime was asked.
  status @4 :Mail.Status;  # Its error.
  value @5 :Calls.Image;  # The image.
}

struct ContainerResized {
  container @0 :Text;  # Its name.
  attempt @1 :UInt32;  # Its restart count.
  resources @2 :Runtime.Resources;  # Its new limits.
  status @3 :Mail.Status;  # The runtime's error.
}

struct ContainerRemoved {
  container @0 :Text;  # Its name.
  attempt @1 :UInt32;  # Its restart count.
  status @2 :Mail.Status;  # The runtime's error.
}

struct VolumesWritten {
  began @0 :Mail.MonoTime;  # When the work was requested.
  status @1 :Mail.Status;  # Why it has failed.
}

struct StorageMeasured {
  exceeded @0 :Eviction $Mail.optional;  # Absent: the pod is within its limits.
}

struct Eviction $Mail.cpp("agent::Eviction") {
  message @0 :Text $Mail.secret;  # For the status of the pod.
  grace @1 :Mail.Duration;  # The time until its containers are killed.
  cause @2 :UInt8;  # An Eviction::Cause.
}

struct KeyGenerated {
  name @0 :Text;  # The name of the PodCertificateRequest.
  status @1 :Mail.Status;  # Why there is no key.
  keyPem @2 :Text $Mail.secret;  # The private key.
  request @3 :Data $Mail.type("std::string");  # The proof of its possession, in PKCS#10.
}

struct StatusReported {
  deletion @0 :Bool;  # The report has asked for the deletion of the pod.
  status @1 :Mail.Status;  # Why the write has failed.
}

# ---- A container

struct ContainerMail $Mail.mailbox {
  union {
    startAttempt @0 :StartAttempt;  # Start the container, and run its postStart hook. Can be repeated.
    stopAttempt @1 :StopAttempt;  # Run its preStop hook, and stop it. Retried until that succeeds.
    forgetAttempts @2 :Void;  # The pod gets a new sandbox, in which attempts may have old numbers.
    hookAnswered @3 :HookAnswered;  # From the actor itself, so that the answer survives its restart.
    stopRefused @4 :StopRefused;  # Likewise.

    # The actor's own messages.
    devicesPrepared @5 :DevicesPrepared;  # The device plugins have answered before a start.
    launched @6 :Launched;  # The attempt to start the container has ended.
    workDue @7 :Void;  # A hook or a stop must go on at this time.
    serversAnswered @8 :ServersAnswered;  # The remote volumes with a subPath can be accessed.
  }
}

struct StartAttempt {
  launch @0 :LaunchHandle;  # The spec for the runtime, and the volumes that it mounts.
  prepareDevices @1 :Bool;  # Device plugins must be called first.
  postStart @2 :Hook $Mail.shared;  # Absent: the container has no such hook.
}

struct LaunchHandle $Mail.handle("std::shared_ptr<const agent::Launch>") { id @0 :UInt64; }

struct DevicesPrepared {
  launch @0 :LaunchHandle;  # Identifies the order.
  status @1 :Mail.Status;  # The error of a plugin.
}

struct ServersAnswered {
  launch @0 :LaunchHandle;  # Identifies the order.
}

struct Launched {
  launch @0 :LaunchHandle;  # Identifies the order.
  step @1 :StartStep;  # The last step that was tried.
  status @2 :Mail.Status;  # Why it has failed.
  value @3 :Text;  # The runtime's id of the container, if it has one.
}

struct StopAttempt {
  attempt @0 :UInt32;  # The restart count of the container.
  grace @1 :Mail.Duration;  # The time until it is killed, including that of the hook.
  first @2 :Bool;  # The pod's actor knows of no earlier order. A later one ends the wait for the hook.
  preStop @3 :Hook $Mail.shared;  # Absent: no hook is run.
}

struct HookAnswered {
  serial @0 :UInt64;  # Identifies the run of the hook.
  error @1 :Mail.Status;  # Why there is no outcome.
  outcome @2 :CheckOutcome;  # The result of the hook.
}

struct StopRefused {
  serial @0 :UInt64;  # Identifies the order.
  status @1 :Mail.Status;  # The runtime's error.
}

struct Hook $Mail.cpp("agent::Hook") {
  check @0 :Check $Mail.optional;  # Absent: the hook only sleeps.
  sleep @1 :Mail.Duration;  # How long it sleeps.
  description @2 :Text $Mail.secret;  # For the error message. Contains the command.
}

# ---- A probe

struct ProbeMail $Mail.mailbox {
  union {
    startProbing @0 :StartProbing;  # Probe one attempt of the container. Can be repeated.
    stopProbing @1 :Void;  # Do nothing until the next order.

    # The actor's own messages.
    probeDue @2 :ProbeDue;  # Begin the next try.
    probeAnswered @3 :ProbeAnswered;  # A try has ended.
  }
}

struct ProbeDue {
  order @0 :UInt64;  # Counts the orders. The messages for earlier ones are ignored.
}

struct ProbeAnswered {
  order @0 :UInt64;  # As in ProbeDue.
  next @1 :Mail.MonoTime;  # The time of the next try.
  status @2 :Mail.Status;  # Why there is no outcome.
  value @3 :CheckOutcome;  # The result of the try.
}

struct StartProbing {
  attempt @0 :UInt32;  # The restart count of the container.
  plan @1 :ProbePlan $Mail.shared;  # What to check, and how often.
  firstAt @2 :Mail.MonoTime;  # The end of the initial delay.
  verdict @3 :ProbeVerdict;  # The last known verdict. It holds until a threshold is reached.
}

enum ProbeKind $Mail.cpp("agent::ProbeKind") {
  startup @0;
  readiness @1;
  liveness @2;
}

struct ProbeVerdict $Mail.cpp("agent::ProbeVerdict") {
  passed @0 :Bool;  # The success threshold was reached last.
  failed @1 :Bool;  # The failure threshold was reached last.
}

struct ProbePlan $Mail.cpp("agent::ProbePlan") {
  check @0 :Check;  # One try.
  timeout @1 :Mail.Duration;  # The time limit of a try.
  period @2 :Mail.Duration;  # The time from the beginning of one try to that of the next.
  successThreshold @3 :Int32;  # The probe passes after this many successes in a row.
  failureThreshold @4 :Int32;  # It fails after this many failures in a row.
}

struct Check $Mail.cpp("agent::Check") {
  command @0 :List(Text) $Mail.secret;  # Runs in the container, unless `network` is set.
  network @1 :NetworkCheck $Mail.optional;  # A request from the node.
  error @2 :Text $Mail.secret;  # If it is not empty, the check fails with this message.
}

struct NetworkCheck $Mail.cpp("agent::NetworkCheck") {
  protocol @0 :Protocol;  # What is sent.
  host @1 :Text;  # An address or a name.
  port @2 :UInt16;  # 0: the container has no port of the given name.
  tls @3 :Bool;  # HTTPS. The certificate is not verified.
  path @4 :Text $Mail.secret;  # For HTTP, with the query.
  headers @5 :List(Mail.Entry(Text, Text)) $Mail.secret;  # For HTTP.
  service @6 :Text;  # For gRPC. Empty: the whole server.
  ofHook @7 :Bool;  # Any HTTP status is a success, and a server that lacks TLS is asked without it.
}

enum Protocol $Mail.cpp("agent::NetworkCheck::Protocol") {
  tcp @0;
  http @1;
  grpc @2;
}

struct CheckOutcome {
  success @0 :Bool;  # The container has given the expected answer in time.
  message @1 :Text $Mail.secret;  # Why it has failed. May contain the output of a command.
  withoutTls @2 :Bool;  # An HTTPS hook was repeated with plain HTTP.
}

# ---- The prober

struct ProberMail $Mail.mailbox {
  union {
    runNetworkCheck @0 :RunNetworkCheck;  # Send one request for a probe or a hook.
    endNetworkChecks @1 :EndNetworkChecks;  # A pod is gone. End its requests without an outcome.
  }
}

struct EndNetworkChecks {
  pod @0 :Text;  # Its UID.
}

struct RunNetworkCheck {
  check @0 :NetworkCheck;  # The request.
  timeout @1 :Mail.Duration;  # Its time limit.
  reply @2 :Mail.Reply(CheckOutcome);  # An error says nothing about the container.
  pod @3 :Text;  # The UID of the pod, whose limit the request counts against.
}
