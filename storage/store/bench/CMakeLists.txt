# A benchmark of the state machine. Run it by hand: shoal-bench-store OBJECTS.
shoal_program(shoal-bench-store ON_DEMAND SOURCES store_bench.cpp LINKS store)
