# The data key and the certificate authority of a cluster, and their rotation.
shoal_module(keys
             LINKS objects replica base actor backup_rules cluster_rules kinds log mail sealing store tls
             EXTERNAL openssl
             TEST_LINKS rest
             MESSAGES key_rotation.capnp keys.capnp)
