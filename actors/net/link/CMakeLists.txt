# The links between nodes: two TLS connections to each peer, with flow control and heartbeats.
shoal_module(link LINKS mail base data_directory http_server metrics services supervision tls EXTERNAL asio openssl
             MESSAGES frame.capnp link.capnp)
