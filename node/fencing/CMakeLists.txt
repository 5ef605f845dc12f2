# The part of shoald that renews the leases of lease-bound pods. The guard enforces them.
shoal_module(fencing LINKS vocab guard_page shim_host ACTOR_LINKS actor objects kinds)
