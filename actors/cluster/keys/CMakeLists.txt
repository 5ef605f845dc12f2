# The data key and the certificate authority of a cluster, and their rotation.
shoal_module(keys
             LINKS objects replica base actor cluster_rules log mail sealing store tls
             EXTERNAL openssl
             TEST_LINKS rest
             MESSAGES key_rotation.capnp keys.capnp)
