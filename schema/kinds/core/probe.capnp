@0x84bae1f0bd28a8de;
# Probes, which check the health of a container, and lifecycle hooks.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Probe {
  # Checks a container periodically. Exactly one of exec, httpGet, tcpSocket and grpc must be set.
  exec @0 :ExecAction $Api.proto(1) $Api.embed(1) $Api.oneOf("handler");
  # Runs a command in the container. Exit code 0 means success.
  httpGet @1 :HTTPGetAction $Api.proto(2) $Api.embed(1) $Api.oneOf("handler");
  # Sends an HTTP GET request. A status code from 200 to 399 means success.
  tcpSocket @2 :TCPSocketAction $Api.proto(3) $Api.embed(1) $Api.oneOf("handler");
  # Opens a TCP connection. It succeeds if the port accepts it.
  grpc @3 :GRPCAction $Api.proto(4) $Api.embed(1) $Api.oneOf("handler");
  # Calls the gRPC health checking service. SERVING means success.
  initialDelaySeconds @4 :Int32 $Api.proto(2) $Api.min(0);
  # Number of seconds after the start of the container before the first check. Defaults to 0.
  timeoutSeconds @5 :Int32 $Api.proto(3) $Api.default("1") $Api.min(0);
  # Number of seconds after which a check fails without an answer. Defaults to 1.
  periodSeconds @6 :Int32 $Api.proto(4) $Api.default("10") $Api.min(0);
  # Number of seconds between two checks. Defaults to 10.
  successThreshold @7 :Int32 $Api.proto(5) $Api.default("1") $Api.min(0);
  # Number of successful checks in a row after which a failed probe counts as successful again. Must
  # be 1 for liveness and startup probes. Defaults to 1.
  failureThreshold @8 :Int32 $Api.proto(6) $Api.default("3") $Api.min(0);
  # Number of failed checks in a row after which the probe counts as failed. Defaults to 3.
  terminationGracePeriodSeconds :union $Api.proto(7)
      $Api.min(1) { unset @9 :Void; value @10 :Int64; }
  # Number of seconds that the container has to shut down when the probe has failed. Not allowed for
  # readiness probes. Defaults to the value of the pod.
}

struct Lifecycle {
  # Actions at the start and end of a container.
  postStart @0 :LifecycleHandler $Api.proto(1);
  # Action right after the start of the container. If it fails, the container is stopped and handled
  # as its restart policy says.
  preStop @1 :LifecycleHandler $Api.proto(2);
  # Action before the container is told to stop. Its time counts towards the pod's
  # terminationGracePeriodSeconds.
  stopSignal @2 :Text $Api.proto(3) $Api.optional
      $Api.enum(["SIGABRT", "SIGALRM", "SIGBUS", "SIGCHLD", "SIGCLD", "SIGCONT", "SIGFPE",
          "SIGHUP", "SIGILL", "SIGINT", "SIGIO", "SIGIOT", "SIGKILL", "SIGPIPE", "SIGPOLL",
          "SIGPROF", "SIGPWR", "SIGQUIT", "SIGRTMAX", "SIGRTMAX-1", "SIGRTMAX-10",
          "SIGRTMAX-11", "SIGRTMAX-12", "SIGRTMAX-13", "SIGRTMAX-14", "SIGRTMAX-2",
          "SIGRTMAX-3", "SIGRTMAX-4", "SIGRTMAX-5", "SIGRTMAX-6", "SIGRTMAX-7", "SIGRTMAX-8",
          "SIGRTMAX-9", "SIGRTMIN", "SIGRTMIN+1", "SIGRTMIN+10", "SIGRTMIN+11", "SIGRTMIN+12",
          "SIGRTMIN+13", "SIGRTMIN+14", "SIGRTMIN+15", "SIGRTMIN+2", "SIGRTMIN+3",
          "SIGRTMIN+4", "SIGRTMIN+5", "SIGRTMIN+6", "SIGRTMIN+7", "SIGRTMIN+8", "SIGRTMIN+9",
          "SIGSEGV", "SIGSTKFLT", "SIGSTOP", "SIGSYS", "SIGTERM", "SIGTRAP", "SIGTSTP",
          "SIGTTIN", "SIGTTOU", "SIGURG", "SIGUSR1", "SIGUSR2", "SIGVTALRM", "SIGWINCH",
          "SIGXCPU", "SIGXFSZ"]);
  # Signal that tells the container to stop. Requires os.name in the pod. Defaults to the signal of
  # the image, or to SIGTERM.
}

struct LifecycleHandler {
  # An action. Exactly one field must be set.
  exec @0 :ExecAction $Api.proto(1) $Api.oneOf("handler");
  # Runs a command in the container.
  httpGet @1 :HTTPGetAction $Api.proto(2) $Api.oneOf("handler");
  # Sends an HTTP GET request.
  tcpSocket @2 :TCPSocketAction $Api.proto(3) $Api.oneOf("handler");
  # Deprecated. Not supported.
  sleep @3 :SleepAction $Api.proto(4) $Api.oneOf("handler");
  # Waits.
}

struct ExecAction {
  # A command in a container.
  command @0 :List(Text) $Api.proto(1);
  # The program and its arguments. No shell is used; to use one, call it: [sh, -c, COMMAND]. Exit
  # code 0 means success.
}

struct HTTPGetAction {
  # An HTTP GET request.
  path @0 :Text $Api.proto(1) $Api.default("\"/\"");
  # Path of the URL. Defaults to /.
  port @1 :Api.IntOrString $Api.proto(2) $Api.always $Api.listed $Api.format("port");
  # Port, as a number or as the name of a container port.
  host @2 :Text $Api.proto(3);
  # Host name or address. Defaults to the address of the pod. To set only the Host header, use
  # httpHeaders.
  scheme @3 :Text $Api.proto(4) $Api.default("\"HTTP\"") $Api.enum(["HTTP", "HTTPS"]);
  # HTTP or HTTPS. Defaults to HTTP. With HTTPS, the certificate is not checked.
  httpHeaders @4 :List(HTTPHeader) $Api.proto(5);
  # Further headers of the request.
  protocol @5 :Text $Api.proto(6) $Api.optional $Api.enum(["HTTP1", "HTTP2"]);
  # Version of HTTP that is used: HTTP1 or HTTP2. Defaults to HTTP1.
}

struct HTTPHeader {
  # A header of an HTTP request.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the header.
  value @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Value of the header.
}

struct TCPSocketAction {
  # A TCP connection.
  port @0 :Api.IntOrString $Api.proto(1) $Api.always $Api.listed $Api.format("port");
  # Port, as a number or as the name of a container port.
  host @1 :Text $Api.proto(2);
  # Host name or address. Defaults to the address of the pod.
}

struct GRPCAction {
  # A call of the gRPC health checking service.
  port @0 :Int32 $Api.proto(1) $Api.always $Api.listed $Api.min(1) $Api.max(65535);
  # Number of the port.
  service @1 :Text $Api.proto(2) $Api.optional $Api.always $Api.default("\"\"");
  # Name of the service to ask about. Defaults to the empty name, which means the server as a whole.
  mode @2 :Text $Api.proto(3) $Api.optional $Api.enum(["Plaintext", "TLS"]);
  # Whether the connection is encrypted: Plaintext or TLS. With TLS, the certificate is not checked.
  # Defaults to Plaintext.
}

struct SleepAction {
  # A pause.
  seconds @0 :Int64 $Api.proto(1) $Api.always $Api.listed;
  # Number of seconds to wait.
}
