#pragma once
// The values that a container runtime reports besides the state of pods, and the checks of specs.
// mailbox/runtime_ref.hpp describes the interface of runtimes. Pure.

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "node/runtime/spec.hpp"
#include "node/runtime/state.hpp"
#include "schema/base/result.hpp"
#include "schema/base/status.hpp"

namespace shoal::runtime {

struct OpenLog;  // logs/pod_logs.cpp

struct LogChunk {
  std::string bytes;                         // whole lines in CRI log format (log_format.hpp)
  uint64_t next_offset = 0;                  // pass this to continue reading
  bool at_end = false;                       // there was no more data when the file was read
  std::shared_ptr<const OpenLog> file = {};  // stays readable after the log has been deleted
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

// The optional features that a runtime reports, for the status of the Node.
struct Features {
  struct Configuration {
    std::string name;  // of the handler; empty: the default one
    bool recursive_read_only = false, user_namespaces = false;
  };
  std::vector<Configuration> handlers;  // sorted by name
  bool strict_groups = false;
};

// The features that this runtime supports on this machine.
struct Capabilities {
  std::string name;  // "process", "simulated", "containerd"
  std::string version;
  bool pod_network = false;  // pods have their own network namespaces and addresses
  // Containers run from images. Such a runtime also assigns pod addresses, forwards host ports,
  // and supports PrepareStream and ResizeContainer.
  bool images = false;
  std::string problem = {};  // why the runtime cannot run pods at present; empty if it can
  std::optional<Features> features = {};  // nothing: not known yet
};

// Whether this text is safe to use in the file name of a pod or container.
bool is_file_name(const std::string& name);

// Every driver validates specs with these functions first. Code::invalid names the invalid field.
// Pure.
Status check_sandbox(const SandboxSpec& spec);
Status check_container(const ContainerSpec& spec);

using Protections = std::set<Protection>;

// Compares what a pod requires with what a runtime offers. Runtimes ignore the fields that they do
// not know, so a pod would otherwise run with less protection than its author and admission
// assume.
// Code::invalid names the first field that cannot be applied. `runtime` is its name in the message.
Status check_requirements(const std::vector<Requirement>& requirements, const Protections& offered,
                          const std::string& runtime);

// Like check_sandbox and check_container, for the process runtime. It does not isolate pods, so
// these also refuse every spec that asks for such a protection.
Status check_process_sandbox(const SandboxSpec& spec);
Status check_process_container(const ContainerSpec& spec);

}  // namespace shoal::runtime
