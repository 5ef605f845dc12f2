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

namespace shoal::backup {
namespace {

constexpr int tar_files_changed = 1, tar_failed = 2;  // exit codes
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
  if (used < facts.st_size && lseek(file.get(), 0, SEEK_HOLE) < facts.st_size)
    survey.hole_bytes += facts.st_size - used;
}

// Runs tar while `use` has the other end of its standard output, or of its input if it `extracts`.
Result<ResticRun> run_tar(bool extracts, const std::function<void(int pipe)>& use) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return file_status("cannot run tar");
  Fd ours(ends[extracts ? 1 : 0]), theirs(ends[extracts ? 0 : 1]);
  const Fd errors(memfd_create("errors", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (ftruncate(errors.get(), tar_errors_bytes_max) != 0 ||
      fcntl(errors.get(), F_ADD_SEALS, F_SEAL_GROW) != 0)
    return file_status("cannot run tar");
  node::Spawn spawn{.command = {"setpriv", "--pdeathsig=KILL", "tar", "--file=-", "--numeric-owner",
                                "--xattrs", "--xattrs-include=*", "--warning=none"},
                    .files = {node::null_device, node::null_device, errors.get()}};
  spawn.files[extracts ? STDIN_FILENO : STDOUT_FILENO] = theirs.get();
  auto& words = spawn.command;
  if (extracts)  // it reads the padding too, or restic would die of SIGPIPE
    words.insert(words.end(), {"--extract", "--ignore-zeros", "--directory=target"});
  else  // unchanged files give the same bytes, which restic does not upload again
    words.insert(words.end(), {"--create", "--sparse", "--sort=name", "--format=posix",
                               "--pax-option=delete=atime,delete=ctime", "data"});
  SHOAL_ASSIGN(const pid_t pid, node::spawn_program(spawn));
  theirs.reset();
  use(ours.get());
  ours.reset();
  int status = 0;
  if (waitpid(pid, &status, 0) != pid) return file_status("cannot wait for tar");
  const std::string text = content_of(errors);
  return ResticRun{WIFEXITED(status) ? WEXITSTATUS(status) : tar_failed, "",
                   text.substr(0, text.find('\0'))};
}

}  // namespace

FolderSurvey survey_folder(const std::string& folder) {
  FolderSurvey survey{.fingerprint = 0};
  add_to_survey(survey, folder);
  // A folder that vanishes must not hide the sparse files of the others.
  for (std::vector<std::string> folders{folder}; !folders.empty();) {
    std::error_code error, ignored;
    std::filesystem::directory_iterator at(folders.back(), error), end;
    for (folders.pop_back(); !error && at != end; at.increment(error)) {
      add_to_survey(survey, at->path());
      if (!at->is_symlink(ignored) && at->is_directory(ignored)) folders.push_back(at->path());
    }
    if (error) survey.fingerprint.reset();
  }
  return survey;
}

Result<ResticRun> save_archive(Restic& restic, std::vector<std::string> words) {
  words.insert(words.end(),
               {"--stdin", "--stdin-filename=data.tar", fmt::format("--tag={}", archive_tag)});
  Result<ResticRun> saved = ResticRun();
  const auto save = [&](int pipe) { saved = restic.attempt(words, {.input = pipe}); };
  SHOAL_ASSIGN(const auto tar, run_tar(false, save));
  if (!saved.ok() || tar.exit_code <= tar_files_changed) return saved;
  return ResticRun{tar_failed, saved->output, tar.errors + saved->errors};
}

Status restore_archive(Restic& restic, const std::string& snapshot) {
  Status dumped;
  const auto dump = [&](int pipe) {
    dumped = restic.run({"dump", snapshot, "/data.tar"}, {.output = pipe}).status();
  };
  SHOAL_ASSIGN(const auto tar, run_tar(true, dump));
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

  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return file_status(program);
  CephSnapshot snapshot;
  snapshot.socket_.reset(ends[0]);
  snapshot.folder_ = request.target + "/mount/data";

  // In a session of its own, it survives this job and cleans up.
  const auto pid =
      node::spawn_program({.command = {program, "hold_snapshot", path(order.work).parent_path()},
                           .files = {input.get(), ends[1], node::null_device},
                           .leads = node::Spawn::Leads::session});
  close(ends[1]);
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
