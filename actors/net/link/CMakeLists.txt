# Links between nodes: TLS, pins, two connections per peer, credit, evidence of death.
shoal_module(link LINKS mail base data_directory http_server metrics services supervision tls EXTERNAL asio openssl
             MESSAGES frame.capnp link.capnp)
