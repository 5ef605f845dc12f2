# A node's agent: the pod life cycle (pure, lifecycle/), its files (volumes/), and the actors around
# them. The tests start real shims, as root where they are root.
shoal_module(agent
             LINKS base runtime simulated_runtime agent_lifecycle agent_volumes auth objects cluster_rules scheduler
               request rest http_client metrics agent_certificates agent_eviction agent_machine static_pods
               node_plugins actor supervision registry node_volumes probe
             EXTERNAL fmt
             TEST_LINKS supervision process_runtime replica shim_host yaml walk)
add_dependencies(agent_test shoal-shim)
target_compile_definitions(agent_test PRIVATE SHOAL_SHIM="$<TARGET_FILE:shoal-shim>")
shoal_subfolders()
