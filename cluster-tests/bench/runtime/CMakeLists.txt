# Compares our run queue and timers with those of CAF. Run it by hand: shoal-bench-runtime [ROUNDS].
shoal_program(shoal-bench-runtime SOURCES runtime_bench.cpp LINKS base actor supervision EXTERNAL caf)
set_target_properties(shoal-bench-runtime PROPERTIES EXCLUDE_FROM_ALL TRUE)
