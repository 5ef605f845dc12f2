@0xebc8b4b35c719aec;
# Endpoint slices: the addresses behind a service.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Reference = import "/schema/kinds/core/reference.capnp";

$Api.package(namespace = "discovery", group = "discovery.k8s.io", version = "v1",
    openapi = "io.k8s.api.discovery.v1");

struct EndpointSlice
    $Api.kind(plural = "endpointslices", behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "AddressType", cell = ".addressType"),
        (name = "Ports", doc = "Ports of the endpoints."),
        (name = "Endpoints", doc = "Addresses of the endpoints."),
        (name = "Age")]) {
  # Lists addresses behind a Service. A Service can have several slices. Usually created
  # automatically for Services with a selector.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  addressType @1 :Text $Api.proto(4) $Api.always $Api.required $Api.immutable $Api.format("hidden")
      $Api.enum(["FQDN", "IPv4", "IPv6"]);
  # Type of all addresses in the slice: IPv4, IPv6 or FQDN (host names). Cannot be changed.
  endpoints @2 :List(Endpoint) $Api.proto(2) $Api.always $Api.max(1000);
  # The endpoints. At most 1000.
  ports @3 :List(EndpointPort) $Api.proto(3) $Api.always $Api.max(20000);
  # Ports of each endpoint. Empty means that there are no ports. At most 100.
}

struct Endpoint {
  # One destination behind a Service, usually a pod.
  addresses @0 :List(Text) $Api.proto(1) $Api.always $Api.required $Api.max(100) $Api.set;
  # Addresses of the endpoint. All lead to the same destination, and clients use the first one. At
  # least 1, at most 100.
  conditions @1 :EndpointConditions $Api.proto(2) $Api.always;
  # Whether the endpoint can be used.
  hostname @2 :Text $Api.proto(3) $Api.optional $Api.format("dns1123-label");
  # Host name of the endpoint, under which it is found in DNS.
  targetRef @3 :Reference.ObjectReference $Api.proto(4) $Api.atomic;
  # The object that the endpoint belongs to, usually a pod.
  deprecatedTopology @4 :List(Api.Entry(Text)) $Api.proto(5);
  # Location of the endpoint as in an older version of the API. Not written any more.
  nodeName @5 :Text $Api.proto(6) $Api.optional $Api.format("dns1123-subdomain");
  # Name of the node that the endpoint is on.
  zone @6 :Text $Api.proto(7) $Api.optional;
  # Zone that the endpoint is in.
  hints @7 :EndpointHints $Api.proto(8);
  # Which clients should prefer the endpoint.
}

struct EndpointConditions {
  # Whether an endpoint can be used.
  ready :union $Api.proto(1) { unset @0 :Void; value @1 :Bool; }
  # Whether the endpoint accepts traffic. Unset means true. It is false while a pod terminates.
  serving :union $Api.proto(2) { unset @2 :Void; value @3 :Bool; }
  # Whether the endpoint accepts traffic, even if it is terminating. Unset means the value of ready.
  terminating :union $Api.proto(3) { unset @4 :Void; value @5 :Bool; }
  # Whether the endpoint is shutting down. Unset means false.
}

struct EndpointHints {
  # Which clients should prefer an endpoint.
  forZones @0 :List(ForZone) $Api.proto(1);
  # Zones of the clients. At most 8.
  forNodes @1 :List(ForNode) $Api.proto(2);
  # Nodes of the clients. At most 8.
}

struct ForZone {
  # A zone.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the zone.
}

struct ForNode {
  # A node.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the node.
}

struct EndpointPort $Api.atomic {
  # A port of endpoints.
  name @0 :Text $Api.proto(1) $Api.optional $Api.default("\"\"");
  # Name of the port, unique within the slice. Must be empty if there is only one without a name.
  protocol @1 :Text $Api.proto(2) $Api.optional $Api.default("\"TCP\"")
      $Api.enum(["SCTP", "TCP", "UDP"]);
  # TCP, UDP or SCTP. Defaults to TCP.
  port :union $Api.proto(3) { unset @2 :Void; value @3 :Int32; }
  # Number of the port.
  appProtocol @4 :Text $Api.proto(4) $Api.optional;
  # Protocol above TCP or UDP, for example http or kubernetes.io/h2c. It helps proxies to treat the
  # traffic properly.
}
