# The certificate of a worker's kubelet port, and the callers of that port: both sides of the requests.
shoal_module(node_credentials LINKS node_identity apiserver cluster actor logging MESSAGES credentials.capnp)
