# Puts the journals of the nodes together to the timeline of an object.
shoal_module(timeline PURE LINKS base authorization journal kinds objects store values TEST_LINKS golden)
