@0x8a4e4c29432ecb01;
# The resources that pods use, as nodes report them to each other.

using Mail = import "mail.capnp";
$Mail.folder("actors/cluster/usage");
$Mail.namespace("usage");
$Mail.includes(["actors/cluster/usage/usage.hpp"]);

struct PodSample $Mail.cpp("usage::PodSample") $Mail.check("usage::check_time") {
  read @0 :Int64;  # When the counters were read, on the monotonic clock of the pod's node.
  containers @1 :List(Mail.Entry(Text, Counters));  # The running containers, by name.
}

struct Counters $Mail.cpp("usage::Counters") {
  cpuNs @0 :UInt64;  # The CPU time since the container has started.
  memoryBytes @1 :UInt64;  # The working set.
}
