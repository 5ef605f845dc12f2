# Decides which nodes are members and voters, which are dead, and where shards run. It also defines
# the records and messages for this. Pure.
shoal_module(cluster_rules PURE
             LINKS base raft raft_codec disk_pressure store log feature_level kinds objects json mail usage
               values journal planted tap
             EXTERNAL fmt
             MESSAGES cluster.capnp cluster_actors.capnp member.capnp peers.capnp)
