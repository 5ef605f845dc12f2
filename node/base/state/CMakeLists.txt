# The replica of a node, and the list of everything that follows its changes.
shoal_module(node_state LINKS base actor replica store objects cluster
             MESSAGES node_state.capnp)
