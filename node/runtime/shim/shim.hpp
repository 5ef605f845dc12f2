#pragma once
// The shim of a pod: one thread with one poll loop. It owns the pod's network, cgroups,
// containers, logs and records, and answers requests (schema/messages/shim.capnp) on its socket. It
// works without shoald. After a restart, shoald gets the current state with the request `list`, or
// from the shim's folder if the shim has died, too.

#include <poll.h>

#include <list>
#include <map>
#include <memory>

#include "node/runtime/shim/container.hpp"
#include "node/runtime/shim/exec.hpp"
#include "node/runtime/shim/protocol/protocol.hpp"

namespace shoal::shim {

inline constexpr size_t clients_max = 8;
inline constexpr size_t execs_max = 32;
// A client with more unread data than this is disconnected. It can connect again and ask for the
// state.
inline constexpr size_t client_backlog_bytes_max = 16 << 20;

class Shim {
 public:
  Shim(PodContext pod, Fd listener, Fd signals)
      : pod_(std::move(pod)), listener_(std::move(listener)), signals_(std::move(signals)) {}
  // Runs until the pod is removed. Returns the exit code for the program.
  int run();

 private:
  struct Client {
    Fd fd;
    FrameReader in;
    std::string out;
    uint64_t id = 0;
  };
  struct Waiter {  // a client that will be answered later
    uint64_t client = 0;
    uint32_t id = 0;
  };
  struct ContainerEntry {
    std::unique_ptr<Container> container;
    std::vector<Waiter> waiting;   // answered when the container has started
    std::vector<Waiter> removers;  // answered when it has ended; its records are then deleted
  };
  struct Exec {
    Waiter waiter;
    pid_t init = 0;  // of the container in which the command runs
    ExecRun run;
    runtime::ExecResult result;
  };
  using Key = std::pair<std::string, uint32_t>;

  void poll_once();
  int poll_timeout_ms() const;
  void serve_clients(const std::vector<pollfd>& ready);
  void accept_client();
  bool read_client(Client& client);
  bool flush(Client& client);
  void answer(const Waiter& to, AnswerCode code, std::string message = {}, Content content = {});
  void announce(const Container& container);

  void carry_out(uint64_t client, const std::string& message);
  bool accepts(const Waiter& from, uint32_t version, const Status& checked);
  void on(const Waiter& from, List&);
  void on(const Waiter& from, CreateSandbox& call);
  void on(const Waiter& from, Start& call);
  void on(const Waiter& from, Stop& call);
  void on(const Waiter& from, Remove& call);
  void on(const Waiter& from, Execute& call);
  void on(const Waiter& from, End&);
  runtime::SandboxStatus status() const;
  void write_hosts() const;
  void write_resolver() const;

  void reap();
  int kill_orphans();
  void container_ended(ContainerEntry& entry);
  void check_containers();
  void check_execs();
  void end_pod();

  PodContext pod_;
  Fd listener_, signals_;
  std::list<Client> clients_;
  uint64_t next_client_ = 0;
  std::map<Key, ContainerEntry> containers_;
  std::list<Exec> execs_;
  bool has_sandbox_ = false;
  bool ending_ = false;
  bool terminated_ = false;  // SIGTERM has arrived, and no client has been connected since
  std::vector<Waiter> end_askers_;
  WallTime created_;
};

}  // namespace shoal::shim
