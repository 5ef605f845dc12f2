# The simulated machines, network, clients and faults. One event loop runs them all.
shoal_module(sim_harness
             LINKS sim_checkers base actor engine engine_discarding log store replica cluster supervision planted
               cluster_rules tls apiserver objects json kinds node_services logging recovery registry replicated_rules
             EXTERNAL fmt xxhash)
