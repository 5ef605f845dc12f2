@0xe1a56d38b7c0942f;
# The actor on a replica that serves the feeds of workers.

using Mail = import "mail.capnp";
using Cluster = import "cluster.capnp";
using Feed = import "feed.capnp";
$Mail.folder("actors/feed");
$Mail.namespace("feed");

struct FeedMail $Mail.mailbox {
  union {
    stateAdvanced @0 :Void;  # The replica has applied entries.
    poll @1 :WorkerPoll;  # A worker asks for the next part of its state.
    read @2 :WorkerRead;  # A worker asks for a read index.
  }
}

struct WorkerPoll {
  worker @0 :Cluster.Member;  # The link has authenticated it.
  poll @1 :Feed.Poll;  # Its request, which is not trusted.
}

struct WorkerRead {
  worker @0 :Text;  # The link has authenticated it.
  read @1 :Feed.Read;  # Its request.
}
