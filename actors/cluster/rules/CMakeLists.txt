# The decisions of the cluster's layer: who is a member and votes, who is dead, who hosts what; and the
# forms of what is stored and said about it.
shoal_module(cluster_rules PURE
             LINKS base raft raft_codec disk_pressure store log feature_level kinds objects json mail usage
               values journal planted tap
             EXTERNAL fmt
             MESSAGES cluster.capnp cluster_actors.capnp member.capnp peers.capnp)
