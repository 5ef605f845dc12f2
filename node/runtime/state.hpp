#pragma once
// The state of pods and containers, as reported by a runtime, and how containers ended. Plain
// values, pure. Shared by the drivers and the shim, which stores them.

#include <cstdint>
#include <string>
#include <vector>

#include "node/runtime/spec.hpp"

namespace shoal::runtime {

// How a container has ended. `code` is the value that Kubernetes shows: the exit code, or 128 +
// signal.
struct Exit {
  int32_t code = 0;
  int32_t signal = 0;  // 0: it exited normally
  bool oom_killed = false;
  // The container disappeared with its shim or machine, so its exit status is unknown.
  bool lost = false;
  WallTime started;
  WallTime finished;
  std::string message;        // the termination message, or why the container could not start
  bool start_failed = false;  // the container was created, but its program could not be executed
};

enum class ContainerState : uint8_t { created, running, exited };

struct ContainerStatus {
  std::string name;
  uint32_t attempt = 0;
  ContainerState state = ContainerState::created;
  int64_t pid = 0;  // on the host; 0 when there is none
  WallTime started;
  std::string log_path;
  std::string image;  // the image with which this attempt was started
  Exit exit;          // meaningful when exited
  // The following fields are empty if the runtime does not report them.
  std::string id;                      // "containerd://4f1c..."
  std::string image_digest;            // Image::digest
  std::optional<Resources> resources;  // those in effect, if the runtime can resize the container
};

struct SandboxStatus {
  Uid uid;
  std::string pod_namespace;
  std::string name;
  std::string ip;
  bool ready = false;  // false: no container can start in it; remove it and create a new one
  WallTime created;
  std::vector<ContainerStatus> containers;  // by name, then attempt
};

struct ContainerExited {
  ContainerKey key;
  Exit exit;
  std::string id = {};  // ContainerStatus::id
};

// An image on this node. The fields are empty if the runtime has no images.
struct Image {
  std::string id;      // identifies the content, whereas a tag can move
  std::string digest;  // "example.test/app@sha256:..."; the id if it came from no registry
  std::string user;    // the user that its programs run as: a number or a name
  uint64_t bytes = 0;
  bool pulled = false;  // by the call that returned this value
};

struct ExecResult {
  int32_t exit_code = 0;
  bool timed_out = false;  // the command was killed
  std::string output;      // stdout and stderr together, at most exec_output_bytes_max
};
inline constexpr size_t exec_output_bytes_max = 16 << 10;

}  // namespace shoal::runtime
