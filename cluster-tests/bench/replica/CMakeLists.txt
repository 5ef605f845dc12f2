# A benchmark of replication. Run it by hand: shoal-bench-replica CLIENTS SECONDS [DIRECTORY].
shoal_program(shoal-bench-replica ON_DEMAND
              SOURCES replica_bench.cpp
              LINKS base replica supervision raft_codec rocks_engine
              EXTERNAL fmt)
