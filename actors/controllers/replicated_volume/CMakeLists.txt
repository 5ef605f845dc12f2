# Provisions replicated volumes, and chooses their writers. Pure.
shoal_module(replicated_volume PURE LINKS controllers persistent_volume replicated_rules cluster_rules backup_rules
             TEST_LINKS controllers_testing volume_protection)
shoal_subfolders()
