#pragma once
// The CRI runtime runs containers from images, through containerd. The driver finds sandboxes and
// containers by their labels, so either program can restart at any time. Its files are in
// <pods_dir>/<uid>/cri/. This process must share the mount, network and PID namespaces of
// containerd. See docs/reference/containers.md.

#include <memory>
#include <string>

#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/cri/messages/unused_images.hpp"
#include "node/runtime/driver/driver.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal::runtime {

class ImageSource;

// containerd uses the first file in alphabetical order; see node/operations/doctor/rules/cni.hpp.
inline constexpr const char* cni_config_name = "90-shoal.conflist";

// All paths are absolute.
struct CriOptions {
  BlockingPool* pool = nullptr;  // for files; must outlive the runtime
  std::string socket;
  std::string node;
  std::string pods_dir;
  std::string logs_dir;        // see logs/pod_logs.hpp
  std::string seccomp_dir;     // contains the localhost profiles
  std::string cni_config_dir;  // receives the configuration of the pod network
  std::string addresses_dir;   // CNI records the addresses in use here
  std::string pod_cidr;
  uint32_t pod_mtu = 0;  // 0: the default of the kernel
  Duration pull_timeout = 600s;
  cri::ImagePolicy images;
  std::shared_ptr<ImageSource> image_source = {};  // may be null
  std::string registries_dir = {};                 // receives the settings of registries
  std::string pause_program = {};                  // the content of the sandbox image
  CgroupDriver cgroup_driver = CgroupDriver::cgroupfs;
  // Called after each call of containerd, on the loop. May be null. It only updates thread-safe
  // metrics, and must not use the state of an actor.
  std::function<void(std::string_view method, Duration took, bool ok)> on_call = {};
};

// Succeeds even if containerd is not running; calls then fail with Code::unavailable. Destroying
// the driver cancels the calls in progress. All pods keep running.
Result<std::shared_ptr<Driver>> open_cri_driver(CriOptions options);

}  // namespace shoal::runtime
