# What must hold of any run, checked on what was recorded: pure, and tried on histories that are wrong.
shoal_module(sim_checkers PURE LINKS base raft store EXTERNAL xxhash)
