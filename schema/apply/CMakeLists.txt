# Server-side apply: which client owns which field (managedFields), merging, and conflicts.
shoal_module(apply PURE LINKS custom kinds descriptor walk json values base TEST_LINKS golden)
