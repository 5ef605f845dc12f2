# The actor with which a replica keeps the state of its workers current (docs/internals/workers.md).
shoal_module(feed LINKS feed_rules replica metrics MESSAGES feed_actor.capnp
             TEST_LINKS supervision yaml sealing)
shoal_subfolders()
