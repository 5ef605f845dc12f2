#include "node/network/child/child.hpp"

#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>

#include "node/guard/memory_folder.hpp"
#include "node/network/child/output.hpp"
#include "node/network/child/processes.hpp"
#include "schema/base/files.hpp"

namespace shoal::network {
namespace {

namespace fs = std::filesystem;

constexpr Duration start_timeout = std::chrono::seconds(30);
// The working directory is beside the private folder, because HAProxy enters it by its full path.
constexpr const char* files_suffix = "-files";
// After this many deaths within the window, the next start waits.
constexpr size_t deaths_max = 5;
constexpr int64_t deaths_window_ms = 10'000;
// A process that drains closes its sockets at once.
constexpr int bind_attempts_max = 50;
constexpr auto bind_gap = std::chrono::milliseconds(20);

int64_t monotonic_ms() {
  return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

// The folder has the record, the pipe and the control sockets. Only the user of shoald can enter
// it.
Result<std::string> make_child_folder(const std::string& data_dir, const std::string& name) {
  std::error_code ignored;
  const fs::path key =
      fs::weakly_canonical(fs::absolute(data_dir, ignored) / ("child-" + name), ignored);
  char path[PATH_MAX];
  if (guard::make_memory_folder(key.c_str(), path, sizeof path)) return std::string(path);
  return Status(Code::unavailable, "the " + name + " process needs a tmpfs at /run or /dev/shm");
}

// An upgrade of a package replaces its libraries, but a running process keeps the old ones.
bool uses_replaced_library(pid_t pid) {
  std::ifstream maps("/proc/" + std::to_string(pid) + "/maps");
  for (std::string line; std::getline(maps, line);)
    if (line.ends_with(" (deleted)") && line.find(".so") != line.npos) return true;
  return false;
}

class SupervisedChild final : public Child {
 public:
  SupervisedChild(ChildSpec spec, std::string folder, ChildAccount account)
      : spec_(std::move(spec)), folder_(std::move(folder)), account_(account) {}

  Status adopt() {
    mkdir(files_.c_str(), 0700);
    // Every user can create names in /dev/shm.
    if (struct stat facts{}; lstat(files_.c_str(), &facts) != 0 || facts.st_uid != geteuid())
      return {Code::forbidden, files_ + " belongs to another user; remove it"};
    if (chown(files_.c_str(), -1, account_.group) != 0 || chmod(files_.c_str(), 0750) != 0)
      return failure_to("create " + files_);
    SHOAL_ASSIGN(output_, ChildOutput::open(spec_, folder_ + "/output"));
    processes_ = read_processes(folder_);
    sockets_.resize(spec_.sockets.size());
    for (auto& each : processes_) {
      last_serial_ = std::max(last_serial_, each.serial);
      output_->watch(each.pidfd);
      if (each.version.empty()) {
        drain(each);  // the previous shoald may have died before it sent the signal
        continue;
      }
      if (uses_replaced_library(each.id.pid)) each.version = "outdated";
      sockets_ = take_sockets(each.pidfd.get(), spec_, has_wanted_sockets_);
      serving_serial_ = each.serial;
      log_info("child_adopted", {{"child", spec_.name}, {"pid", each.id.pid}});
    }
    return {};
  }

  Status write_file(const std::string& name, std::string_view content) override {
    const std::string path = files_ + "/" + name;
    const Status written = replace_file(path, false, [&](int fd) {
      return write_all(fd, content) && fchown(fd, -1, account_.group) == 0 && fchmod(fd, 0640) == 0;
    });
    return written.ok() ? Status() : failure_to("write " + path);
  }

  void remove_files(const std::function<bool(const std::string&)>& is_unwanted) override {
    std::error_code ignored;
    for (const auto& file : fs::directory_iterator(files_, ignored))
      if (is_unwanted(file.path().filename())) fs::remove(file, ignored);
  }

  std::string serving_version() override {
    forget_ended();
    const auto* process = serving();
    return process && has_wanted_sockets_ ? process->version : "";
  }

  std::vector<Status> open_sockets() override {
    std::vector<Status> results;
    for (size_t i = 0; i < sockets_.size(); ++i) results.push_back(keep_open(i));
    return results;
  }

  Status start(const std::vector<std::string>& command, const std::string& version) override {
    forget_ended();
    const Status status = replace(command, version);
    close_unserved_sockets();
    return status;
  }

  Status check(const std::vector<std::string>& command, Duration timeout) override {
    auto process = spawn(command, ++last_serial_);
    unlink(control_path(last_serial_).c_str());
    close_unserved_sockets();
    SHOAL_TRY(process);
    process->release();  // it needs no record, because it ends by itself
    const auto end = process->wait(timeout);
    return end == "exit code 0" ? Status() : failed(*process, command, end);
  }

  Result<std::string> ask(std::string_view request, Duration timeout) const override {
    return ask_at(control_path(serving_serial_), request, timeout);
  }

  void kill() override {
    if (const auto* process = serving()) process->kill();
  }

  uid_t user_id() const override { return account_.user; }

 private:
  std::string control_path(uint64_t serial) const {
    if (!spec_.control_path.empty()) return spec_.control_path;
    return folder_ + "/control-" + std::to_string(serial);
  }

  ChildProcess* serving() {
    const auto found = std::ranges::find(processes_, serving_serial_.load(), &ChildProcess::serial);
    return found == processes_.end() ? nullptr : &*found;
  }

  void drain(ChildProcess& process) {
    process.version.clear();
    if (process.drain_end_ms == 0)
      process.drain_end_ms = monotonic_ms() + spec_.drain_max / std::chrono::milliseconds(1);
    if (process.serial == serving_serial_) serving_serial_ = 0;
    (void)write_processes(folder_, processes_);  // the next write repairs a failure
    process.signal(spec_.drain_signal);
    unlink(control_path(process.serial).c_str());
  }

  void cut_off(const ChildProcess& process, const char* reason) const {
    log_warning("child_killed",
                {{"child", spec_.name}, {"pid", process.id.pid}, {"reason", reason}});
    process.kill();
  }

  void forget_ended() {
    const int64_t now = monotonic_ms();
    std::erase_if(deaths_ms_, [&](int64_t at) { return now - at > deaths_window_ms; });
    std::erase_if(processes_, [&](const ChildProcess& each) {
      const auto end = each.wait({});
      if (!end && (each.drain_end_ms == 0 || now < each.drain_end_ms)) return false;
      if (!end) cut_off(each, "it has drained for too long");
      if (each.drain_end_ms != 0) return true;
      log_warning("child_died", {{"child", spec_.name}, {"pid", each.id.pid}, {"reason", *end}});
      deaths_ms_.push_back(now);
      unlink(control_path(each.serial).c_str());
      return true;
    });
  }

  // Of the processes with the fewest connections, the victim is the newest.
  void limit_draining() {
    if (processes_.size() <= spec_.draining_max + 1) return;
    auto victim = processes_.begin();
    size_t fewest = SIZE_MAX;
    // The last one serves, and the one before it has only just begun to drain.
    for (auto each = victim; each < processes_.end() - 2; ++each) {
      const size_t files = each->open_files();
      if (files > fewest) continue;
      fewest = files;
      victim = each;
    }
    cut_off(*victim, "too many processes drain");
    processes_.erase(victim);
  }

  Status keep_open(size_t index) {
    for (int attempt = 1; !sockets_[index]; ++attempt) {
      auto opened = open_socket(spec_.sockets[index]);
      if (opened.ok()) {
        sockets_[index] = std::move(*opened);
        break;
      }
      // The adopted process may have the same port at another address.
      if (auto* process = serving(); process && !has_wanted_sockets_)
        drain(*process);
      else if (attempt == 1 || attempt == bind_attempts_max)
        return opened.status();
      std::this_thread::sleep_for(bind_gap);
    }
    return {};
  }

  // Clients that are refused can turn to another node.
  void close_unserved_sockets() {
    if (!serving())
      for (auto& each : sockets_) each.reset();
  }

  // Only the process keeps its control socket open, so a request fails when it ends.
  Result<ChildProcess> spawn(const std::vector<std::string>& command, uint64_t serial) {
    if (spec_.needs_all_sockets)
      for (const Status& status : open_sockets()) SHOAL_TRY(status);
    SHOAL_ASSIGN(const Fd control, open_control_socket(control_path(serial)));
    const char* shared = spec_.control_path.c_str();
    if (*shared && (chmod(shared, 0600) != 0 || chown(shared, account_.user, -1) != 0))
      return failure_to("give " + spec_.control_path + " to its user");
    (void)output_->take_recent();
    const Fd pipe = output_->open_pipe();
    std::vector<int> descriptors{pipe.get(), pipe.get(), control.get()};
    for (const auto& each : sockets_)
      if (each) descriptors.push_back(each.get());
    return spawn_child(command, account_, files_, descriptors);
  }

  Status failed(const ChildProcess& process, const std::vector<std::string>& command,
                const std::optional<std::string>& end) {
    if (end)
      return {Code::invalid,
              command[0] + " has ended with " + *end + ": " + output_->take_recent()};
    process.kill();
    return {Code::timeout, command[0] + " was not ready in time"};
  }

  Status replace(const std::vector<std::string>& command, const std::string& version) {
    if (deaths_ms_.size() >= deaths_max)
      return {Code::unavailable, command[0] + " keeps dying; see child_output in the log"};
    const uint64_t serial = ++last_serial_;
    auto spawned = spawn(command, serial);
    Status status = spawned.status();
    if (status.ok()) {
      processes_.emplace_back(std::move(*spawned)).serial = serial;
      status = wait_until_ready(command);
    }
    if (!status.ok()) {
      unlink(control_path(serial).c_str());
      return status;
    }
    auto *previous = serving(), *next = &processes_.back();
    next->version = version;
    serving_serial_ = serial;
    has_wanted_sockets_ = true;
    output_->watch(next->pidfd);
    if (previous)
      drain(*previous);
    else
      log_info("child_started", {{"child", spec_.name}, {"pid", next->id.pid}});
    limit_draining();
    (void)write_processes(folder_, processes_);
    return {};
  }

  // Forgets the newest process unless it becomes ready.
  Status wait_until_ready(const std::vector<std::string>& command) {
    auto& process = processes_.back();
    Status status = write_processes(folder_, processes_);
    if (status.ok()) {
      process.release();
      const auto answer = ask_at(control_path(process.serial), spec_.ready_request, start_timeout);
      if (answer.ok() && !answer->empty()) return {};
      status = failed(process, command, process.wait(std::chrono::seconds(1)));
    }
    process.kill();
    processes_.pop_back();
    return status;
  }

  const ChildSpec spec_;
  const std::string folder_, files_ = folder_ + files_suffix;
  const ChildAccount account_;
  std::unique_ptr<ChildOutput> output_;
  std::vector<Fd> sockets_;              // in the order of the spec
  std::vector<ChildProcess> processes_;  // the oldest first
  std::atomic<uint64_t> serving_serial_ = 0;
  uint64_t last_serial_ = 0;
  bool has_wanted_sockets_ = false;  // of the serving process
  std::vector<int64_t> deaths_ms_;
};

}  // namespace

Result<std::unique_ptr<Child>> Child::open(ChildSpec spec) {
  SHOAL_ASSIGN(auto folder, make_child_folder(spec.data_dir, spec.name));
  SHOAL_ASSIGN(auto account, account_of(spec.user));
  account.manages_network = spec.manages_network;
  auto child = std::make_unique<SupervisedChild>(std::move(spec), std::move(folder), account);
  SHOAL_TRY(child->adopt());
  return std::unique_ptr<Child>(std::move(child));
}

void remove_child(const std::string& data_dir, const std::string& name) {
  const auto folder = make_child_folder(data_dir, name);
  if (!folder.ok()) return;
  for (const auto& process : read_processes(*folder)) process.kill();
  std::error_code ignored;
  fs::remove_all(*folder + files_suffix, ignored);
  fs::remove_all(*folder, ignored);
}

std::string program_version(const std::string& path) {
  struct stat file{};
  if (stat(path.c_str(), &file) != 0) return "missing";
  return std::to_string(file.st_ino) + "-" + std::to_string(file.st_size) + "-" +
         std::to_string(file.st_mtime);
}

}  // namespace shoal::network
