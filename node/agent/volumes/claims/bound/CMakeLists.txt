# Finds the PersistentVolume that a pod may use through a claim. Pure.
shoal_module(bound_volume PURE LINKS persistent_volume scheduler replicated_rules)
