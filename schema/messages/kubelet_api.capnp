@0x86850caa1dff8537;
# The actor that serves the kubelet API for the nodes of this process.

using Mail = import "mail.capnp";
using Call = import "call.capnp";
using Calls = import "runtime.capnp";
using Core = import "/schema/kinds/core/pod.capnp";
using Resources = import "resources.capnp";
$Mail.folder("node/agent/kubelet");
$Mail.namespace("kubelet");
$Mail.includes(["actors/api/rest/connect.hpp", "node/agent/kubelet/node_stats.hpp"]);

struct KubeletMail $Mail.mailbox {
  union {
    readPage @0 :ReadPage;  # Answer a request, from recent measurements or after taking new ones.

    # The actor's own messages.
    machineMeasured @1 :MachineMeasured;  # The free resources of the machine.
    networksMeasured @2 :NetworksMeasured;  # The network counters of the pods.
    cgroupsMeasured @3 :CgroupsMeasured;  # The cgroup counters of the containers.
    podMeasured @4 :PodMeasured;  # The answer to ReadStats.
    volumesMeasured @5 :VolumesMeasured;  # The usage of the volumes.
    volumesOverdue @6 :VolumesOverdue;  # A request must not wait for that any longer.
  }
}

struct ReadPage {
  page @0 :Page;  # The requested page.
  node @1 :Text;  # The name of the node that it asks about.
  reply @2 :Mail.Reply(Call.Answer);  # The page. not_found if this process does not host the node.
}

enum Page $Mail.cpp("api::KubeletRequest::Page") {
  health @0;
  pods @1;
  summary @2;
  metrics @3;
  resourceMetrics @4;
  cadvisorMetrics @5;
  probeMetrics @6;
}

struct MachineMeasured {
  node @0 :Text;  # The name of the node.
  status @1 :Mail.Status;  # Why there is no result.
  value @2 :Resources.Levels;  # The result.
}

struct NetworksMeasured {
  node @0 :Text;  # The name of the node.
  status @1 :Mail.Status;  # Why there is no result.
  value @2 :List(Mail.Entry(Text, List(InterfaceStats)));  # The interfaces, by the uid of the pod.
}

struct CgroupsMeasured {
  node @0 :Text;  # The name of the node.
  status @1 :Mail.Status;  # Why there is no result.
  value @2 :List(Mail.Entry(Text, List(CgroupCounters)));  # The cgroups, by the uid of the pod.
}

struct PodMeasured {
  node @0 :Text;  # The name of the node.
  pod @1 :Core.Pod $Mail.shared;  # The pod.
  status @2 :Mail.Status;  # The runtime's error.
  value @3 :List(Calls.ContainerStats);  # The containers of the pod.
}

struct VolumesMeasured {
  node @0 :Text;  # The name of the node.
  volumes @1 :List(Mail.Entry(Text, List(VolumeStats)));  # The volumes, by the uid of the pod.
}

struct VolumesOverdue {
  node @0 :Text;  # The name of the node.
}

struct InterfaceStats $Mail.cpp("kubelet::InterfaceStats") {
  name @0 :Text;  # The name of the network interface.
  receivedBytes @1 :Int64;  # The bytes that it has received.
  receiveErrors @2 :Int64;  # The errors while receiving.
  sentBytes @3 :Int64;  # The bytes that it has sent.
  sendErrors @4 :Int64;  # The errors while sending.
  receivedPackets @5 :Int64;  # The packets that it has received.
  receiveDrops @6 :Int64;  # The incoming packets that it has dropped.
  sentPackets @7 :Int64;  # The packets that it has sent.
  sendDrops @8 :Int64;  # The outgoing packets that it has dropped.
}

struct CgroupCounters $Mail.cpp("kubelet::CgroupCounters") {
  cgroup @0 :Text;  # The path of the cgroup.
  usedBytes @1 :Int64;  # All its memory.
  rssBytes @2 :Int64;  # Its anonymous memory.
  cacheBytes @3 :Int64;  # Its page cache.
  swapBytes @4 :Int64;  # Its swap space.
  oomKills @5 :Int64;  # The processes that were killed for lack of memory.
  threads @6 :Int64;  # Its threads.
  periods @7 :Int64;  # The periods of its CPU limit that have passed.
  throttledPeriods @8 :Int64;  # The periods in which it has reached that limit.
  throttledNs @9 :Int64;  # The time for which it was throttled.
  disks @10 :List(Mail.Entry(Text, DiskCounters));  # Its I/O, by disk.
}

struct DiskCounters $Mail.cpp("kubelet::DiskCounters") {
  reads @0 :Int64;  # The number of reads.
  writes @1 :Int64;  # The number of writes.
  readBytes @2 :Int64;  # The total size of the reads.
  writtenBytes @3 :Int64;  # The total size of the writes.
}

struct VolumeStats $Mail.cpp("kubelet::VolumeStats") {
  name @0 :Text;  # The name of the volume in its pod.
  claim @1 :Text;  # The name of its claim, if it has one.
  time @2 :Mail.WallTime;  # When it was measured.
  usage @3 :VolumeUsage;  # The result.
}

struct VolumeUsage $Mail.cpp("agent::VolumeUsage") {
  used @0 :Resources.DiskUsage;  # The files of the volume.
  bytes @1 :Resources.Level;  # The space of the file system that contains it.
  inodes @2 :Resources.Level;  # The inodes of that file system.
}
