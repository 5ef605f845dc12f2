# The interface of a family of faults, and the rules of a node's ledger of faults. Pure.
shoal_module(faults PURE LINKS base kinds walk json mail EXTERNAL fmt MESSAGES faults.capnp
             TEST_LINKS golden)
