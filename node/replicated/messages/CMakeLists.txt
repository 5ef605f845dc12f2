# The requests to shoal-ceph, and its results. shoal-backup sends one of them, too. Pure.
shoal_module(ceph_messages PURE LINKS mail message_json json MESSAGES ceph.capnp)
