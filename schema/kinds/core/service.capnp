@0xe052c73e9535b767;
# Services and the addresses behind them.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Reference = import "reference.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Service
    $Api.kind(plural = "services", short = ["svc"], categories = ["all"],
      nameFormat = "dns1123-label", generation = false, returnsDeleted = true, behaviour = true,
      status = true, selectable = ["spec.clusterIP", "spec.type"],
      subresources = [
        (name = "proxy", kind = "ServiceProxyOptions", verbs = "create,delete,get,patch,update")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Type", doc = "How the Service can be reached."),
        (name = "Cluster-IP", doc = "Address of the Service in the cluster."),
        (name = "External-IP",
          doc = "Address under which the Service is reached from outside the cluster."),
        (name = "Port(s)",
          doc = "Ports of the Service, each with the port of the nodes if it has one."),
        (name = "Age"),
        (name = "Selector", priority = 1, doc = "Labels of the pods that the Service leads to.")]) {
  # Makes pods reachable under a stable address and name. Traffic to the Service is distributed over
  # the pods that it selects.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ServiceSpec $Api.proto(2) $Api.always;
  # How the Service can be reached, and which pods it leads to.
  status @2 :ServiceStatus $Api.proto(3) $Api.always;
  # Addresses of the load balancer. Written by the system.
}

struct ServiceSpec {
  # How a Service can be reached, and which pods it leads to.
  ports @0 :List(ServicePort) $Api.proto(1) $Api.listMap(["port", "protocol"])
      $Api.patchMergeKey("port");
  # Ports of the Service. Required, except for Services without a cluster IP.
  selector @1 :List(Api.Entry(Text)) $Api.proto(2) $Api.atomic;
  # Labels of the pods that the Service leads to. Without a selector, you manage the endpoints
  # yourself. Ignored for the type ExternalName.
  clusterIP @2 :Text $Api.proto(3);
  # IP address of the Service in the cluster. By default a free one is assigned. None means that the
  # Service has no address (a headless Service): DNS then returns the addresses of the pods. Cannot
  # be changed.
  clusterIPs @3 :List(Text) $Api.proto(18);
  # IP addresses of the Service: one, or one each for IPv4 and IPv6. The first one equals clusterIP.
  type @4 :Text $Api.proto(4) $Api.default("\"ClusterIP\"")
      $Api.enum(["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"]);
  # ClusterIP: reachable in the cluster. NodePort: also under a port of each node. LoadBalancer:
  # also through a load balancer of the cloud provider. ExternalName: the DNS name leads to
  # externalName. Defaults to ClusterIP.
  externalIPs @5 :List(Text) $Api.proto(5);
  # IP addresses outside the control of the cluster whose traffic arrives at nodes and is accepted
  # for this Service. You must route it there yourself.
  sessionAffinity @6 :Text $Api.proto(7) $Api.default("\"None\"") $Api.enum(["ClientIP", "None"]);
  # None distributes connections freely. ClientIP sends connections of a client to the same pod.
  # Defaults to None.
  loadBalancerIP @7 :Text $Api.proto(8);
  # Deprecated. Address that the load balancer should get. Not supported by all providers.
  loadBalancerSourceRanges @8 :List(Text) $Api.proto(9);
  # Address ranges from which clients may use the load balancer, if the provider supports it. Empty
  # means all.
  externalName @9 :Text $Api.proto(10);
  # Host name to which the DNS name of the Service leads. Required for the type ExternalName.
  externalTrafficPolicy @10 :Text $Api.proto(11) $Api.enum(["Cluster", "Local"]);
  # Cluster distributes traffic from outside over all pods. Local only uses pods on the node where
  # it arrives, which preserves the client's address; nodes without pods drop it. Defaults to
  # Cluster.
  healthCheckNodePort @11 :Int32 $Api.proto(12);
  # Port of each node on which a load balancer can check whether the node has pods of the Service.
  # Only used for the type LoadBalancer with externalTrafficPolicy Local. By default a free one is
  # assigned.
  publishNotReadyAddresses @12 :Bool $Api.proto(13);
  # Whether pods count as ready for this Service even if they are not. Defaults to false.
  sessionAffinityConfig @13 :SessionAffinityConfig $Api.proto(14);
  # Settings for sessionAffinity.
  ipFamilies @14 :List(Text) $Api.proto(19) $Api.enum(["IPv4", "IPv6"]);
  # Address families of the Service: IPv4, IPv6 or both. By default, ipFamilyPolicy and the cluster
  # decide.
  ipFamilyPolicy @15 :Text $Api.proto(17) $Api.optional
      $Api.enum(["SingleStack", "PreferDualStack", "RequireDualStack"]);
  # SingleStack: one address family. PreferDualStack: both if the cluster supports them.
  # RequireDualStack: both, or the Service is refused. Defaults to SingleStack.
  allocateLoadBalancerNodePorts :union $Api.proto(20) { unset @16 :Void; value @17 :Bool; }
  # Whether node ports are assigned for the type LoadBalancer. Some load balancers do not need them.
  # Defaults to true.
  loadBalancerClass @18 :Text $Api.proto(21) $Api.optional;
  # Name of the load balancer implementation. Unset means the default one of the cloud provider.
  # Cannot be changed while the type is LoadBalancer.
  internalTrafficPolicy @19 :Text $Api.proto(22) $Api.optional $Api.enum(["Cluster", "Local"]);
  # Cluster distributes traffic from inside the cluster over all pods. Local only uses pods on the
  # client's node; without any, the traffic is dropped. Defaults to Cluster.
  trafficDistribution @20 :Text $Api.proto(23) $Api.optional
      $Api.enum(["PreferClose", "PreferSameZone", "PreferSameNode"]);
  # Which pods are preferred. PreferSameZone: those in the client's zone. PreferSameNode: those on
  # the client's node. Unset means no preference.
}

struct ServicePort {
  # A port of a Service.
  name @0 :Text $Api.proto(1) $Api.format("dns1123-label");
  # Name of the port, unique within the Service. Only optional if there is a single port.
  protocol @1 :Text $Api.proto(2) $Api.default("\"TCP\"") $Api.enum(["SCTP", "TCP", "UDP"]);
  # TCP, UDP or SCTP. Defaults to TCP.
  appProtocol @2 :Text $Api.proto(6) $Api.optional $Api.format("qualified-name");
  # Protocol above TCP or UDP, for example http or kubernetes.io/h2c. It helps proxies to treat the
  # traffic properly.
  port @3 :Int32 $Api.proto(3) $Api.always $Api.listed $Api.min(1) $Api.max(65535);
  # Port under which the Service is reached.
  targetPort @4 :Api.IntOrString $Api.proto(4) $Api.always $Api.format("port");
  # Port of the pods, as a number or as the name of a container port. Defaults to port.
  nodePort @5 :Int32 $Api.proto(5);
  # Port of each node, for the types NodePort and LoadBalancer. By default a free one is assigned.
}

struct SessionAffinityConfig {
  # Settings for session affinity.
  clientIP @0 :ClientIPConfig $Api.proto(1);
  # Settings for the type ClientIP.
}

struct ClientIPConfig {
  # Settings for session affinity by client address.
  timeoutSeconds :union $Api.proto(1) $Api.default("10800") { unset @0 :Void; value @1 :Int32; }
  # Number of seconds after the last connection for which a client is sent to the same pod. From 1
  # to 86400. Defaults to 10800 (3 hours).
}

struct ServiceStatus {
  # The current state of a Service.
  loadBalancer @0 :LoadBalancerStatus $Api.proto(1) $Api.always;
  # Addresses of the load balancer.
  conditions @1 :List(Meta.Condition) $Api.proto(2) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the Service, one for each type of condition.
}

struct LoadBalancerStatus {
  # Addresses of a load balancer.
  ingress @0 :List(LoadBalancerIngress) $Api.proto(1);
  # The addresses.
}

struct LoadBalancerIngress {
  # One address of a load balancer.
  ip @0 :Text $Api.proto(1);
  # IP address, for load balancers that are reached by address.
  hostname @1 :Text $Api.proto(2);
  # Host name, for load balancers that are reached by name.
  ipMode @2 :Text $Api.proto(3) $Api.optional;
  # VIP: traffic keeps the load balancer's address as its destination. Proxy: traffic is sent to an
  # address of the node or pod.
  ports @3 :List(PortStatus) $Api.proto(4);
  # State of each port.
}

struct PortStatus {
  # State of a port of a load balancer.
  port @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # Number of the port.
  protocol @1 :Text $Api.proto(2) $Api.always $Api.listed $Api.enum(["SCTP", "TCP", "UDP"])
      $Api.format("open");
  # Protocol of the port: TCP, UDP or SCTP.
  error @2 :Text $Api.proto(3) $Api.optional;
  # Why the port does not work, as one word in CamelCase. Unset when it works.
}

struct Endpoints
    $Api.kind(plural = "endpoints", short = ["ep"], generation = false, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Endpoints", doc = "Addresses and ports of the ready endpoints."),
        (name = "Age")]) {
  # Lists the addresses behind a Service of the same name. Deprecated: use EndpointSlices.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  subsets @1 :List(EndpointSubset) $Api.proto(2);
  # The addresses, grouped by ports.
}

struct EndpointSubset {
  # Addresses with the same ports. The endpoints are all combinations of addresses and ports.
  addresses @0 :List(EndpointAddress) $Api.proto(1);
  # Addresses that accept traffic.
  notReadyAddresses @1 :List(EndpointAddress) $Api.proto(2);
  # Addresses that do not accept traffic, for example because the pod has just started or its
  # readiness probe fails.
  ports @2 :List(EndpointPort) $Api.proto(3);
  # The ports.
}

struct EndpointAddress $Api.atomic {
  # One address behind a Service.
  ip @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("ip");
  # IP address. Loopback, link-local and multicast addresses are not allowed.
  hostname @1 :Text $Api.proto(3);
  # Host name of the endpoint, under which it is found in DNS.
  nodeName @2 :Text $Api.proto(4) $Api.optional;
  # Name of the node that the endpoint is on.
  targetRef @3 :Reference.ObjectReference $Api.proto(2) $Api.atomic;
  # The object that the address belongs to, usually a pod.
}

struct EndpointPort $Api.atomic {
  # A port of addresses behind a Service.
  name @0 :Text $Api.proto(1);
  # Name of the port, as in the Service. Only optional if there is a single port.
  port @1 :Int32 $Api.proto(2) $Api.always $Api.listed;
  # Number of the port.
  protocol @2 :Text $Api.proto(3) $Api.default("\"TCP\"") $Api.enum(["SCTP", "TCP", "UDP"]);
  # TCP, UDP or SCTP. Defaults to TCP.
  appProtocol @3 :Text $Api.proto(4) $Api.optional;
  # Protocol above TCP or UDP, for example http or kubernetes.io/h2c.
}
