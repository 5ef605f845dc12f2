# Gets certificates for Ingresses and Gateways from an ACME server (RFC 8555).
shoal_module(acme
             LINKS node_sync routing tls json webhook http_client logging
             EXTERNAL fmt
             TEST_LINKS controllers_testing)
