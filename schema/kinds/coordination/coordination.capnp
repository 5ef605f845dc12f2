@0x98f5a89088b58212;
# Leases.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "coordination", group = "coordination.k8s.io", version = "v1",
    openapi = "io.k8s.api.coordination.v1");

struct Lease
    $Api.kind(plural = "leases", generation = false,
      columns = [
        (name = "Name", format = "name"),
        (name = "Holder", cell = ".spec.holderIdentity"),
        (name = "Age")]) {
  # Gives one holder the right to do something for a limited time. Used to elect a leader, and by
  # nodes to show that they are alive.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :LeaseSpec $Api.proto(2) $Api.always;
  # The holder and the time.
}

struct LeaseSpec {
  # Who holds a lease, and how long.
  holderIdentity @0 :Text $Api.proto(1) $Api.optional;
  # Who holds the lease. Empty or unset if nobody does.
  leaseDurationSeconds :union $Api.proto(2) $Api.min(1) { unset @1 :Void; value @2 :Int32; }
  # Number of seconds after renewTime for which the lease is valid. Only then may another candidate
  # take it.
  acquireTime @3 :Api.MicroTime $Api.proto(3) $Api.optional;
  # When the current holder acquired the lease.
  renewTime @4 :Api.MicroTime $Api.proto(4) $Api.optional;
  # When the current holder last renewed the lease.
  leaseTransitions :union $Api.proto(5) $Api.min(0) { unset @5 :Void; value @6 :Int32; }
  # Number of times the lease has passed to another holder.
  strategy @7 :Text $Api.proto(6) $Api.optional;
  # How the leader is chosen in a coordinated election. Unset if the election is not coordinated.
  preferredHolder @8 :Text $Api.proto(7) $Api.optional;
  # Who the current holder should pass the lease to. Only allowed with strategy.
}
