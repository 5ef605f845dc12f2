# The actors that run controllers: one for each shard and one for each object that is being reconciled.
shoal_module(controller_runner LINKS replica controllers actor webhook_client supervision metrics
             MESSAGES controllers.capnp)
