# Run by hand: shoal-bench-replica CLIENTS SECONDS [DIRECTORY]. Figures, not a test.
shoal_program(shoal-bench-replica
              SOURCES replica_bench.cpp
              LINKS base replica supervision raft_codec rocks_engine
              EXTERNAL fmt)
