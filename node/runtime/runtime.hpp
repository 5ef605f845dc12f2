#pragma once
// Runtime is the only interface between a node's agent and the software that runs containers.
// Implementations (drivers) are in cri/ (containerd), process/ (programs of the host, with one shim
// per pod) and simulated/ (no processes). The functions follow CRI.
//
// All functions are asynchronous, never block, and can be repeated: if run_sandbox,
// start_container, stop_container or remove_* has already taken effect for the same pod uid (and
// container name and attempt), the answer is ok. Each call is answered exactly once, with
// Code::unavailable if the runtime ends first. Callbacks run one at a time on the loop of the
// driver (with the simulated driver, on the thread that calls advance()). They must return quickly,
// for example by sending a message to an actor.
//
// Exit events can be lost if the receiver dies. Use list() to get the current state: it returns
// every container that is running or has ended but was not removed, even after a restart of this
// process.
//
// Errors: not_found (no such pod or container), invalid (the spec cannot be run as requested; the
// message is for the user), unavailable (try again), timeout, internal.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/runtime/spec.hpp"
#include "node/runtime/state.hpp"
#include "schema/base/result.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::runtime {

struct LogChunk {
  std::string bytes;         // whole lines in CRI log format (log_format.hpp)
  uint64_t next_offset = 0;  // pass this to continue reading
  bool at_end = false;       // there was no more data when the file was read
  // Reads on in the same file, even after the log has been deleted. Blocks. May be null.
  std::function<Result<LogChunk>(uint64_t offset)> read_deleted = {};
};
inline constexpr size_t log_chunk_bytes_max = 256 << 10;

struct ContainerStats {
  std::string name;
  uint64_t cpu_usage_ns = 0;
  uint64_t memory_working_set_bytes = 0;
  uint64_t pids = 0;
  uint64_t layer_bytes = 0, layer_inodes = 0;  // of the writable layer; may be many seconds old
  std::string id = {};                         // the runtime's own, if it has images
  bool running = true;                         // otherwise, only the layer is measured
  WallTime layer_measured = {};
  bool layer_outdated = false;  // the container has stopped after that time
};

struct ImageList {
  struct Entry {
    std::vector<std::string> names;  // digests, then tags
    uint64_t bytes = 0;
  };
  std::vector<Entry> images;
  std::string folder;  // contains images and writable layers; empty if the runtime has none
};

// The features that this runtime supports on this machine.
// The optional features that a runtime reports, for the status of the Node.
struct Features {
  struct Configuration {
    std::string name;  // of the handler; empty: the default one
    bool recursive_read_only = false, user_namespaces = false;
  };
  std::vector<Configuration> handlers;  // sorted by name
  bool strict_groups = false;
};

struct Capabilities {
  std::string name;  // "process", "simulated", "containerd"
  std::string version;
  bool pod_network = false;      // pods have their own network namespaces and addresses
  bool mounts = false;           // containers have their own view of the file system
  bool resource_limits = false;  // cgroups can be created
  // Containers run from images. Such a runtime also assigns pod addresses, forwards host ports,
  // and supports stream_url and resize_container.
  bool images = false;
  std::string problem = {};  // why the runtime cannot run pods at present; empty if it can
  std::optional<Features> features = {};  // nothing: not known yet
};

using Done = std::function<void(Status)>;
template <class T>
using Answer = std::function<void(Result<T>)>;
using EventSink = std::function<void(const ContainerExited&)>;

class Runtime {
 public:
  virtual ~Runtime() = default;
  virtual Capabilities capabilities() const = 0;

  // The loop on which the driver works; null if it has none. The actor "runtime" supervises it, and
  // calls reset() on the loop when it dies. That closes the driver's connections and answers open
  // calls with Code::unavailable. No container is affected, and no exit event is lost.
  virtual std::shared_ptr<IoLoop> loop() const { return nullptr; }
  virtual void reset() {}

  // Creates the namespaces, address and cgroup of a pod. Returns the pod's address.
  virtual void run_sandbox(SandboxSpec spec, Answer<std::string> answer) = 0;
  // Sets the CPU and memory of the pod's cgroup. Takes effect before later calls for the pod.
  virtual void limit_sandbox(const Uid&, Resources, Done done) { done({}); }
  // Kills every container of the pod at once, then removes its namespaces, cgroups and records.
  virtual void remove_sandbox(const Uid& uid, Done done) = 0;

  // Makes an image available for a pod that has a sandbox. Calls `pulling` before it contacts a
  // registry. Removing the sandbox cancels the pull. Without images, the answer is immediate.
  // Errors: not_found (the image is missing and the policy forbids a pull), bad_request (its name
  // is malformed), invalid (the pull failed).
  virtual void ensure_image(ImageRequest request, std::function<void()> pulling,
                            Answer<Image> answer);
  virtual void list_images(Answer<ImageList> answer) { answer(ImageList()); }
  // Removes all unused images that have reached the minimum age, however full the disk is.
  virtual void remove_unused_images(Done done) { done({}); }

  // Returns ContainerStatus::id. Code::bad_request means that the container could not be created.
  virtual void start_container(const Uid& uid, ContainerSpec spec, Answer<std::string> answer) = 0;
  // Changes the CPU and memory of a running container. Without images: method_not_allowed.
  virtual void resize_container(const ContainerKey& key, Resources resources, Done done);
  // Sends SIGTERM, and SIGKILL to all processes of the container when `grace` has passed (0: at
  // once). The call is answered at the latest when the container has ended.
  // Another call can only shorten the remaining time.
  virtual void stop_container(const ContainerKey& key, Duration grace, Done done) = 0;
  // Forgets a container and its exit record, and may delete its log. A running container is
  // killed first.
  virtual void remove_container(const ContainerKey& key, Done done) = 0;

  // Returns all pods of this runtime, including those started by earlier processes of this node.
  virtual void list(Answer<std::vector<SandboxStatus>> answer) = 0;

  // Runs a command in a running container. It is killed after `timeout`.
  virtual void exec_sync(const ContainerKey& key, std::vector<std::string> command,
                         Duration timeout, Answer<ExecResult> answer) = 0;
  // Prepares a session on the runtime's streaming server and returns its URL, such as
  // "http://127.0.0.1:34567/exec/TOKEN". The URL is secret, can be reached only from this node, and
  // is valid for one SPDY or WebSocket upgrade within a minute. Without images: method_not_allowed.
  virtual void stream_url(StreamRequest request, Answer<std::string> answer);
  // Reads complete lines from a byte offset, at most log_chunk_bytes_max. To follow a log, call
  // this repeatedly with next_offset.
  virtual void read_log(const ContainerKey& key, const std::string& log_path, uint64_t offset,
                        Answer<LogChunk> answer) = 0;
  virtual void stats(const Uid& uid, Answer<std::vector<ContainerStats>> answer) = 0;
};

// Checks that all drivers do first. Code::invalid names the invalid field. Pure.
Status check_sandbox(const SandboxSpec& spec);
Status check_container(const ContainerSpec& spec);

}  // namespace shoal::runtime
