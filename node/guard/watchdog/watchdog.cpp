#include "node/guard/watchdog/watchdog.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "actors/runtime/services/service.hpp"
#include "actors/runtime/tasks/waits.hpp"
#include "node/guard/crash_record.hpp"
#include "node/guard/page.hpp"
#include "node/guard/process_id.hpp"
#include "node/guard/watchdog/work_recorder.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"

namespace shoal::guard {
namespace {

constexpr Duration beat_every = std::chrono::milliseconds(200);

guard::Page* page() {
  const char* file = getenv(page_variable);
  static guard::Page* const mapped = file ? map_page(file, false) : nullptr;
  return mapped;
}

// A thread returns its slot when it ends, because the threads of the disk can be replaced. If all
// slots are taken, the further threads share the last one.
struct SlotLease {
  SlotLease() {
    while (index < slots_max - 1 && taken[index].exchange(true)) ++index;
  }
  ~SlotLease() { taken[index] = false; }

  static inline std::atomic<bool> taken[slots_max];
  uint32_t index = 0;
};

class GuardedPage final : public RunningPage {
 public:
  explicit GuardedPage(guard::Page* page) : page_(page) {}
  void begin(std::string_view actor_path, uint64_t message_id) override {
    slot().begin(actor_path, message_id, boot_now_ns());
  }
  void end() override { slot().end(); }

 private:
  Slot& slot() {
    thread_local const SlotLease lease;
    return page_->slots[lease.index];
  }
  guard::Page* page_;
};

// Calls `replace` when the guard's end of the pipe is closed.
struct GuardWatch {
  void watch() {
    pollfd state{alive, POLLIN, 0};
    if (poll(&state, 1, 0) > 0) replace();
    wait = Wait(*loop, alive, Readiness::readable, MonoTime::max(), [this](bool) { watch(); });
  }

  const int alive;
  const std::function<void()> replace;
  const std::shared_ptr<IoLoop> loop = std::make_shared<IoLoop>();
  Wait wait = {};
};

GuardWatch* running_watch = nullptr;  // a process has one guard, and watches it until its end

// Serializes the two actions, and guards no data. exec() deletes the timers of a process but keeps
// a pending stop, which would then never end.
Mutex exec_or_stop;

void log_restart(const Death& death) {
  std::string actors;
  for (const auto& message : death.active_messages)
    actors += (actors.empty() ? "" : ",") + message.actor;
  const char* name = death.kind == "signal" ? sigabbrev_np(death.value) : nullptr;
  log_warning("process_restarted",
              {{"reason", death.kind},
               {"signal", name ? std::string("SIG") + name : ""},
               {"exit_code", death.kind == "exit" ? std::to_string(death.value) : ""},
               {"lived_ms", death.lived_ms},
               {"busy_actors", actors}});
}

void record_lost_guard(const std::string& data_dir) {
  const std::string path = data_dir + "/guard/" + crashes_file;
  const Fd file(open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (file) write_all(file.get(), "death kind=guard\n");
}

}  // namespace

Status make_private_directory(const std::string& path) {
  for (size_t at = 0; at != std::string::npos;) {
    at = path.find('/', at + 1);
    if (mkdir(path.substr(0, at).c_str(), 0700) != 0 && errno != EEXIST)
      return {Code::internal, "cannot make " + path.substr(0, at) + ": " + std::strerror(errno)};
  }
  return {};
}

bool under_guard() {
  return getenv(page_variable) != nullptr;
}

Status exec_under_guard(const std::string& data_dir, int argc, char** argv) {
  SHOAL_TRY(make_private_directory(data_dir + "/guard"));
  std::string program = runtime::beside_own_executable("shoal-guard");
  std::string own = runtime::beside_own_executable("shoald");
  std::string folder = data_dir + "/guard";
  std::vector<char*> arguments;
  std::string dir_flag = "--dir", end_flag = "--";
  for (auto* text : {&program, &dir_flag, &folder, &end_flag, &own})
    arguments.push_back(text->data());
  for (int i = 1; i < argc; ++i) arguments.push_back(argv[i]);
  arguments.push_back(nullptr);
  execv(program.c_str(), arguments.data());
  return {Code::internal, "cannot run " + program + ": " + std::strerror(errno)};
}

void log_restarts(const std::string& data_dir) {
  const std::string path = data_dir + "/guard/" + crashes_file;
  for (const auto& death : parse_crashes(read_file(path))) log_restart(death);
  // After a power cut, the same crashes must not be reported again.
  if (unlink(path.c_str()) == 0) (void)sync_directory(data_dir + "/guard");
}

void announce_shutdown_time(Duration time) {
  const int64_t seconds = std::chrono::ceil<std::chrono::seconds>(time).count();
  if (page()) page()->shutdown_s = uint32_t(std::clamp<int64_t>(seconds, 1, UINT32_MAX));
}

void record_work_for_guard(const std::string& fault_file) {
  record_work(page() ? page()->work : *new WorkTable(), fault_file);
}

std::unique_ptr<RunningPage> open_running_page() {
  if (!page()) return nullptr;
  return std::make_unique<GuardedPage>(page());
}

void replace_lost_guard(const std::string& data_dir, int argc, char** argv) {
  const char* number = getenv(alive_variable);
  if (!number) return;
  int alive = std::atoi(number);
  // Neither the shims nor the next guard may inherit this descriptor.
  fcntl(alive, F_SETFD, FD_CLOEXEC);
  // systemd replaces its main process itself, and could not stop a guard that it has not started.
  const char* main_process = getenv("SYSTEMD_EXEC_PID");
  const bool supervised = main_process && std::atoi(main_process) == getppid();
  const auto replace = [supervised, data_dir, argc, argv]() EXCLUDES(exec_or_stop) {
    Lock lock(exec_or_stop);
    record_lost_guard(data_dir);
    unsetenv(page_variable);
    unsetenv(alive_variable);
    if (!supervised) (void)exec_under_guard(data_dir, argc, argv);
    _exit(1);
  };
  running_watch = new GuardWatch{alive, replace};
  running_watch->loop->run_in_thread("guard-watch");
  running_watch->loop->post([] { running_watch->watch(); });
}

std::optional<ActorSpec> guard_watch(std::string id) {
  if (!running_watch) return std::nullopt;
  return loop_service(std::move(id), "GuardWatch", running_watch->loop,
                      [] { running_watch->watch(); });
}

Status stop_process_until(MonoTime deadline) EXCLUDES(exec_or_stop) {
  Lock lock(exec_or_stop);
  SignalTimer timer;
  if (!timer.set(SIGCONT, deadline.time_since_epoch().count()))
    return {Code::internal, std::string("cannot set a timer: ") + std::strerror(errno)};
  if (system_clock().mono() >= deadline)
    return {Code::timeout, "the duration has passed before shoald could stop; choose a longer one"};
  raise(SIGSTOP);
  return {};
}

Status GuardActor::start() {
  page_ = page();
  if (page_) on(Beat{});
  return {};
}

void GuardActor::on(const Beat&) {
  page_->beat();
  send_later(poll_delay(context().now(), beat_every), Beat{});
}

}  // namespace shoal::guard
