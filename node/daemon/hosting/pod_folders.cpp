#include "node/daemon/hosting/pod_folders.hpp"

#include <filesystem>

#include "node/runtime/shim/host/files.hpp"

namespace shoal::daemon {
namespace {

constexpr const char* link_to_kubelet = "/cri/kubelet";
constexpr const char* link_to_data = "/shoal-data";

bool is_same_folder(const std::string& a, const std::string& b) {
  std::error_code missing;
  return std::filesystem::equivalent(a, b, missing);
}

Status link_folder(const std::string& link, const std::string& folder) {
  if (is_same_folder(link, folder)) return {};
  std::error_code error;
  std::filesystem::remove(link, error);
  std::filesystem::create_directory_symlink(std::filesystem::absolute(folder), link, error);
  return error ? Status(Code::internal, "cannot create " + link + ": " + error.message())
               : Status();
}

}  // namespace

std::string pods_folder(const options::Options& options) {
  const bool cri = options.runtime == options::RuntimeChoice::cri;
  return (cri ? options.containers.kubelet_dir : options.data_dir) + "/pods";
}

std::string cri_folder(const options::Options& options) {
  return options.data_dir + "/cri";
}

bool has_sandboxes(const options::Options& options, options::RuntimeChoice runtime) {
  const bool cri = runtime == options::RuntimeChoice::cri;
  const std::string pods = options.data_dir + (cri ? link_to_kubelet : "") + "/pods";
  std::error_code error;
  for (const auto& pod : std::filesystem::directory_iterator(pods, error))
    if (exists(pod.path() / (cri ? "cri" : "shim"), error)) return true;
  return false;
}

Status check_kubelet_folder(const options::Options& options) {
  const std::string& folder = options.containers.kubelet_dir;
  std::error_code error;
  const std::string owner = std::filesystem::read_symlink(folder + link_to_data, error);
  if (!error && !is_same_folder(owner, options.data_dir) &&
      is_same_folder(owner + link_to_kubelet, folder))
    return {Code::invalid, folder + " belongs to the node with the data directory " + owner +
                               ". Give each node of this machine its own --kubelet-dir. If that "
                               "node is gone, delete " +
                               folder + link_to_data};
  const std::string used = options.data_dir + link_to_kubelet;
  if (!is_same_folder(used, folder) && has_sandboxes(options, options::RuntimeChoice::cri))
    return {Code::invalid, "this node still has pods in " +
                               std::filesystem::read_symlink(used, error).string() +
                               ". Remove all its pods before you change --kubelet-dir"};
  if (is_same_folder(folder, options.data_dir))
    return {Code::invalid,
            "--kubelet-dir and --data-dir must be different folders, because drivers and backup "
            "tools mount the former"};
  return {};
}

Status claim_folders(const options::Options& options) {
  if (std::error_code error; options.runtime != options::RuntimeChoice::cri) {
    std::filesystem::remove_all(cri_folder(options), error);
    return {};
  }
  const std::string& folder = options.containers.kubelet_dir;
  for (const std::string& each : {cri_folder(options), folder})
    if (!shim::make_folders(each, 0750))
      return {Code::internal, shim::with_errno("cannot create " + each)};
  SHOAL_TRY(check_kubelet_folder(options));
  SHOAL_TRY(link_folder(options.data_dir + link_to_kubelet, folder));
  return link_folder(folder + link_to_data, options.data_dir);
}

}  // namespace shoal::daemon
