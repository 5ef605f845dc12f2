# The part of shoald that renews the leases of lease-bound pods. The guard enforces them.
shoal_module(fencing LINKS replica base guard_page shim_host actor objects kinds MESSAGES fencing.capnp)
