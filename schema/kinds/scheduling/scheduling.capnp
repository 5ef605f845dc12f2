@0xf6686b4ca0ac73cc;
# Priority classes.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "scheduling", group = "scheduling.k8s.io", version = "v1",
    openapi = "io.k8s.api.scheduling.v1");

struct PriorityClass
    $Api.kind(plural = "priorityclasses", short = ["pc"], clusterScoped = true,
      behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Value", type = "integer", cell = ".value"),
        (name = "Global-Default", type = "boolean", cell = ".globalDefault"),
        (name = "Age"),
        (name = "PreemptionPolicy", cell = ".preemptionPolicy")]) {
  # Gives a priority to pods that name it. The scheduler places pods with a higher priority first,
  # and may evict pods with a lower one to make room.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  value @1 :Int32 $Api.proto(2) $Api.always;
  # The priority of the pods; higher means more important. At most 1000000000; higher values are
  # reserved for the system. Cannot be changed.
  globalDefault @2 :Bool $Api.proto(3);
  # Whether this class applies to pods that do not name a class. Only one class can be the default.
  # Defaults to false.
  description @3 :Text $Api.proto(4);
  # Explains when to use the class.
  preemptionPolicy @4 :Text $Api.proto(5) $Api.optional $Api.immutable
      $Api.enum(["Never", "PreemptLowerPriority"]);
  # Whether pods of this class may evict pods with a lower priority: PreemptLowerPriority or Never.
  # Defaults to PreemptLowerPriority.
}
