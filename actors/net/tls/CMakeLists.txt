# Certificates, keys, tokens: everything that calls OpenSSL outside a socket.
shoal_module(tls LINKS base pkix EXTERNAL openssl simdjson fmt)
