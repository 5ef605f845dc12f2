# The formats of container images: names, digests, manifests, and the archives that containerd loads. Pure.
shoal_module(oci PURE LINKS base json EXTERNAL libcrypto fmt)
