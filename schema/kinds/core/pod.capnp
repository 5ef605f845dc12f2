@0xca1f6234d85906ad;
# Pods, and the template that other kinds create them from.

using Api = import "/schema/api.capnp";
using Affinity = import "affinity.capnp";
using Container = import "container.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";
using PodStatus = import "pod_status.capnp";
using Reference = import "reference.capnp";
using Security = import "security.capnp";
using Volume = import "volume.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Pod
    $Api.kind(plural = "pods", short = ["po"], categories = ["all"], returnsDeleted = true,
      adoptable = true, behaviour = true, status = true,
      selectable = ["spec.nodeName", "spec.restartPolicy", "spec.schedulerName",
          "spec.serviceAccountName", "spec.hostNetwork", "status.phase", "status.podIP",
          "status.podIPs", "status.nominatedNodeName", "spec.host"],
      indexes = [(name = "node", path = "spec.nodeName")],
      subresources = [
        (name = "attach", kind = "PodAttachOptions", verbs = "create,get"),
        (name = "binding", kind = "Binding", verbs = "create"),
        (name = "ephemeralcontainers", kind = "Pod", verbs = "get,patch,update"),
        (name = "eviction", kind = "Eviction",
          group = "policy", version = "v1", verbs = "create"),
        (name = "exec", kind = "PodExecOptions", verbs = "create,get"),
        (name = "log", kind = "Pod", verbs = "get"),
        (name = "portforward", kind = "PodPortForwardOptions", verbs = "create,get"),
        (name = "proxy", kind = "PodProxyOptions", verbs = "create,delete,get,patch,update"),
        (name = "resize", kind = "Pod", verbs = "get,patch,update")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Ready", doc = "Number of ready containers, and of all containers."),
        (name = "Status", doc = "What the pod is doing, or why it does not run."),
        (name = "Restarts",
          doc = "Number of restarts of the containers, and the time since the last one."),
        (name = "Age"),
        (name = "IP", priority = 1, doc = "IP address of the pod."),
        (name = "Node", priority = 1, doc = "Node that the pod runs on."),
        (name = "Nominated Node", priority = 1,
          doc = "Node on which room is being made for the pod."),
        (name = "Readiness Gates", priority = 1,
          doc = "Number of readiness gates whose conditions are true, and of all gates.")]) {
  # One or more containers that run together on a node and share its network address and volumes.
  # Usually created by a Deployment, a Job or another workload.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :PodSpec $Api.proto(2) $Api.always;
  # The desired state of the pod.
  status @2 :PodStatus.PodStatus $Api.proto(3) $Api.always;
  # The most recently observed state of the pod. It may lag behind by some time. Written by the
  # system.
}

struct PodSpec {
  # The desired state of a pod.
  volumes @0 :List(Volume.Volume) $Api.proto(1) $Api.listMap(["name"]) $Api.patchMergeKey("name")
      $Api.retainKeys $Api.format("unique");
  # Volumes that the containers can mount.
  initContainers @1 :List(Container.Container) $Api.proto(20) $Api.listMap(["name"])
      $Api.patchMergeKey("name") $Api.format("unique");
  # Containers that run one after another before the others start. Each must succeed before the next
  # one starts. With restartPolicy Always, a container keeps running beside the others (a sidecar).
  containers @2 :List(Container.Container) $Api.proto(2) $Api.always $Api.required
      $Api.listMap(["name"]) $Api.patchMergeKey("name") $Api.format("unique");
  # Containers that run at the same time. At least one is required. They cannot be added or removed
  # later.
  ephemeralContainers @3 :List(Container.EphemeralContainer) $Api.proto(34)
      $Api.listMap(["name"]) $Api.patchMergeKey("name") $Api.format("unique");
  # Containers that were added to the running pod for debugging (kubectl debug). They can only be
  # added through the subresource ephemeralcontainers.
  restartPolicy @4 :Text $Api.proto(3) $Api.default("\"Always\"")
      $Api.enum(["Always", "OnFailure", "Never"]);
  # When containers are restarted after they have ended. Always: in any case. OnFailure: if they
  # have failed. Never: not at all. Defaults to Always.
  terminationGracePeriodSeconds :union $Api.proto(4)
      $Api.default("30") { unset @5 :Void; value @6 :Int64; }
  # Number of seconds that the containers have to shut down after they were told to stop. Then they
  # are killed. Defaults to 30.
  activeDeadlineSeconds :union $Api.proto(5) $Api.min(1)
      $Api.max(2147483647) { unset @7 :Void; value @8 :Int64; }
  # Number of seconds that the pod may run on its node before it is stopped and marked as failed.
  # Unset means no limit.
  dnsPolicy @9 :Text $Api.proto(6) $Api.default("\"ClusterFirst\"")
      $Api.enum(["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"]);
  # Where names are resolved. ClusterFirst: by the cluster's DNS. ClusterFirstWithHostNet: the same
  # for pods with hostNetwork. Default: as on the node. None: as dnsConfig says. Defaults to
  # ClusterFirst.
  nodeSelector @10 :List(Api.Entry(Text)) $Api.proto(7) $Api.atomic;
  # Labels that a node must have for the pod to run there.
  serviceAccountName @11 :Text $Api.proto(8) $Api.format("dns1123-subdomain");
  # Name of the ServiceAccount that the processes act as. Defaults to default.
  serviceAccount @12 :Text $Api.proto(9);
  # Deprecated: use serviceAccountName.
  automountServiceAccountToken :union $Api.proto(21) { unset @13 :Void; value @14 :Bool; }
  # Whether the containers find a token of the service account in a file. Defaults to the setting of
  # the ServiceAccount.
  nodeName @15 :Text $Api.proto(10) $Api.format("dns1123-subdomain");
  # Name of the node that the pod runs on. Set by the scheduler. If you set it yourself, the
  # scheduler is bypassed.
  hostNetwork @16 :Bool $Api.proto(11);
  # Whether the pod uses the network of the node instead of a network address of its own. Defaults
  # to false.
  hostPID @17 :Bool $Api.proto(12);
  # Whether the containers see the processes of the node. Defaults to false.
  hostIPC @18 :Bool $Api.proto(13);
  # Whether the containers share the IPC namespace of the node. Defaults to false.
  shareProcessNamespace :union $Api.proto(27) { unset @19 :Void; value @20 :Bool; }
  # Whether the containers see each other's processes. Cannot be combined with hostPID. Defaults to
  # false.
  securityContext @21 :Security.PodSecurityContext $Api.proto(14) $Api.default("{}");
  # Privileges of all containers. A container can override some of them.
  imagePullSecrets @22 :List(Reference.LocalObjectReference) $Api.proto(15)
      $Api.listMap(["name"]) $Api.patchMergeKey("name");
  # Secrets with credentials for pulling the images of the pod.
  hostname @23 :Text $Api.proto(16) $Api.format("dns1123-label");
  # Host name of the pod. Defaults to the name of the pod.
  subdomain @24 :Text $Api.proto(17) $Api.format("dns1123-label");
  # Makes the pod reachable as HOSTNAME.SUBDOMAIN.NAMESPACE.svc, if there is a headless Service with
  # this name.
  affinity @25 :Affinity.Affinity $Api.proto(18);
  # Rules about the nodes on which the pod may or should run.
  schedulerName @26 :Text $Api.proto(19) $Api.default("\"default-scheduler\"");
  # Name of the scheduler that places the pod. Defaults to default-scheduler.
  tolerations @27 :List(Affinity.Toleration) $Api.proto(22);
  # Taints of nodes that the pod tolerates.
  hostAliases @28 :List(HostAlias) $Api.proto(23) $Api.listMap(["ip"]) $Api.patchMergeKey("ip");
  # Entries for the /etc/hosts file of the containers.
  priorityClassName @29 :Text $Api.proto(24) $Api.format("dns1123-subdomain");
  # Name of the PriorityClass that gives the pod its priority. By default, the class that is marked
  # as the default, or priority 0.
  priority :union $Api.proto(25) { unset @30 :Void; value @31 :Int32; }
  # Priority of the pod; higher means more important. Set by the system from priorityClassName.
  dnsConfig @32 :PodDNSConfig $Api.proto(26);
  # DNS settings, combined with those of dnsPolicy.
  readinessGates @33 :List(PodReadinessGate) $Api.proto(28);
  # Further conditions that must be true for the pod to be ready. Whoever is responsible for them
  # sets them in the status of the pod.
  runtimeClassName @34 :Text $Api.proto(29) $Api.optional $Api.format("dns1123-subdomain");
  # Name of the RuntimeClass that says how the containers are run. Unset means the default runtime.
  enableServiceLinks :union $Api.proto(30) { unset @35 :Void; value @36 :Bool; }
  # Whether containers get environment variables with the addresses of the Services in the
  # namespace. Defaults to true.
  preemptionPolicy @37 :Text $Api.proto(31) $Api.optional
      $Api.enum(["Never", "PreemptLowerPriority"]);
  # Whether pods with a lower priority may be evicted to make room for this one:
  # PreemptLowerPriority or Never. Set by the system from the PriorityClass.
  overhead @38 :List(Api.Entry(Api.Quantity)) $Api.proto(32) $Api.format("thousandths");
  # Resources that running the pod needs in addition to those of its containers. Set by the system
  # from the RuntimeClass.
  topologySpreadConstraints @39 :List(Affinity.TopologySpreadConstraint) $Api.proto(33)
      $Api.listMap(["topologyKey", "whenUnsatisfiable"]) $Api.patchMergeKey("topologyKey");
  # Spreads matching pods evenly over parts of the cluster. All constraints must be met.
  setHostnameAsFQDN :union $Api.proto(35) { unset @40 :Void; value @41 :Bool; }
  # Whether the host name that processes see is the full domain name of the pod. Defaults to false.
  os @42 :PodOS $Api.proto(36);
  # Operating system that the containers need.
  hostUsers :union $Api.proto(37) { unset @43 :Void; value @44 :Bool; }
  # Whether the containers use the user IDs of the node. With false, root in a container is an
  # ordinary user on the node. Defaults to true.
  schedulingGates @45 :List(PodSchedulingGate) $Api.proto(38) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Reasons not to schedule the pod yet. It waits until all are removed. They can only be added when
  # the pod is created.
  resourceClaims @46 :List(PodResourceClaim) $Api.proto(39) $Api.listMap(["name"])
      $Api.patchMergeKey("name") $Api.retainKeys;
  # Devices that must be available before the pod can start. Containers refer to them by name.
  resources @47 :Container.ResourceRequirements $Api.proto(40);
  # Resources of the pod as a whole: CPU, memory and huge pages.
  hostnameOverride @48 :Text $Api.proto(41) $Api.optional;
  # Host name that processes see, exactly as given. hostname and subdomain still apply to DNS.
  # Cannot be combined with setHostnameAsFQDN or hostNetwork.
  schedulingGroup @49 :PodSchedulingGroup $Api.proto(43);
  # Group of pods that this pod is scheduled with.
  evictionResponders @50 :List(EvictionResponder) $Api.proto(44) $Api.max(10)
      $Api.listMap(["name"]) $Api.patchMergeKey("name");
  # Components that may finish an eviction of the pod in their own way. At most 10.
}

struct PodTemplateSpec {
  # Describes the pods that a workload creates.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Labels and annotations of the created pods.
  spec @1 :PodSpec $Api.proto(2) $Api.always;
  # The desired state of the created pods.
}

struct HostAlias {
  # An entry for the /etc/hosts file.
  ip @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # IP address.
  hostnames @1 :List(Text) $Api.proto(2);
  # Host names for the address.
}

struct PodDNSConfig {
  # DNS settings of a pod.
  nameservers @0 :List(Text) $Api.proto(1);
  # Addresses of DNS servers, in addition to those of dnsPolicy.
  searches @1 :List(Text) $Api.proto(2);
  # Domains that are tried for short names, in addition to those of dnsPolicy.
  options @2 :List(PodDNSConfigOption) $Api.proto(3);
  # Options for the resolver. They override those of dnsPolicy.
}

struct PodDNSConfigOption {
  # An option for the resolver.
  name @0 :Text $Api.proto(1);
  # Name of the option, for example ndots. Required.
  value @1 :Text $Api.proto(2) $Api.optional;
  # Value of the option, if it has one.
}

struct PodReadinessGate {
  # A further condition that must be true for a pod to be ready.
  conditionType @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Type of the condition in the status of the pod.
}

struct PodOS {
  # Operating system of a pod.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # linux or windows.
}

struct PodSchedulingGate {
  # A reason not to schedule a pod yet.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the gate.
}

struct PodResourceClaim {
  # Devices for a pod. Exactly one of resourceClaimName and resourceClaimTemplateName must be set.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name by which containers refer to the devices.
  resourceClaimName @1 :Text $Api.proto(3) $Api.optional;
  # Name of an existing ResourceClaim in the same namespace.
  resourceClaimTemplateName @2 :Text $Api.proto(4) $Api.optional;
  # Name of a ResourceClaimTemplate in the same namespace. A claim is created from it and deleted
  # with the pod.
}

struct PodSchedulingGroup {
  # Group of pods that are scheduled together.
  podGroupName @0 :Text $Api.proto(1) $Api.optional;
  # Name of the PodGroup in the same namespace.
}

struct EvictionResponder $Api.atomic {
  # A component that may finish an eviction in its own way.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the component.
  priority :union $Api.proto(2) $Api.always $Api.listed { unset @1 :Void; value @2 :Int32; }
  # Order in which the components are asked, highest first.
}
