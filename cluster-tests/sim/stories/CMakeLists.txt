# Scripted scenarios for the simulator, and the seeds that every change must pass.
file(GLOB stories CONFIGURE_DEPENDS *_test.cpp)
# Only `tools/test --long` runs these. The test sim_encoded_messages also shows that a seed determines its run.
set(long Further/* Survives.* Workers.* SitesAtLength.* Simulator.the_same_seed_gives_the_same_run
         */DifferingReplica.*/1 */DifferingReplica.*/2
         */KilledInFlight.*_2 */KilledInFlight.*_3 */KilledInFlight.*_4 */KilledInFlight.*_5)
shoal_add_tests(sim "${stories}" "" "sim_harness;api_address_rules;replicated_rules;pool_rules;ext_jemalloc" ${long})
set_tests_properties(sim_test PROPERTIES COST 100 TIMEOUT 1200)
