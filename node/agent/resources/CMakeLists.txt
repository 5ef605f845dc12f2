# The resources of a node: measures them, reports them, admits pods and evicts them.
shoal_module(agent_resources
             LINKS agent_parts agent_eviction agent_machine node_plugins scheduler cluster_rules message
             EXTERNAL fmt
             TEST_LINKS yaml walk
             MESSAGES resources.capnp)
shoal_subfolders()
