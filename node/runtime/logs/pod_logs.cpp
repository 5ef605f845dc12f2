#include "node/runtime/logs/pod_logs.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/host/log_files.hpp"
#include "schema/base/result.hpp"

namespace shoal::runtime {
namespace {

namespace fs = std::filesystem;

constexpr size_t file_name_bytes_max = 255;

fs::path links_folder(const fs::path& log_folder) {
  return log_folder.parent_path().parent_path() / "containers";
}

void remove_links(const fs::path& log_folder, const std::string& target_prefix) {
  std::error_code error, no_link;
  for (fs::directory_iterator at(links_folder(log_folder), error), end; !error && at != end;
       at.increment(error))
    if (fs::read_symlink(at->path(), no_link).string().starts_with(target_prefix))
      unlink(at->path().c_str());
}

Status ensure_link(const std::string& link, const std::string& target) {
  if (symlink(target.c_str(), link.c_str()) == 0 || errno == EEXIST) return {};
  return {Code::internal, shim::with_errno("cannot create " + link)};
}

Status ensure_folder(const std::string& path) {
  if (shim::make_folders(path, 0750)) return {};
  return {Code::internal, shim::with_errno("cannot create " + path)};
}

}  // namespace

std::string log_folder_of(const std::string& logs_dir, const LoggingPod& pod) {
  const std::string end = "_" + pod.uid;
  return logs_dir + "/" +
         (pod.namespace_ + "_" + pod.name).substr(0, file_name_bytes_max - end.size()) + end;
}

// The link comes first, so that no folder exists that remove_pod_logs() cannot find.
Status create_log_folder(const std::string& log_folder, const std::string& pod_dir) {
  SHOAL_TRY(ensure_link(pod_dir + "/logs", log_folder));
  return ensure_folder(log_folder);
}

Status link_container_log(const std::string& log_folder, const LoggingPod& pod,
                          const std::string& container, const std::string& container_id,
                          const std::string& log_file) {
  const std::string folder = links_folder(log_folder), end = ".log";
  const std::string name = pod.name + "_" + pod.namespace_ + "_" + container + "-" + container_id;
  SHOAL_TRY(ensure_folder(folder));
  // Collectors check a new link only once, and ignore it for good if its file is missing.
  if (!shim::Fd(open(log_file.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0640)))
    return {Code::internal, shim::with_errno("cannot create " + log_file)};
  return ensure_link(folder + "/" + name.substr(0, file_name_bytes_max - end.size()) + end,
                     log_file);
}

void remove_container_log(const std::string& log_file) {
  if (log_file.empty()) return;
  remove_links(fs::path(log_file).parent_path().parent_path(), log_file);
  for (const LogFile& file : full_log_files(log_file)) unlink(file.path.c_str());
  unlink(log_file.c_str());
}

// Log collectors may write to the folder of all logs, so no link in it is followed.
void remove_pod_logs(const std::string& pod_dir) {
  std::error_code error;
  const fs::path own = pod_dir + "/logs", folder = fs::read_symlink(own, error);
  const std::string uid = fs::path(pod_dir).filename();
  if (!error && folder.string().ends_with("_" + uid)) {
    remove_links(folder, folder.string() + "/");
    fs::remove_all(folder, error);
  }
  fs::remove_all(own, error);
}

}  // namespace shoal::runtime
