#pragma once
// Keeps the logs of pods where log collectors expect those of the kubelet:
//
//   /var/log/pods/NAMESPACE_POD_UID/CONTAINER/ATTEMPT.log
//   /var/log/containers/POD_NAMESPACE_CONTAINER-ID.log      a symbolic link to that file
//
// The entry "logs" in the folder of a pod is a symbolic link to the pod's log folder, so the uid is
// enough to find and remove its logs. Blocks on the disk. Thread safe for different pods.

#include <string>

#include "node/runtime/runtime.hpp"
#include "schema/base/status.hpp"

namespace shoal::runtime {

struct LoggingPod {
  std::string namespace_, name, uid;
};

// `logs_dir` is the folder of all pods, such as /var/log/pods. A very long pod name is shortened.
std::string log_folder_of(const std::string& logs_dir, const LoggingPod& pod);
// Creates the log folder, and the link to it in `pod_dir`, which must exist. Can be repeated.
Status create_log_folder(const std::string& log_folder, const std::string& pod_dir);
// Creates the link in the folder "containers" to `log_file`, which lies below `log_folder`.
Status link_container_log(const std::string& log_folder, const LoggingPod& pod,
                          const std::string& container, const std::string& container_id,
                          const std::string& log_file);
// Removes all files of one attempt of a container, and the link to them.
void remove_container_log(const std::string& log_file);
// Removes the logs of all containers, also if "logs" is a plain folder.
void remove_pod_logs(const std::string& pod_dir);

// Reads a container's log across its rotated files (shim/host/log_files.hpp).
// See ReadLogChunk in schema/messages/runtime.capnp. If there is no log at this path, this
// continues to read from `held`, or returns not_found if that is null.
Result<LogChunk> read_log_chunk(const std::string& path, uint64_t offset,
                                const std::shared_ptr<const OpenLog>& held = nullptr);

}  // namespace shoal::runtime
