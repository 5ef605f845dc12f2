# Builds the timeline of an object from the journals of the nodes.
shoal_module(timeline PURE LINKS base authorization journal kinds objects store values TEST_LINKS golden)
