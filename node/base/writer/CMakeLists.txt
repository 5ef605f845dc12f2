# The handles with which a node writes objects and gets tokens, and the actor that passes a worker's requests to a
# replica. node/workers/writes serves these requests, and has the tests of both sides.
shoal_module(node_writes
             LINKS replica base actor objects registry admission auth cluster_rules message mail logging
             MESSAGES writes.capnp)
