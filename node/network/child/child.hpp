#pragma once
// Child runs a network server for this node, such as HAProxy or the name server.
// The program has no privileges, and keeps serving while shoald restarts or is upgraded: the next
// Child with the same name adopts its processes and its sockets.
//
// A Sync (node/base/sync/sync.hpp) owns the Child, so its actor supervises the program. In each
// run:
//
//   SHOAL_TRY(child->write_file("zone", zone));
//   if (child->serving_version() != version) SHOAL_TRY(child->start({"/usr/bin/x", "zone"},
//   version));
//
// The program gets:
// - its own user, no capabilities, no way to gain any, and none of shoald's environment, except
//   for the mark of a local node and the options of sanitizers;
// - a working directory on a tmpfs with the files of write_file(). It can only read them;
// - as descriptors 1 and 2, a pipe of 1 MiB that never blocks and never raises SIGPIPE;
// - as descriptor 3, a listening Unix stream socket for ask();
// - as descriptors 4 and up, the sockets of ChildSpec, which do not block. It must keep them at
//   these numbers, and must not call shutdown() on them, because its successor shares them.
//
// All functions block. One thread at a time may use a Child, except for ask().

#include <signal.h>
#include <sys/socket.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/network/rules/addresses.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::network {

inline constexpr int child_control_fd = 3, child_first_socket_fd = 4;

struct ChildSocket {
  Address address;
  int type = SOCK_STREAM;  // or SOCK_DGRAM
  bool ipv6 = false;       // it listens at all IPv6 addresses, and address.ip is 0
  bool operator==(const ChildSocket&) const = default;
};

// The package creates these users. On a machine without them, the number is the user and the group.
// If shoald does not run as root, the program runs as the same user as shoald.
struct ChildUser {
  const char* name = "";
  uid_t fallback_id = 0;
};
inline constexpr ChildUser ingress_user{"shoal-ingress", 65'480}, dns_user{"shoal-dns", 65'453},
    tunnel_user{"shoal-tunnel", 65'420};

struct ChildSpec {
  std::string name;      // "ingress", "dns" or "tunnel"
  std::string data_dir;  // of the node; tells the nodes of one machine apart
  ChildUser user;
  bool manages_network = false;  // it gets the capability CAP_NET_ADMIN
  // If set, descriptor 3 listens at this path and belongs to the user. Only one process can have
  // it, so kill() the serving one before start().
  std::string control_path = {};
  std::vector<ChildSocket> sockets;
  // If false, call open_sockets() before each start(). The process gets only the open sockets, with
  // consecutive descriptors.
  bool needs_all_sockets = true;
  // A new process is ready when it has given any answer to this request; see ask().
  std::string ready_request;
  // Tells a process that was replaced to finish its requests and exit. It is killed after
  // `drain_max`.
  int drain_signal = SIGTERM;
  Duration drain_max = std::chrono::seconds(10);
  // If more processes drain, the one with the fewest connections is killed.
  size_t draining_max = 32;
  // The functions below are called on a thread of the Child. `on_exit` should wake the Sync.
  std::function<void()> on_exit;
  // Gets the complete lines that have arrived in the last 20 ms, and removes those that it has
  // handled. The others are logged as child_output, at most 20 each second. May be null.
  std::function<void(std::vector<std::string_view>& lines)> on_output;
};

class Child {
 public:
  // Adopts the processes that an earlier Child has left. Starts none.
  static Result<std::unique_ptr<Child>> open(ChildSpec spec);
  virtual ~Child() = default;  // leaves the processes running

  // Replaces a file of the working directory atomically. `name` has no slash.
  virtual Status write_file(const std::string& name, std::string_view content) = 0;
  virtual void remove_files(const std::function<bool(const std::string& name)>& is_unwanted) = 0;

  // Returns the version that was passed to start(). It is empty if no process serves, or if the
  // process has other sockets than the spec. Also kills processes that have drained for too long.
  // An adopted process whose libraries have been replaced has the version "outdated".
  virtual std::string serving_version() = 0;
  // Opens the sockets that are not open yet. Returns the state of each socket of the spec.
  virtual std::vector<Status> open_sockets() = 0;
  // Starts a process, waits up to 30 s until it is ready, and then drains the previous one. After
  // an error, the previous one keeps serving. The code is `invalid` if the program has exited, and
  // the message then has its last output. Fails with `unavailable` if a port is taken, or if
  // processes keep dying soon after their start. `command[0]` is a path; `version` is one word.
  virtual Status start(const std::vector<std::string>& command, const std::string& version) = 0;
  // Runs a command like start(), and waits for exit code 0.
  virtual Status check(const std::vector<std::string>& command, Duration timeout) = 0;

  // Connects to descriptor 3 of the serving process, sends the request, shuts down the sending
  // side, and returns all that the process writes until it closes the connection (at most 16 MiB).
  // Do not trust the answer. Thread safe.
  virtual Result<std::string> ask(std::string_view request, Duration timeout) const = 0;
  // Kills the serving process, for example because it no longer answers.
  virtual void kill() = 0;
  virtual uid_t user_id() const = 0;
};

// Kills all processes of this child and removes its files. A node that no longer has the child
// calls this when it starts. Does nothing if there are none.
void remove_child(const std::string& data_dir, const std::string& name);

// Returns a text that changes when the file of a program is replaced. Make it a part of the
// version, so that an upgrade replaces the process.
std::string program_version(const std::string& path);

}  // namespace shoal::network
