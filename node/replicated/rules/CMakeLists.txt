# The decisions of the Syncs of replicated volumes. Pure.
shoal_module(pool_rules PURE LINKS ceph_messages kinds cluster_rules network_rules replicated_rules EXTERNAL fmt
             TEST_LINKS golden walk)
