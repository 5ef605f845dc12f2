# Stories on the simulator, and the seeds that every change must survive.
shoal_test(sim_test
           SOURCES determinism_test.cpp differing_replica_test.cpp killed_in_flight_test.cpp workers_test.cpp
             api_address_test.cpp failover_test.cpp network_test.cpp seeds_test.cpp wiring_test.cpp
           LINKS sim_harness api_address_rules ext_jemalloc
           TIMEOUT 1200)
set_tests_properties(sim_test PROPERTIES COST 100)
