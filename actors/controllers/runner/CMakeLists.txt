# The actors that run controllers: one for each shard, one for each object that is being reconciled,
# and one for each long-lived actor of an external controller.
shoal_module(controller_runner
             LINKS replica controllers controller_protocol decision actor webhook_client supervision metrics mail
             TEST_LINKS controllers_testing
             MESSAGES controllers.capnp program.capnp)
