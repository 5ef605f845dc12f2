# The actors of a replica that authorize and carry out the writes of workers, and issue their
# tokens.
shoal_module(worker_writes
             LINKS worker_rules quarantine_rules node_writes decision rest webhook_client message services supervision logging
             MESSAGES worker_writes.capnp TEST_LINKS yaml)
add_subdirectory(rules)
