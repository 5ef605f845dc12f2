// Surveys a folder, runs tar, and holds a snapshot of Ceph.

#include "node/operations/backup/restic/folder_tools.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <filesystem>

#include "node/base/spawn/spawn.hpp"
#include "node/operations/backup/volume_rules/snapshots.hpp"
#include "node/replicated/messages/steps.hpp"
#include "schema/base/files.hpp"
#include "schema/base/socket_pair.hpp"

namespace shoal::backup {
namespace {

constexpr int tar_exit_files_changed = 1;
constexpr int tar_exit_failed = 2;
constexpr off_t tar_errors_bytes_max = 1 << 20;

void add_to_survey(FolderSurvey& survey, const std::filesystem::path& path) {
  struct stat facts{};
  if (lstat(path.c_str(), &facts) != 0) return survey.fingerprint.reset();

  if (survey.fingerprint)
    *survey.fingerprint += std::hash<std::string>()(fmt::format(
        "{} {} {} {}", facts.st_ino, facts.st_size, facts.st_ctim.tv_sec, facts.st_ctim.tv_nsec));
  if (!S_ISREG(facts.st_mode)) return;

  const Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  // A write through mmap() changes the time of the file only if the page was clean.
  sync_file_range(file.get(), 0, 0, SYNC_FILE_RANGE_WRITE);

  const int64_t used = facts.st_blocks * S_BLKSIZE;
  survey.used_bytes += used;
  // A file system that compresses also has files with fewer blocks than bytes.
  const bool has_holes = used < facts.st_size && lseek(file.get(), 0, SEEK_HOLE) < facts.st_size;
  if (has_holes) survey.hole_bytes += facts.st_size - used;
}

// Runs tar with a pipe as its `stream`, which is the standard input or output. Meanwhile, `use` has
// the other end of the pipe.
Result<ProgramRun> run_tar(const std::vector<std::string>& words, int stream,
                           const std::function<void(int pipe)>& use) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return file_status("cannot run tar");
  Fd end_of_tar(ends[0]);
  Fd own_end(ends[1]);
  if (stream == STDOUT_FILENO) std::swap(end_of_tar, own_end);

  // The file cannot grow, so the errors about the files of a pod cannot fill the memory.
  const Fd errors(memfd_create("errors", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (ftruncate(errors.get(), tar_errors_bytes_max) != 0) return file_status("cannot run tar");
  if (fcntl(errors.get(), F_ADD_SEALS, F_SEAL_GROW) != 0) return file_status("cannot run tar");

  node::Spawn spawn{.command = {"setpriv", "--pdeathsig=KILL", "tar", "--file=-", "--numeric-owner",
                                "--xattrs", "--xattrs-include=*", "--warning=none"},
                    .files = {node::null_device, node::null_device, errors.get()}};
  spawn.command.insert(spawn.command.end(), words.begin(), words.end());
  spawn.files[stream] = end_of_tar.get();
  SHOAL_ASSIGN(const pid_t pid, node::spawn_program(spawn));

  end_of_tar.reset();
  use(own_end.get());
  own_end.reset();

  int status = 0;
  if (waitpid(pid, &status, 0) != pid) return file_status("cannot wait for tar");
  const std::string padded_errors = content_of(errors);
  return ProgramRun{.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : tar_exit_failed,
                    .errors = padded_errors.substr(0, padded_errors.find('\0'))};
}

}  // namespace

FolderSurvey survey_folder(const std::string& folder) {
  FolderSurvey survey{.fingerprint = 0};
  add_to_survey(survey, folder);

  // A folder that vanishes must not hide the sparse files of the others.
  std::vector<std::string> unvisited{folder};
  while (!unvisited.empty()) {
    std::error_code error;
    std::filesystem::directory_iterator at(unvisited.back(), error);
    unvisited.pop_back();

    for (; !error && at != std::filesystem::directory_iterator(); at.increment(error)) {
      add_to_survey(survey, at->path());
      std::error_code ignored;
      if (!at->is_symlink(ignored) && at->is_directory(ignored)) unvisited.push_back(at->path());
    }
    if (error) survey.fingerprint.reset();
  }
  return survey;
}

Result<ProgramRun> save_archive(Restic& restic, std::vector<std::string> words) {
  words.insert(words.end(),
               {"--stdin", "--stdin-filename=data.tar", fmt::format("--tag={}", archive_tag)});
  // Unchanged files give the same bytes, which restic does not upload again.
  const std::vector<std::string> create{"--create",
                                        "--sparse",
                                        "--sort=name",
                                        "--format=posix",
                                        "--pax-option=delete=atime,delete=ctime",
                                        "data"};

  Result<ProgramRun> saved = ProgramRun();
  const auto save = [&](int pipe) { saved = restic.attempt(words, {.input = pipe}); };
  SHOAL_ASSIGN(const auto tar, run_tar(create, STDOUT_FILENO, save));
  if (!saved.ok() || tar.exit_code <= tar_exit_files_changed) return saved;
  return ProgramRun{
      .exit_code = tar_exit_failed, .output = saved->output, .errors = tar.errors + saved->errors};
}

Status restore_archive(Restic& restic, const std::string& snapshot) {
  // tar reads the padding too, or restic would die of SIGPIPE.
  const std::vector<std::string> extract{"--extract", "--ignore-zeros", "--directory=target"};

  Status dumped;
  const auto dump = [&](int pipe) {
    dumped = restic.run({"dump", snapshot, "/data.tar"}, {.output = pipe}).status();
  };
  SHOAL_ASSIGN(const auto tar, run_tar(extract, STDIN_FILENO, dump));
  SHOAL_TRY(dumped);
  return tar.exit_code == 0 ? Status() : failure_of("tar", tar);
}

Result<CephSnapshot> CephSnapshot::take(const Order& order) {
  using std::filesystem::path;
  replicated::HoldSnapshot request{
      .volume = path(order.folder).parent_path().parent_path().filename(),
      .target = order.work + "/snapshot"};
  for (const std::string& address : order.monitors) request.monitors.push_back({address});

  std::error_code ignored;
  const std::string program =
      std::filesystem::read_symlink("/proc/self/exe", ignored).replace_filename("shoal-ceph");
  const Fd input(memfd_create("request", MFD_CLOEXEC));
  const std::string text = replicated::step_input(request, /*access=*/std::nullopt);
  if (!write_all(input.get(), text)) return file_status(program);
  if (lseek(input.get(), 0, SEEK_SET) != 0) return file_status(program);

  auto [ours, theirs] = socket_pair();
  if (!ours) return file_status(program);
  CephSnapshot snapshot;
  snapshot.socket_ = std::move(ours);
  snapshot.folder_ = request.target + "/mount/data";

  // In a session of its own, it survives this job and cleans up.
  const auto pid =
      node::spawn_program({.command = {program, "hold_snapshot", path(order.work).parent_path()},
                           .files = {input.get(), theirs.get(), node::null_device},
                           .leads = node::Spawn::Leads::session});
  theirs.reset();
  if (!pid.ok())
    return Status(Code::internal, "cannot run " + program + ": " + pid.status().message());
  SHOAL_TRY(snapshot.read_answer());
  return snapshot;
}

Status CephSnapshot::release() {
  shutdown(socket_.get(), SHUT_WR);
  return read_answer();
}

Status CephSnapshot::read_answer() {
  std::string line;
  for (char next = 0; read(socket_.get(), &next, 1) == 1 && next != '\n';) line += next;
  if (line.empty()) return {Code::internal, "shoal-ceph was killed while it held the snapshot"};

  // The codes of step_result() are meant for the Syncs.
  const auto answer = replicated::step_result(replicated::HoldSnapshot(), line);
  return answer.ok() ? Status() : Status(Code::internal, answer.status().message());
}

}  // namespace shoal::backup
