# The program with which root_on_worker_test.py takes the place of a worker.
shoal_program(modified-peer SOURCES modified_peer_main.cpp LINKS link cluster_rules)
