@0xfe69f284d73cbe38;
# Ingresses, network policies and the addresses of services.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using Reference = import "/schema/kinds/core/reference.capnp";

$Api.package(namespace = "networking", group = "networking.k8s.io", version = "v1",
    openapi = "io.k8s.api.networking.v1");

struct IPAddress
    $Api.kind(plural = "ipaddresses", short = ["ip"], clusterScoped = true, generation = false,
      behaviour = true, nameFormat = "ip",
      columns = [
        (name = "Name", format = "name"),
        (name = "ParentRef", doc = "The object that uses the address.")]) {
  # Represents an IP address that is in use by an object, for example as the address of a Service.
  # Its name is the address. Managed by the system.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :IPAddressSpec $Api.proto(2) $Api.always $Api.listed;
  # The object that uses the address.
}

struct IPAddressSpec {
  # Describes the use of an IP address.
  parentRef @0 :ParentReference $Api.proto(1) $Api.required $Api.immutable $Api.format("hidden");
  # The object that uses the address.
}

struct ParentReference {
  # Refers to the object that an IP address belongs to.
  group @0 :Text $Api.proto(1);
  # API group of the object. Empty for the core group.
  resource @1 :Text $Api.proto(2) $Api.required;
  # Resource of the object, for example services.
  namespace @2 :Text $Api.proto(3);
  # Namespace of the object.
  name @3 :Text $Api.proto(4) $Api.required;
  # Name of the object.
}

struct Ingress
    $Api.kind(plural = "ingresses", short = ["ing"], behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Class", cell = ".spec.ingressClassName", none = "<none>"),
        (name = "Hosts", doc = "Host names of the rules. * means all."),
        (name = "Address", doc = "Addresses of the load balancer."),
        (name = "Ports", doc = "Ports: 80, and 443 if there are certificates."),
        (name = "Age")]) {
  # Routes HTTP and HTTPS requests from outside the cluster to Services, by host name and path. It
  # needs an ingress controller that carries it out.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :IngressSpec $Api.proto(2) $Api.always;
  # The desired routes.
  status @2 :IngressStatus $Api.proto(3) $Api.always;
  # Addresses at which the routes can be reached. Written by the ingress controller.
}

struct IngressSpec {
  # The routes of an Ingress.
  ingressClassName @0 :Text $Api.proto(4) $Api.optional;
  # Name of the IngressClass, and thereby the ingress controller that handles this Ingress. If
  # unset, the default class is used.
  defaultBackend @1 :IngressBackend $Api.proto(1);
  # Where requests go that match no rule. Required when there are no rules.
  tls @2 :List(IngressTLS) $Api.proto(2);
  # Certificates for HTTPS. Several entries for port 443 are told apart by the host name that the
  # client asks for.
  rules @3 :List(IngressRule) $Api.proto(3);
  # Routes by host name. Requests that match no rule go to defaultBackend.
}

struct IngressBackend {
  # Where requests are sent. Exactly one field must be set.
  service @0 :IngressServiceBackend $Api.proto(4) $Api.format("open");
  # A Service in the same namespace.
  resource @1 :Reference.TypedLocalObjectReference $Api.proto(3) $Api.atomic $Api.format("open");
  # Another object in the same namespace that the ingress controller understands, for example a
  # storage bucket.
}

struct IngressServiceBackend {
  # A port of a Service.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the Service.
  port @1 :ServiceBackendPort $Api.proto(2) $Api.always $Api.atomic;
  # The port, by name or by number.
}

struct ServiceBackendPort $Api.atomic {
  # A port of a Service. Exactly one field must be set.
  name @0 :Text $Api.proto(1);
  # Name of the port.
  number @1 :Int32 $Api.proto(2);
  # Number of the port.
}

struct IngressTLS {
  # A certificate and the host names it is used for.
  hosts @0 :List(Text) $Api.proto(1);
  # Host names that the certificate is valid for. Defaults to all hosts of the Ingress.
  secretName @1 :Text $Api.proto(2);
  # Name of the Secret with the certificate (tls.crt) and its key (tls.key). If unset, the ingress
  # controller decides which certificate to use.
}

struct IngressRule {
  # Routes for one host name.
  host @0 :Text $Api.proto(1);
  # Host name that the rule applies to, without a port: www.example.com, or *.example.com for all
  # names directly below. If unset, the rule applies to all requests.
  http @1 :HTTPIngressRuleValue $Api.proto(1) $Api.embed(2);
  # Routes by path. If unset, all requests for the host go to defaultBackend.
}

struct HTTPIngressRuleValue {
  # Routes by path.
  paths @0 :List(HTTPIngressPath) $Api.proto(1) $Api.always $Api.listed;
  # The routes. The longest matching path wins.
}

struct HTTPIngressPath {
  # A path and where requests for it are sent.
  path @0 :Text $Api.proto(1);
  # Path to compare with that of the request. It must begin with / when pathType is Exact or Prefix.
  pathType @1 :Text $Api.proto(3) $Api.optional $Api.always
      $Api.enum(["Exact", "ImplementationSpecific", "Prefix"]) $Api.listed;
  # Exact: the path must be equal. Prefix: the path must begin with the same elements, so that /a
  # matches /a/b but not /ab. ImplementationSpecific: the ingress controller decides.
  backend @2 :IngressBackend $Api.proto(2) $Api.always $Api.listed $Api.format("open");
  # Where matching requests are sent.
}

struct IngressStatus {
  # The current state of an Ingress.
  loadBalancer @0 :IngressLoadBalancerStatus $Api.proto(1) $Api.always;
  # Addresses at which the Ingress can be reached.
}

struct IngressLoadBalancerStatus {
  # Addresses of a load balancer.
  ingress @0 :List(IngressLoadBalancerIngress) $Api.proto(1);
  # The addresses.
}

struct IngressLoadBalancerIngress {
  # One address of a load balancer.
  ip @0 :Text $Api.proto(1);
  # IP address, for load balancers that are reached by address.
  hostname @1 :Text $Api.proto(2);
  # Host name, for load balancers that are reached by name.
  ports @2 :List(IngressPortStatus) $Api.proto(4);
  # State of each port.
}

struct IngressPortStatus {
  # State of a port of a load balancer.
  port @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # Number of the port.
  protocol @1 :Text $Api.proto(2) $Api.always $Api.listed $Api.enum(["SCTP", "TCP", "UDP"])
      $Api.format("open");
  # Protocol of the port: TCP, UDP or SCTP.
  error @2 :Text $Api.proto(3) $Api.optional;
  # Why the port does not work, as one word in CamelCase. Unset when it works.
}

struct IngressClass
    $Api.kind(plural = "ingressclasses", clusterScoped = true, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Controller", cell = ".spec.controller"),
        (name = "Parameters", doc = "The object with settings for the ingress controller."),
        (name = "Age")]) {
  # Names an ingress controller, so that Ingresses can choose it. The annotation
  # ingressclass.kubernetes.io/is-default-class makes a class the default.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :IngressClassSpec $Api.proto(2) $Api.always;
  # The ingress controller and its settings.
}

struct IngressClassSpec {
  # An ingress controller and its settings.
  controller @0 :Text $Api.proto(1) $Api.immutable;
  # Name of the ingress controller, for example example.com/ingress-controller. Cannot be changed.
  parameters @1 :IngressClassParametersReference $Api.proto(2);
  # An object with further settings for the ingress controller.
}

struct IngressClassParametersReference {
  # Refers to an object with settings for an ingress controller.
  apiGroup @0 :Text $Api.proto(1) $Api.optional;
  # API group of the object. Unset means the core group.
  kind @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Kind of the object.
  name @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the object.
  scope @3 :Text $Api.proto(4) $Api.default("\"Cluster\"") $Api.optional $Api.always;
  # Whether the object belongs to a namespace: Cluster or Namespace. Defaults to Cluster.
  namespace @4 :Text $Api.proto(5) $Api.optional;
  # Namespace of the object. Required when scope is Namespace, otherwise not allowed.
}

struct NetworkPolicy
    $Api.kind(plural = "networkpolicies", short = ["netpol"], behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Pod-Selector", cell = ".spec.podSelector", none = "<none>"),
        (name = "Age")]) {
  # Limits the network traffic of pods. A pod that no policy selects accepts and sends any traffic;
  # a pod that policies select only has the traffic that at least one of them allows.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :NetworkPolicySpec $Api.proto(2) $Api.always;
  # The pods and the traffic that is allowed for them.
}

struct NetworkPolicySpec {
  # Which pods a NetworkPolicy applies to, and which traffic it allows for them.
  podSelector @0 :Meta.LabelSelector $Api.proto(1) $Api.always $Api.atomic;
  # Selects the pods in the same namespace to which the policy applies. An empty selector selects
  # all of them.
  ingress @1 :List(NetworkPolicyIngressRule) $Api.proto(2);
  # Incoming traffic that is allowed. Traffic is allowed if at least one rule matches. Without
  # rules, the pods accept no traffic, unless another policy allows it.
  egress @2 :List(NetworkPolicyEgressRule) $Api.proto(3);
  # Outgoing traffic that is allowed. Traffic is allowed if at least one rule matches. Without
  # rules, the pods cannot send traffic, unless another policy allows it.
  policyTypes @3 :List(Text) $Api.proto(4)
      $Api.enum(["Egress", "Ingress"]) $Api.format("open");
  # Directions that the policy applies to: Ingress, Egress or both. Defaults to Ingress, and also to
  # Egress if there are egress rules.
}

struct NetworkPolicyIngressRule {
  # Allows incoming traffic that matches both fields.
  ports @0 :List(NetworkPolicyPort) $Api.proto(1);
  # Ports of the pod to which traffic is allowed. Empty means all ports.
  from @1 :List(NetworkPolicyPeer) $Api.proto(2);
  # Where the traffic may come from. Empty means anywhere.
}

struct NetworkPolicyPort {
  # A port or a range of ports.
  protocol @0 :Text $Api.proto(1)
      $Api.default("\"TCP\"") $Api.optional $Api.enum(["SCTP", "TCP", "UDP"]);
  # TCP, UDP or SCTP. Defaults to TCP.
  port @1 :Api.IntOrString $Api.proto(2) $Api.optional;
  # Number or name of the port. Unset means all ports.
  endPort :union $Api.proto(3) { unset @2 :Void; value @3 :Int32; }
  # Last port of a range that begins with port, which must be a number then.
}

struct NetworkPolicyPeer {
  # Whom traffic is allowed from or to. ipBlock cannot be combined with the other fields.
  podSelector @0 :Meta.LabelSelector $Api.proto(1) $Api.atomic;
  # Selects pods by label: in the same namespace, or in the namespaces that namespaceSelector
  # selects. An empty selector selects all pods.
  namespaceSelector @1 :Meta.LabelSelector $Api.proto(2) $Api.atomic;
  # Selects namespaces by label. An empty selector selects all namespaces.
  ipBlock @2 :IPBlock $Api.proto(3);
  # A range of IP addresses.
}

struct IPBlock {
  # A range of IP addresses, with exceptions.
  cidr @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The range, for example 192.168.1.0/24 or 2001:db8::/64.
  except @1 :List(Text) $Api.proto(2);
  # Ranges within cidr that are not included.
}

struct NetworkPolicyEgressRule {
  # Allows outgoing traffic that matches both fields.
  ports @0 :List(NetworkPolicyPort) $Api.proto(1);
  # Ports to which traffic is allowed. Empty means all ports.
  to @1 :List(NetworkPolicyPeer) $Api.proto(2);
  # Where the traffic may go. Empty means anywhere.
}

struct ServiceCIDR
    $Api.kind(plural = "servicecidrs", clusterScoped = true, generation = false, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "CIDRs", cell = ".spec.cidrs"),
        (name = "Age")]) {
  # A range of IP addresses from which Services get their cluster IPs.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ServiceCIDRSpec $Api.proto(2) $Api.always;
  # The address ranges.
  status @2 :ServiceCIDRStatus $Api.proto(3) $Api.always;
  # The current state of the ranges. Written by the system.
}

struct ServiceCIDRSpec {
  # Address ranges for Services.
  cidrs @0 :List(Text) $Api.proto(1);
  # The ranges in CIDR notation: one, or one each for IPv4 and IPv6. Cannot be changed.
}

struct ServiceCIDRStatus {
  # The current state of a ServiceCIDR.
  conditions @0 :List(Meta.Condition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations. Ready: addresses can be allocated from the ranges.
}
