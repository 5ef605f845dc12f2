# Persistent volumes on a node: finds the folder of a claim, and manages the folders of local-path
# volumes.
shoal_module(node_volumes LINKS node_sync bound_volume replicated_rules agent_lifecycle agent_volumes)
shoal_subfolders()
