# Links between nodes: TLS, pins, two connections per peer, credit, evidence of death.
shoal_module(link LINKS mail base link_message data_directory metrics services supervision EXTERNAL asio openssl capnp
             MESSAGES frame.capnp)
