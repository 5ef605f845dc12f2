# The actor that keeps a part of the machine, such as its routes, in line with the replicated state.
shoal_module(node_sync
             LINKS node_writes health_board cluster_rules replica base actor objects store controllers metrics logging services
             TEST_LINKS controllers_testing supervision
             MESSAGES sync.capnp)
