# Certificates, keys and tokens, implemented with OpenSSL. TLS connections are in net/http.
shoal_module(tls LINKS base pkix EXTERNAL openssl simdjson fmt)
