# The agent of a node: its top-level actors, and the supervision tree of all its actors. The tests
# start real shims, with root privileges if they have them.
shoal_module(agent
             LINKS agent_parts agent_pod agent_resources static_pods simulated_runtime cluster_rules request rest services
             EXTERNAL fmt
             TEST_LINKS process_runtime replica shim_host yaml walk
             LONG_TESTS FinishedPods.do_not_hide_a_later_pod RealPods.a_volume_beyond_its_limit_evicts_the_pod)
add_dependencies(${SHOAL_TESTS} shoal-shim)
target_compile_definitions(${SHOAL_TESTS} PRIVATE SHOAL_SHIM="$<TARGET_FILE:shoal-shim>")
shoal_subfolders()
