@0x9102695e80193cee;
# The query parameters of requests that connect to a pod or a Service, as admission sees them.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct PodExecOptions {
  # A request to run a command in a container.
  stdin @0 :Bool $Api.proto(1);
  # Whether the client sends standard input.
  stdout @1 :Bool $Api.proto(2);
  # Whether the client receives standard output.
  stderr @2 :Bool $Api.proto(3);
  # Whether the client receives standard error.
  tty @3 :Bool $Api.proto(4);
  # Whether the command gets a terminal.
  container @4 :Text $Api.proto(5);
  # The name of the container. May be empty if the pod has only one.
  command @5 :List(Text) $Api.proto(6) $Api.always;
  # The program and its arguments. No shell interprets them.
}

struct PodAttachOptions {
  # A request to connect to the main process of a container.
  stdin @0 :Bool $Api.proto(1);
  # Whether the client sends standard input.
  stdout @1 :Bool $Api.proto(2);
  # Whether the client receives standard output.
  stderr @2 :Bool $Api.proto(3);
  # Whether the client receives standard error.
  tty @3 :Bool $Api.proto(4);
  # Whether the process has a terminal.
  container @4 :Text $Api.proto(5);
  # The name of the container. May be empty if the pod has only one.
}

struct PodPortForwardOptions {
  # A request to connect to TCP ports of a pod.
  ports @0 :List(Int32) $Api.proto(1);
  # The ports. Clients that use SPDY name them later, for each connection.
}

struct ProxyOptions {
  # An HTTP request for a pod or a Service: PodProxyOptions or ServiceProxyOptions.
  path @0 :Text $Api.proto(1);
  # The part of the URL's path that follows the subresource.
}
