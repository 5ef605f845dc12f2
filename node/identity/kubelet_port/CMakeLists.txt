# Issues the certificate of a worker's kubelet port and checks its callers. Has the code of the
# worker and of the replica.
shoal_module(node_credentials LINKS node_identity apiserver cluster actor logging MESSAGES credentials.capnp)
