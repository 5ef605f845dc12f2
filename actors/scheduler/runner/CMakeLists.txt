# The actor that reads the cluster, asks the scheduler for decisions and proposes them.
shoal_module(scheduler_runner LINKS replica scheduler actor metrics TEST_LINKS supervision scheduler_testing scheduler_config
             MESSAGES scheduler.capnp)
