@0xbc3294d99dd04500;
# API groups that another server answers.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "apiregistration", group = "apiregistration.k8s.io", version = "v1",
    openapi = "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1");

struct APIService
    $Api.kind(plural = "apiservices", categories = ["api-extensions"], clusterScoped = true,
      nameFormat = "path-segment", generation = false, behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Service", doc = "The Service that answers, or Local."),
        (name = "Available", doc = "Whether the server answers, and why not."),
        (name = "Age")]) {
  # Says which server answers requests for a version of an API group: this one, or a Service in the
  # cluster. Its name must be VERSION.GROUP.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :APIServiceSpec $Api.proto(2) $Api.always;
  # The version and the server.
  status @2 :APIServiceStatus $Api.proto(3) $Api.always;
  # Whether the version is available. Written by the system.
}

struct APIServiceSpec {
  # Which server answers requests for a version of an API group.
  service @0 :ServiceReference $Api.proto(1);
  # The Service that answers. Unset means that this server does.
  group @1 :Text $Api.proto(2);
  # The API group.
  version @2 :Text $Api.proto(3);
  # The version of the API group.
  insecureSkipTLSVerify @3 :Bool $Api.proto(4);
  # Whether the certificate of the Service is not checked. Only meant for tests. Defaults to false.
  caBundle @4 :Data $Api.proto(5);
  # Root certificates that the certificate of the Service is checked with, PEM encoded. By default,
  # those of the API server's system.
  groupPriorityMinimum @5 :Int32 $Api.proto(7) $Api.always $Api.listed;
  # Priority of the group. Clients prefer groups with a higher priority when several have a resource
  # of the same name. From 1 to 20000.
  versionPriority @6 :Int32 $Api.proto(8) $Api.always $Api.listed;
  # Order of this version within the group, highest first. From 1 to 1000.
}

struct ServiceReference {
  # A Service that is reached over HTTPS.
  namespace @0 :Text $Api.proto(1);
  # Namespace of the Service.
  name @1 :Text $Api.proto(2);
  # Name of the Service.
  port :union $Api.proto(3) $Api.default("443") { unset @2 :Void; value @3 :Int32; }
  # Port of the Service. Defaults to 443.
}

struct APIServiceStatus {
  # Whether a version of an API group is available.
  conditions @0 :List(APIServiceCondition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations. Available: the server can be reached and answers.
}

struct APIServiceCondition {
  # One observation about an APIService.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Available.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
}
