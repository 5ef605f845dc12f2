#include "node/runtime/logs/pod_logs.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "node/base/folder_entries.hpp"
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
  std::error_code no_link;
  for (const auto& link : node::entries_of(links_folder(log_folder)))
    if (fs::read_symlink(link, no_link).string().starts_with(target_prefix)) unlink(link.c_str());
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
  if (!Fd(open(log_file.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0640)))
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

struct OpenLog {
  Fd fd;
  uint64_t begin = 0;  // the offset of its first byte in the log
};

namespace {

constexpr int rotations_met_max = 8;  // number of log rotations to tolerate while reading one chunk

// Reads from a file that contains the log from the offset `begin`.
Result<LogChunk> read_from(int fd, uint64_t begin, uint64_t offset) {
  LogChunk chunk;
  chunk.bytes.resize(log_chunk_bytes_max);
  ssize_t n = pread(fd, chunk.bytes.data(), chunk.bytes.size(), off_t(offset - begin));
  if (n < 0) return Status(Code::internal, shim::with_errno("cannot read a log"));
  chunk.at_end = size_t(n) < chunk.bytes.size();
  chunk.bytes.resize(size_t(n));
  // Returns only complete lines. An incomplete line is returned by a later read.
  chunk.bytes.resize(chunk.bytes.rfind('\n') + 1);
  chunk.next_offset = offset + chunk.bytes.size();
  return chunk;
}

bool is_at(int fd, const std::string& path) {
  struct stat held, named;
  return fstat(fd, &held) == 0 && stat(path.c_str(), &named) == 0 && held.st_ino == named.st_ino;
}

Result<LogChunk> read_newest(std::shared_ptr<const OpenLog> file, uint64_t offset) {
  auto chunk = read_from(file->fd.get(), file->begin, offset);
  if (chunk.ok()) chunk->file = std::move(file);
  return chunk;
}

Result<LogChunk> read_full(const LogFile& file, uint64_t offset) {
  Fd fd(open(file.path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!fd) return Status(Code::unavailable, "the log was rotated; try again");
  auto chunk = read_from(fd.get(), file.begin, offset);
  if (chunk.ok()) chunk->at_end = false;
  return chunk;
}

}  // namespace

// The offset counts through all files of a log. Deleted files are skipped.
Result<LogChunk> read_log_chunk(const std::string& path, uint64_t offset,
                                const std::shared_ptr<const OpenLog>& held) {
  for (int i = 0; i < rotations_met_max; ++i) {
    // The current file is opened before the others are listed. It begins where the last of them
    // ends, unless the log was rotated in between.
    Fd growing(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    auto full = full_log_files(path);
    if (!full.empty()) offset = std::max(offset, full.front().begin);
    for (const auto& file : full)
      if (offset >= file.begin && offset < file.end) return read_full(file, offset);
    uint64_t begin = full.empty() ? 0 : full.back().end;
    if (growing && is_at(growing.get(), path))
      return read_newest(std::make_shared<OpenLog>(OpenLog{std::move(growing), begin}), offset);
  }
  if (!full_log_files(path).empty()) return LogChunk{{}, offset, true};  // it is being rotated
  if (held) return read_newest(held, std::max(offset, held->begin));
  return Status(Code::not_found, "there is no log at " + path);
}

}  // namespace shoal::runtime
