@0xd47a91c35be08f26;
# The resources that pods use, as nodes report them to each other. These messages are never stored.
# Nodes of different versions exchange them: add fields only at the end and never renumber them.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::usage::wire");

struct Question {
  namespaces @0 :List(Text);
  # An empty list asks for the pods of all namespaces.
}

struct Samples {
  pods @0 :List(Pod);
}

struct Pod {
  uid @0 :Text;
  readNs @1 :Int64;
  # When the counters were read, on the monotonic clock of the pod's node.
  containers @2 :List(Container);
}

struct Container {
  name @0 :Text;
  cpuNs @1 :UInt64;
  # CPU time since the container started.
  memoryBytes @2 :UInt64;
  # The working set.
}
