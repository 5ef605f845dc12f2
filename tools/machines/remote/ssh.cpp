#include "tools/machines/remote/ssh.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <sstream>

#include "schema/base/escaping.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/base/text.hpp"

namespace shoal::remote {
namespace {

constexpr int ssh_failed = 255;                              // its exit code
constexpr Duration login_timeout = std::chrono::minutes(5);  // a person may have to type
constexpr Duration connection_life_max = std::chrono::hours(24);
// The startup files of a login shell may print something before it.
constexpr std::string_view marker = "shoal-output:";
constexpr std::string_view preamble =
    "export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C\n"
    "unset KUBECONFIG; umask 022; cd /\n";
// Prints the address of the host $0 if it is this machine. Debian gives its own name 127.0.1.1.
// Without systemd, this is a container that only shares the network of that host.
constexpr std::string_view own_address_script = R"sh(
[ -d /run/systemd/system ]
address=$(timeout 15 getent ahostsv4 "$0" | sed 's/ .*//; q')
[ -n "$address" ] || { [ "$0" = "$(uname -n)" ]; exit; }
case " 127.0.1.1 $(hostname -I) " in *" $address "*) printf %s "$address" ;; *) exit 1 ;; esac
)sh";
// Runs the program $0 with its socket in a new folder, and prints the folder's name first. The trap
// exists for longer than the folder, so Ctrl-C cannot leave it behind. A socket needs a short path.
constexpr std::string_view with_socket_folder_script = R"sh(
finish() { code=$?; trap '' HUP INT PIPE TERM; rm -rf "$folder"; exit $code; }
folder=
trap finish HUP INT PIPE TERM
folder=$(trap '' HUP INT TERM; mktemp -d /tmp/shoal-ssh-XXXXXX) && echo "$folder" &&
  "$0" -oControlPath="$folder/socket" "$@"
finish
)sh";

// Returns no descriptor if the folder is missing, or belongs to another user.
Fd open_own_folder(const std::string& path) {
  Fd folder(open(path.c_str(), O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat status{};
  if (fstat(folder.get(), &status) != 0 || status.st_uid != geteuid()) return {};
  return folder;
}

Status check_destination(const std::string& destination) {
  const auto is_allowed = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) ||
           std::string_view("@%_-+=:,./[]").find(c) != std::string_view::npos;
  };
  if (!destination.empty() && !destination.starts_with('-') && !destination.ends_with('@') &&
      !destination.starts_with('@') && std::ranges::all_of(destination, is_allowed))
    return {};
  return {Code::bad_request,
          fmt::format("'{}' is not [USER@]HOST or ssh://[USER@]HOST[:PORT]", destination)};
}

// ssh itself understands a port only in a URL.
std::string for_ssh(const std::string& destination) {
  const bool has_port = std::ranges::count(destination, ':') == 1;
  return has_port && !destination.starts_with("ssh://") ? "ssh://" + destination : destination;
}

}  // namespace

bool is_localhost(std::string_view destination) {
  return destination == "localhost" || destination.ends_with("@localhost");
}

Status login_error(const std::string& destination, const std::string& complaint) {
  const auto says = [&](std::string_view text) { return complaint.find(text) != complaint.npos; };
  const std::string last(trim(split_at(complaint, '\n').back()));
  const std::string by_hand = "`ssh " + for_ssh(destination) + "`";
  if (says("Host key verification failed"))
    return {Code::unauthorized,
            fmt::format("its host key {}; run {} to check it",
                        says("HAS CHANGED") ? "has changed" : "is not known", by_hand)};
  if (says("Permission denied") || says("Too many authentication failures"))
    return {Code::unauthorized,
            fmt::format("the login was refused ({}); check the user and the password or key, until "
                        "{} works",
                        last, by_hand)};
  return {Code::unavailable,
          fmt::format("cannot connect ({}); check the name, and that {} works", last, by_hand)};
}

// The first value of an option counts, so the user's options come before the defaults.
std::vector<std::string> Machine::ssh_command(std::vector<std::string> flags) const {
  // The folder is removed when the connection ends, and any user can then take its name.
  const std::string socket =
      folder_ ? fmt::format("/proc/{}/fd/{}/socket", getpid(), folder_.get()) : "none";
  std::vector<std::string> command = {"ssh",
                                      "-T",
                                      "-oControlPath=" + socket,
                                      "-oControlPersist=no",
                                      "-oRemoteCommand=none",
                                      "-oClearAllForwardings=yes"};
  command.insert(command.end(), flags.begin(), flags.end());
  if (!options_.identity_file.empty()) command.push_back("-i" + options_.identity_file);
  for (const auto& option : options_.options) command.push_back("-o" + option);
  command.insert(command.end(), {"-oConnectTimeout=15", "-oServerAliveInterval=5",
                                 "-oServerAliveCountMax=6", for_ssh(destination_)});
  return command;
}

// The shared connection runs `cat`, which reads the lifeline.
Status Machine::open_connection() {
  greeting_.reset(memfd_create("greeting", MFD_CLOEXEC));
  int ends[2];
  if (!greeting_ || pipe2(ends, O_CLOEXEC) != 0)
    return {Code::internal, fmt::format("cannot start ssh: {}", std::strerror(errno))};
  lifeline_.reset(ends[1]);
  auto command = ssh_command({"-oControlMaster=yes"});
  command.insert(command.begin(), {"sh", "-c", std::string(with_socket_folder_script)});
  command.push_back(
      fmt::format("sh -c 'echo {} $(id -u) $SSH_CONNECTION; exec cat >/dev/null'", marker));
  const RunOptions options{.timeout = connection_life_max,
                           .input_file = descriptor_path(ends[0]),
                           .output_file = descriptor_path(greeting_.get())};
  connection_ = std::async(std::launch::async, [command, options, read_end = ends[0]] {
    auto finished = run_program(command, options);
    close(read_end);
    return finished;
  });
  return {};
}

Result<std::string> Machine::wait_for_greeting() {
  const MonoTime deadline = system_clock().mono() + login_timeout;
  while (connection_.wait_for(std::chrono::milliseconds(10)) != std::future_status::ready) {
    const std::string text = read_file(descriptor_path(greeting_.get()), 1 << 20);
    if (const size_t end = text.find('\n'); end != text.npos && !folder_)
      folder_ = open_own_folder(text.substr(0, end));
    if (const size_t at = text.find(marker); at != text.npos && text.ends_with('\n'))
      return text.substr(at + marker.size());
    if (system_clock().mono() > deadline)
      return Status(Code::unavailable, "the login has not ended within 5 minutes");
  }
  SHOAL_ASSIGN(const auto finished, connection_.get());
  if (finished.exit_code != ssh_failed)
    return Status(Code::unavailable, "cannot run a command with ssh: " + finished.complaint());
  const Status error = login_error(destination_, finished.complaint());
  if (error.code() != Code::unauthorized || getenv("SSH_AUTH_SOCK") ||
      (!getenv("SSH_CONNECTION") && !getenv("SUDO_USER")))
    return error;
  return Status(
      error.code(),
      error.message() +
          ". To use the keys of your workstation, log in here with `ssh -A`, and omit sudo. "
          "Never do that on a worker or a witness");
}

Result<std::unique_ptr<Machine>> Machine::connect(const std::string& destination,
                                                  const SshOptions& options) {
  SHOAL_TRY(check_destination(destination));
  std::unique_ptr<Machine> machine(new Machine);
  machine->destination_ = destination;
  machine->options_ = options;
  if (machine->leads_here()) {
    machine->is_local_ = true;
    machine->needs_sudo_ = geteuid() != 0;
    const Status root = machine->check_root();
    if (root.ok()) return machine;
    if (!destination.starts_with("root@")) return root;
    machine->is_local_ = false;  // the user's key may admit it as root
  }
  if (const auto version = run_program({"ssh", "-V"}); !version.ok())
    return Status(Code::unavailable, version.status().message() + "; install openssh-client");
  SHOAL_TRY(machine->open_connection());
  SHOAL_ASSIGN(const auto greeting, machine->wait_for_greeting());
  std::string user, client, client_port;
  std::istringstream(greeting) >> user >> client >> client_port >> machine->address_;
  machine->needs_sudo_ = user != "0";
  SHOAL_TRY(machine->check_root());
  return machine;
}

bool Machine::is_direct() const {
  const auto port = ssh_setting("port");
  return port.ok() && *port == "22" && !ssh_setting("proxyjump").ok() &&
         !ssh_setting("proxycommand").ok();
}

std::optional<uint32_t> Machine::dialed_address() const {
  const auto name = host();
  const addrinfo hints{.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (!name.ok() || getaddrinfo(name->c_str(), nullptr, &hints, &found) != 0) return std::nullopt;
  const uint32_t ip = ntohl(reinterpret_cast<const sockaddr_in*>(found->ai_addr)->sin_addr.s_addr);
  const bool is_only = !found->ai_next;
  freeaddrinfo(found);
  return is_only ? std::optional(ip) : std::nullopt;
}

// Behind a proxy or another port, an address of this machine can belong to another one.
bool Machine::leads_here() {
  const auto port = ssh_setting("port"), name = host();
  if (!port.ok() || !name.ok()) return is_localhost(destination_);  // ssh may be missing
  if (!is_direct()) return false;
  const auto own = output_of({"sh", "-ec", std::string(own_address_script), *name});
  if (own.ok()) address_ = *own;
  return own.ok() || is_localhost(*name);
}

Status Machine::check_root() {
  if (!needs_sudo_) return {};
  SHOAL_ASSIGN(const auto tried, attempt("true"));
  if (tried.exit_code == 0) return {};
  return Status(Code::forbidden,
                fmt::format("the user cannot become root ({}); log in as root, or allow sudo "
                            "without a password",
                            tried.complaint()));
}

Machine::~Machine() {
  lifeline_.reset();
  if (connection_.valid()) {
    (void)run_program(ssh_command({"-Oexit"}));  // does not wait for a machine that is gone
    connection_.wait();
  }
}

Result<std::string> Machine::host() const {
  return ssh_setting("hostname");
}

Result<std::string> Machine::ssh_setting(const std::string& name) const {
  SHOAL_ASSIGN(const auto settings, output_of(ssh_command({"-G"})));
  const std::string key = name + " ";
  for (const auto line : split_at(settings, '\n'))
    if (line.starts_with(key)) return std::string(line.substr(key.size()));
  return Status(Code::not_found, "ssh does not name the " + name + " of " + destination_);
}

// If the shared connection has ended, ssh opens one for this command. A local script gets no
// terminal either, and a parent that this user may kill after the timeout, unlike sudo.
Result<Finished> Machine::attempt(const std::string& script, const RunOptions& options) {
  auto command = is_local_ ? std::vector<std::string>{"setsid", "-fw", "sh", "-c"}
                           : ssh_command({"-oControlMaster=no", "-oBatchMode=yes"});
  const std::string mark = options.output_file.empty() ? fmt::format("printf {}\n", marker) : "";
  command.push_back(fmt::format("{}sh -ec {}", needs_sudo_ ? "sudo -n " : "",
                                shell_quoted(std::string(preamble) + mark + script)));
  SHOAL_ASSIGN(auto finished, run_program(command, options));
  if (const size_t at = finished.out.find(marker); at != finished.out.npos)
    finished.out.erase(0, at + marker.size());
  if (is_local_ || finished.exit_code != ssh_failed) return finished;
  return Status(Code::unavailable, "the connection was lost" +
                                       (finished.err.empty() ? "" : ": " + finished.complaint()));
}

Result<std::string> Machine::run(const std::string& script, const RunOptions& options) {
  SHOAL_ASSIGN(auto finished, attempt(script, options));
  if (finished.exit_code != 0) return Status(Code::internal, finished.complaint());
  return std::move(finished.out);
}

}  // namespace shoal::remote
