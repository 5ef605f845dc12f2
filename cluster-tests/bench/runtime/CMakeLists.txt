# Compares our run queue and timers with those of CAF. Run it by hand: shoal-bench-runtime [ROUNDS].
shoal_program(shoal-bench-runtime ON_DEMAND SOURCES runtime_bench.cpp LINKS base actor supervision EXTERNAL caf)
