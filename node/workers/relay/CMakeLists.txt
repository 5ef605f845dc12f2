# Passes the connections to the API port of a worker on to the replicas.
shoal_module(api_relay LINKS actor cluster_rules http_client options logging MESSAGES api_relay.capnp)
