@0x803d76c8686e8a45;
# Migration of stored objects to the current storage version.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "storagemigration", group = "storagemigration.k8s.io", version = "v1",
    openapi = "io.k8s.api.storagemigration.v1");

struct StorageVersionMigration
    $Api.kind(plural = "storageversionmigrations", clusterScoped = true, generation = false,
      behaviour = true, status = true,
      columns = [
        (name = "Name", cell = ".metadata.name"),
        (name = "Resource", doc = "The resource whose objects are stored anew."),
        (name = "Status", doc = "Running, Succeeded, Failed or Unknown.")]) {
  # Stores all objects of a resource anew, so that they are in the current storage version.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :StorageVersionMigrationSpec $Api.proto(2) $Api.always;
  # The resource.
  status @2 :StorageVersionMigrationStatus $Api.proto(3) $Api.always;
  # Progress of the migration. Written by the system.
}

struct StorageVersionMigrationSpec {
  # Which objects are stored anew.
  resource @0 :Meta.GroupResource $Api.proto(1) $Api.always $Api.listed;
  # The resource. Cannot be changed.
}

struct StorageVersionMigrationStatus {
  # Progress of a migration.
  conditions @0 :List(Meta.Condition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations. Running: the migration is in progress. Succeeded: all objects were
  # stored anew. Failed: it was given up.
  resourceVersion @1 :Text $Api.proto(2);
  # Objects that are older than this version are stored anew.
}
