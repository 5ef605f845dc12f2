# The actor that keeps a part of the machine, such as its routes, in line with the replicated state.
shoal_module(node_sync LINKS vocab actor objects store controllers ACTOR_LINKS metrics logging replica
             TEST_LINKS controllers_testing supervision_actor)
