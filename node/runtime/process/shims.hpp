#pragma once
// Shims starts the shims of pods, keeps the connections to them, and cleans up after them. Except
// for folder() and in_folder(), it is used only on its loop. The caller must not let run_sandbox()
// and remove_sandbox() overlap for one pod.

#include <string>

#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/mailbox/serving.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "node/runtime/process/shim_link.hpp"
#include "node/runtime/spec.hpp"
#include "node/runtime/state.hpp"

namespace shoal::runtime {

// The following three functions work on the folder of a shim that no longer runs. They block.
// Records that are damaged or not plausible count as missing.

// Returns false if the sandbox was never created. Containers without an exit record are reported as
// lost, with exit code 137 and the end time `lost_at`. `ready` is false.
bool read_records(const std::string& folder, const Uid& uid, WallTime lost_at,
                  SandboxStatus& status);
bool read_sandbox_spec(const std::string& folder, const Uid& uid, SandboxSpec& spec);
// Removes a folder with its content. Symbolic links are removed, not followed.
void remove_folder(const std::string& path);

class Shims {
 public:
  using Answer = ShimLink::Answer;

  // Finds the shims that an earlier process of this node has started. Blocks.
  Shims(std::shared_ptr<IoLoop> loop, const ProcessOptions& options, ExitQueue& exits);
  Shims(const Shims&) = delete;

  // Replaces the connections, and reports the exits that have happened meanwhile.
  void reconnect();
  void close();  // before the loop stops

  Task<Result<NewSandbox>> run_sandbox(std::shared_ptr<const SandboxSpec> spec);
  Task<Status> remove_sandbox(Uid uid);
  Task<Result<std::string>> start_container(Uid uid, std::shared_ptr<const ContainerSpec> spec);
  // `extra` is added to ProcessOptions::request_timeout.
  Task<Answer> ask(Uid uid, shim::Call call, Duration extra = {});
  Task<Result<std::vector<SandboxStatus>>> list();

  std::string folder(const Uid& uid) const { return options_.pods_dir + "/" + uid + "/shim"; }
  // Runs `work(folder, uid)` in the blocking pool, after earlier work for this pod.
  // Each pod holds at most one thread, and the files are on the node's own disk.
  template <class Work>
  auto in_folder(const Uid& uid, Work work) const {
    return in_pool(loop_, *options_.pool, {"shims", folder(uid)},
                   std::bind_front(std::move(work), folder(uid), uid));
  }

 private:
  struct Pod {
    Pod(const Uid& uid, uint64_t serial) : link(uid), serial(serial) {}
    ShimLink link;
    const uint64_t serial;  // differs from that of an earlier shim of the pod
    Wait wait;
    bool removing = false;
    // The shim is of an older version and cannot start a container of this pod.
    bool outdated = false;
  };

  Pod* find(const Uid& uid);
  bool connect(const Uid& uid);
  void send(const Uid& uid, shim::Call call, Duration extra, ShimLink::Reply reply);
  void await(const Uid& uid, Pod& pod);
  void serve(const Uid& uid, bool ready);
  void link_lost(const Uid& uid, Pod& pod);
  void exited(const Uid& uid, const ContainerStatus& status);

  const std::shared_ptr<IoLoop> loop_;
  const ProcessOptions& options_;
  ExitQueue& exits_;
  std::map<Uid, Pod> pods_;
  uint64_t serials_ = 0, reconnects_ = 0;
  TaskGroup tasks_{loop_};
};

// Returns the content of an answer if it has the expected type.
template <class T>
Result<T> content_of(Shims::Answer answer) {
  if (!answer.ok()) return answer.status();
  if (T* content = std::get_if<T>(&*answer)) return std::move(*content);
  return Status(Code::internal, "the pod's shim answered another request");
}

}  // namespace shoal::runtime
