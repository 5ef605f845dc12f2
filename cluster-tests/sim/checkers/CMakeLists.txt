# The checkers that need the simulator's view of the replicas. The others are in actors/chaos/checkers.
shoal_module(sim_checkers PURE LINKS base chaos_checkers raft store feed_rules EXTERNAL xxhash)
