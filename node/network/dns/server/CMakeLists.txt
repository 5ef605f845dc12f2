# Serves DNS over UDP and TCP, and forwards queries for names outside the cluster.
shoal_module(dns_server LINKS base dns kept_sockets services EXTERNAL asio)
