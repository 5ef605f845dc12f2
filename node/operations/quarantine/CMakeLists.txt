# The actor that records this node's strikes against objects, and reports and ends quarantines.
shoal_module(quarantine
             LINKS quarantine_rules node_writes node_state guard_page controllers replica actor metrics logging
             MESSAGES quarantine.capnp)
shoal_subfolders()
