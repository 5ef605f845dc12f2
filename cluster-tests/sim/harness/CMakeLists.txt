# One machine per node, the network between them, clients and faults, moved by one loop.
shoal_module(sim_harness LINKS sim_checkers vocab actor engine engine_discarding log store replica replica_actor cluster cluster_actor
             supervision supervision_actor planted cluster_rules tls apiserver apiserver_actor
             objects json kinds log agent agent_actor control_plane_actor recovery EXTERNAL fmt xxhash)
