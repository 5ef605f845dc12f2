# Scripted scenarios for the simulator, and the seeds that every change must pass.
file(GLOB stories CONFIGURE_DEPENDS *_test.cpp)
shoal_add_tests(sim "${stories}" "" "sim_harness;api_address_rules;ext_jemalloc"
                Further/* Shrinking.* Workers.*)
set_tests_properties(sim_test PROPERTIES COST 100 TIMEOUT 1200)
