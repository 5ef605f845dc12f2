# The keys and certificates with which a node proves who it is and recognizes its clients.
shoal_module(node_identity LINKS api_settings dns_settings node_state options keys tls token_keys aggregator bootstrap logging EXTERNAL fmt
             MESSAGES node_identity.capnp)
shoal_subfolders()
