# The three kinds of patch on JSON trees.
shoal_module(patch PURE LINKS json descriptor base TEST_LINKS golden walk)
