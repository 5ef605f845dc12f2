# Decides when a node is under pressure, and which pods it evicts.
shoal_module(agent_eviction PURE LINKS resource_policy agent_lifecycle EXTERNAL fmt TEST_LINKS golden yaml)
shoal_subfolders()
