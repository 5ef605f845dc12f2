# Provisions replicated volumes and their snapshots, and chooses their writers. Pure.
shoal_module(replicated_volume PURE LINKS controllers persistent_volume replicated_rules cluster_rules backup_rules
               attach_detach custom_kinds json walk yaml
             TEST_LINKS controllers_testing volume_protection custom_resource_controller)
