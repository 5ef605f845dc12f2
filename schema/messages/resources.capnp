@0xc7d15e83a4b9f026;
# The actor that measures a real node, and evicts pods while a resource is scarce.

using Mail = import "mail.capnp";
using Agent = import "agent.capnp";
using Calls = import "runtime.capnp";
using Core = import "/schema/kinds/core/pod.capnp";
using Pods = import "pod.capnp";
$Mail.folder("node/agent/resources");
$Mail.namespace("agent");
$Mail.includes(["node/agent/resources/eviction/victims.hpp"]);

struct ResourcesMail $Mail.mailbox {
  union {
    limitExceeded @0 :LimitExceeded;  # A pod must be evicted, because it exceeds its own limit.
    podReleased @1 :PodReleased;  # The processes and files of a pod that has ended are gone.
    podGone @2 :Agent.PodGone;  # The actor of a pod has ended, so forget its eviction.

    # The actor's own messages.
    measureNode @3 :Void;  # Measure the machine, and evict a pod if a resource is scarce.
    nodeMeasured @4 :NodeMeasured;  # The result of that measurement.
    refreshImages @5 :Void;  # Ask the runtime for its images.
    imagesListed @6 :ImagesListed;  # Its answer.
    imagesRemoved @7 :ImagesRemoved;  # The runtime has removed unused images.
    statsRead @8 :StatsRead;  # The runtime has measured a candidate for an eviction.
    podsMeasured @9 :PodsMeasured;  # All candidates were measured, so one can be chosen.
    checkShutdown @10 :Void;  # Stop the pods if the machine shuts down.
  }
}

struct LimitExceeded {
  uid @0 :Text;  # The uid of the pod.
  eviction @1 :Pods.Eviction;  # The reason and the grace period.
}

struct PodReleased {
  uid @0 :Text;  # The uid of the pod.
}

struct NodeMeasured {
  levels @0 :Levels;  # The free resources.
  cgroups @1 :Mail.Status;  # Why the cgroups of the QoS classes cannot be configured.
}

struct ImagesListed {
  status @0 :Mail.Status;  # The runtime's error.
  value @1 :Calls.ImageList;  # The images.
}

struct ImagesRemoved {
  signal @0 :Signal;  # The resource that is scarce.
  status @1 :Mail.Status;  # The runtime's error.
}

struct StatsRead {
  signal @0 :Signal;  # The resource that is scarce.
  pod @1 :Core.Pod $Mail.shared;  # The candidate.
  candidates @2 :UInt64;  # The number of all candidates.
  status @3 :Mail.Status;  # The runtime's error.
  value @4 :List(Calls.ContainerStats);  # The containers of the candidate.
}

struct PodsMeasured {
  signal @0 :Signal;  # The resource that is scarce.
  pods @1 :List(PodUsage);  # The candidates.
}

enum Signal $Mail.cpp("agent::Signal") {
  memory @0;
  pids @1;
  nodeBytes @2;
  nodeInodes @3;
  imageBytes @4;
  imageInodes @5;
}

struct BoxedSignal $Mail.boxed("agent::Signal") { value @0 :UInt8; }

struct Levels $Mail.cpp("agent::Levels") {
  of @0 :List(Mail.Entry(BoxedSignal, Level));  # Lacks what could not be measured.
  images @1 :ImageLocation;  # The disk of images and writable layers.
}

struct Level $Mail.cpp("agent::Level") {
  available @0 :Int64;  # The free bytes, inodes or processes.
  capacity @1 :Int64;  # Their total.
}

enum ImageLocation $Mail.cpp("agent::ImageLocation") {
  sameDisk @0;
  otherDisk @1;
  none @2;
  unknown @3;
}

struct PodUsage $Mail.cpp("agent::PodUsage") {
  pod @0 :Core.Pod;  # The pod.
  memoryBytes @1 :Int64;  # The working set of its cgroup.
  pids @2 :Int64;  # The processes and threads in that cgroup.
  containers @3 :List(Mail.Entry(Text, ContainerUsage));  # Its containers, by name.
  volumes @4 :List(Mail.Entry(Text, DiskUsage));  # Its emptyDir volumes, by name.
  runtimeFiles @5 :DiskUsage;  # /etc/hosts and termination messages.
  otherLayerFiles @6 :DiskUsage;  # The layers of unlisted containers, and their deleted files.
  deletedFiles @7 :DiskUsage;  # Other files that are deleted but still open.
  layersOutdated @8 :Bool;  # The layer of a stopped container may be larger than measured.
  statsFailed @9 :Bool;  # The runtime has not reported the containers.
}

struct ContainerUsage $Mail.cpp("agent::ContainerUsage") {
  memoryBytes @0 :Int64;  # Its working set.
  layer @1 :DiskUsage;  # Its writable layer.
  logs @2 :DiskUsage;  # Its logs.
  id @3 :Text;  # The runtime's id.
}

struct DiskUsage $Mail.cpp("agent::DiskUsage") {
  bytes @0 :Int64;  # The size of the files.
  inodes @1 :Int64;  # Their number.
}
