# Measures the machine and its pods, and configures the cgroups above the pods.
shoal_module(agent_machine LINKS agent_eviction agent_volumes runtime_cgroups shim_host disk_reserve)
