#include "node/network/ingress/haproxy.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "node/network/ingress/access_log.hpp"
#include "node/network/kernel/kernel.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {

namespace {

constexpr Duration command_timeout = 5s, health_timeout = 2s, check_timeout = 30s;
constexpr int unanswered_max = 3;
constexpr size_t commands_per_line = 100;
constexpr size_t commands_max = 400;  // for more certificates or challenges, a reload is faster
constexpr Duration haproxy_drain_max = std::chrono::hours(24);
// Clients that keep connections open across reloads can fill these places.
constexpr size_t haproxy_draining_max = 64;
// HAProxy trims its heap for each change of maps, and a request must end its lookups within two.
constexpr Duration maps_pause_min = 100ms;
constexpr unsigned haproxy_threads_max = 8;

haproxy::Settings settings_of(const HaproxySetup& setup) {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return {setup.addresses, child_control_fd,
          std::clamp(std::thread::hardware_concurrency(), 1u, haproxy_threads_max),
          std::min<uint64_t>(files.rlim_max, 1 << 20), setup.proxies};
}

// A port that is open at all IPv4 addresses is also open at all IPv6 addresses.
std::vector<std::pair<routing::ListenerPort, ChildSocket>> sockets_for(
    const std::map<routing::ListenerPort, Address>& addresses) {
  std::vector<std::pair<routing::ListenerPort, ChildSocket>> sockets;
  for (const auto& [port, address] : addresses) {
    sockets.emplace_back(port, ChildSocket{address});
    if (address.ip == 0 && kernel_has_ipv6())
      sockets.emplace_back(port, ChildSocket{.address = address, .ipv6 = true});
  }
  return sockets;
}

std::string digest_of(const std::string& namespace_, const haproxy::Config& config,
                      const Haproxy::Wanted& wanted) {
  return config.digest_of(namespace_) + wanted.certificates.digest_of(namespace_);
}

// HAProxy ends each answer with an empty line, unless it has given up.
Result<std::string> run_command(const Child& child, const std::string& request) {
  auto answer = child.ask(request, command_timeout);
  if (answer.ok() && answer->empty()) return Status(Code::unavailable, "the answer is empty");
  return answer;
}

}  // namespace

Result<std::unique_ptr<Haproxy>> Haproxy::open(const HaproxySetup& setup) {
  if (access(setup.program.c_str(), X_OK) != 0)
    return Status(Code::not_found,
                  "the Ingress needs " + setup.program +
                      ": install the package haproxy, or start shoald with --listen-http none "
                      "--listen-https none");
  const auto log = std::make_shared<AccessLog>(setup.access_log, *setup.metrics);
  ChildSpec spec{.name = "ingress",
                 .data_dir = setup.data_dir,
                 .user = ingress_user,
                 .needs_all_sockets = false,
                 .ready_request = "show version\n",
                 .drain_signal = SIGUSR1,
                 .drain_max = haproxy_drain_max,
                 .draining_max = haproxy_draining_max,
                 .on_exit = setup.on_exit,
                 .on_output = [log](auto& lines) { log->take(lines); }};
  for (const auto& [port, socket] : sockets_for(setup.addresses)) spec.sockets.push_back(socket);
  SHOAL_ASSIGN(auto child, Child::open(std::move(spec)));
  return std::make_unique<Haproxy>(setup, std::move(child));
}

Haproxy::Haproxy(const HaproxySetup& setup, std::unique_ptr<Child> child)
    : program_(setup.program),
      settings_(settings_of(setup)),
      reload_interval_(setup.reload_interval),
      seed_(uint32_t(entropy())),
      child_(std::move(child)),
      metrics_(*setup.metrics) {}

void Haproxy::service_changed(const std::string& id, bool only_endpoints) {
  if (!used_services_.contains(id)) return;
  changed_services_.insert(id);
  may_differ_ |= !only_endpoints;
}

Status Haproxy::update(const objects::View& view, const Wanted& wanted) {
  if (child_->serving_version().empty()) installed_.reset();
  if (!installed_ || !change_at_runtime(wanted)) must_reload_ = true;
  changed_services_.clear();
  const MonoTime now = system_clock().mono();
  const bool may_reload = !installed_ || now >= next_reload_;
  if (must_reload_ ? !may_reload : !may_differ_ || now < next_maps_) return failure_;
  may_differ_ = false;
  const auto config = render(view, wanted, {});
  used_services_.insert(config.services.begin(), config.services.end());
  must_reload_ =
      must_reload_ || is_outdated(config, wanted) || !change_routes(view, wanted, config, false);
  if (!must_reload_ || !may_reload) return {};
  failure_ = reload(view, wanted, config);
  must_reload_ = !failure_.ok();
  next_reload_ = system_clock().mono() + reload_interval_;
  // If no new process starts, the serving one must still lose routes and close restricted paths.
  if (must_reload_ && installed_) change_routes(view, wanted, config, true);
  return failure_;
}

// Makes as many changes as it can. Returns false if others need a reload.
bool Haproxy::change_at_runtime(const Wanted& wanted) {
  std::vector<std::string> commands;
  may_differ_ |= !installed_->routes.servers().update(wanted.services, changed_services_, commands);
  const bool has_endpoints = send_all(commands);
  if (!certificates_changed_) return has_endpoints;
  certificates_changed_ = false;
  commands = haproxy::challenge_commands(installed_->challenges, wanted.challenges);
  const bool has_challenges = commands.size() <= commands_max && send_all(commands);
  if (has_challenges) installed_->challenges = wanted.challenges;
  return change_certificates(wanted) && has_endpoints && has_challenges;
}

bool Haproxy::change_certificates(const Wanted& wanted) {
  auto certificates = wanted.certificates.without(refused_);
  if (certificates.has_default() != installed_->certificates.has_default()) return false;
  const auto changes = haproxy::certificate_commands(installed_->certificates, certificates);
  if (changes.size() > commands_max) return false;
  for (const auto& [file, request, success] : changes) {
    const auto answer = run_command(*child_, request + "\n");
    if (answer.ok() && answer->find(success) != answer->npos) continue;
    const auto& list = certificates.contains(file) ? certificates : installed_->certificates;
    log_warning("ingress_certificate_rejected", {{"namespace", list.at(file).namespace_}});
    return false;
  }
  if (!changes.empty())
    child_->remove_files([&](const std::string& name) { return name.ends_with(".pem"); });
  installed_->certificates = std::move(certificates);
  return true;
}

// Returns false if the routes need a reload. Then it sends commands only with `even_partly`.
bool Haproxy::change_routes(const objects::View& view, const Wanted& wanted,
                            const haproxy::Config& config, bool even_partly) {
  const auto without_refused =
      refused_.empty() ? haproxy::Config() : render(view, wanted, refused_);
  const auto& served = refused_.empty() ? config : without_refused;
  auto routes = installed_->routes;
  const auto change = routes.change(served, wanted.services);
  if (change.needs_reload && !even_partly) return false;
  installed_->routes = std::move(routes);  // even a failed command may have used a spare
  if (!send_all(change.server_commands) ||
      !std::ranges::all_of(change.map_requests, [&](auto& each) { return send(each); }))
    return false;
  used_services_ = config.services;
  note_installed(served);
  if (!change.map_requests.empty()) next_maps_ = system_clock().mono() + maps_pause_min;
  return !change.needs_reload;
}

bool Haproxy::send_all(const std::vector<std::string>& commands) {
  for (size_t first = 0; first < commands.size(); first += commands_per_line) {
    std::string line;
    for (size_t i = first; i < std::min(first + commands_per_line, commands.size()); ++i)
      line += commands[i] + ";";
    line.back() = '\n';
    if (!send(line)) return false;
  }
  return true;
}

// `set server` prints what it has changed, and the other commands print only errors.
bool Haproxy::send(const std::string& request) {
  const auto answer = run_command(*child_, request);
  const std::string text = answer.ok() ? *answer : answer.status().message();
  for (const auto part : split_at(text, '\n')) {
    if (part.empty() || (request.starts_with("set server") && part.find("change") != part.npos))
      continue;
    log_warning("ingress_command_failed", {{"error", part}});
    return false;
  }
  return true;
}

haproxy::Config Haproxy::render(const objects::View& view, const Wanted& wanted,
                                const Namespaces& closed) const {
  auto config = haproxy::render_config(*wanted.table, view, settings_, wanted.services, closed);
  for (const uint32_t ip : wanted.shared_addresses) config.addresses.emplace(ip, "");
  return config;
}

// Returns true after an upgrade of the program, or if a refused namespace deserves another try.
bool Haproxy::is_outdated(const haproxy::Config& config, const Wanted& wanted) const {
  for (const auto& [name, digest] : installed_->refused_digests)
    if (digest != digest_of(name, config, wanted)) return true;
  return installed_->program_version != network::program_version(program_);
}

Status Haproxy::reload(const objects::View& view, const Wanted& wanted,
                       const haproxy::Config& config) {
  auto refused_before = std::exchange(refused_, {});
  std::optional<haproxy::Config> without_refused;
  Status status = start(config, wanted);
  // A timeout is no reason to refuse a namespace, because a busy machine can cause it.
  if (status.code() == Code::invalid) {
    Namespaces suspects = config.namespaces;
    for (const auto& [file, entry] : wanted.certificates) suspects.insert(entry.namespace_);
    if (auto found = find_refused(view, wanted, std::move(suspects));
        found.ok() && !found->empty()) {
      refused_ = std::move(*found);
      without_refused = render(view, wanted, refused_);
      status = start(*without_refused, wanted);
    }
  }
  if (!status.ok()) {
    refused_ = std::move(refused_before);
    return status;
  }
  for (const auto& name : refused_)
    installed_->refused_digests[name] = digest_of(name, config, wanted);
  used_services_ = config.services;
  note_installed(without_refused ? *without_refused : config);
  return {};
}

void Haproxy::note_installed(const haproxy::Config& config) {
  used_services_.merge(installed_->routes.servers().services());
  closed_ = config.closed;
  const Namespaces before = std::exchange(over_limit_, {});
  for (const auto& object : closed_)
    if (!object.is_refused && over_limit_.insert(object.namespace_).second &&
        !before.contains(object.namespace_))
      log_error("ingress_routes_closed",
                {{"namespace", object.namespace_}, {"reason", "it has too many rules"}});
  metrics_.closed_namespaces.set(int64_t(refused_.size() + over_limit_.size()));
}

// Returns the port of each socket that the next process gets.
std::vector<routing::ListenerPort> Haproxy::open_ports() {
  const auto sockets = sockets_for(settings_.ports);
  const std::vector<Status> results = child_->open_sockets();
  const auto before = std::exchange(port_errors_, {});
  std::vector<routing::ListenerPort> ports;
  for (size_t i = 0; i < std::min(sockets.size(), results.size()); ++i) {
    if (results[i].ok())
      ports.push_back(sockets[i].first);
    else
      port_errors_.push_back(results[i].message());
  }
  for (const auto& error : port_errors_)
    if (std::ranges::count(before, error) == 0)
      log_error("ingress_port_failed", {{"error", error}});
  return ports;
}

Result<Haproxy::Installed> Haproxy::write_files(const haproxy::Config& config, const Wanted& wanted,
                                                const Namespaces& closed) {
  const auto ports = open_ports();
  if (ports.empty()) return Status(Code::unavailable, "no port of the Ingress can be opened");
  Installed next{haproxy::Routes(config, wanted.services, seed_),
                 wanted.certificates.without(closed), wanted.challenges,
                 network::program_version(program_)};
  const std::string binds =
      haproxy::bind_lines(ports, child_first_socket_fd, next.certificates.has_default());
  child_->remove_files([](const std::string&) { return true; });  // a process reads them only once
  for (const auto& [name, content] : next.routes.files(config, binds))
    SHOAL_TRY(child_->write_file(name, content));
  for (const auto& [name, entry] : next.certificates)
    SHOAL_TRY(child_->write_file(name, entry.pem));
  SHOAL_TRY(child_->write_file(haproxy::certificate_list_file, next.certificates.render()));
  SHOAL_TRY(child_->write_file(haproxy::challenges_file, next.challenges));
  return next;
}

Status Haproxy::start(const haproxy::Config& config, const Wanted& wanted) {
  SHOAL_ASSIGN(auto next, write_files(config, wanted, refused_));
  SHOAL_TRY(child_->start({program_, "-db", "-f", haproxy::config_file}, next.program_version));
  installed_ = std::move(next);
  certificates_changed_ = false;
  unanswered_ = 0;
  metrics_.reloads.add();
  return {};
}

// Checks halves of the suspects, with all others closed. Fails if no namespace is to blame.
Result<Haproxy::Namespaces> Haproxy::find_refused(const objects::View& view, const Wanted& wanted,
                                                  Namespaces suspects) {
  using Group = std::vector<std::string>;
  const auto check = [&](const Group& open) -> Status {
    Namespaces closed = suspects;
    for (const auto& name : open) closed.erase(name);
    SHOAL_TRY(write_files(render(view, wanted, closed), wanted, closed));
    return child_->check({program_, "-c", "-f", haproxy::config_file}, check_timeout);
  };
  SHOAL_TRY(check({}));
  Namespaces refused;
  for (std::vector<Group> groups{Group(suspects.begin(), suspects.end())}; !groups.empty();) {
    const Group group = std::move(groups.back());
    groups.pop_back();
    const Status status = check(group);
    if (status.ok()) continue;
    if (status.code() != Code::invalid || group.empty()) return status;
    if (group.size() == 1) {
      log_error("ingress_routes_closed", {{"namespace", group[0]}, {"reason", status.message()}});
      refused.insert(group[0]);
      continue;
    }
    const auto middle = group.begin() + std::ssize(group) / 2;
    groups.emplace_back(group.begin(), middle);
    groups.emplace_back(middle, group.end());
  }
  return refused;
}

Status Haproxy::health() const {
  if (!port_errors_.empty()) return {Code::unavailable, "it " + port_errors_.front()};
  if (child_->serving_version().empty()) return {Code::unavailable, "it does not run"};
  return unanswered_ == 0 ? Status() : Status(Code::timeout, "it does not answer");
}

void Haproxy::check_health() {
  if (child_->serving_version().empty()) return;
  if (const size_t missing = port_errors_.size(); missing > 0) {
    open_ports();
    must_reload_ |= port_errors_.size() < missing;
  }
  constexpr std::string_view key = "\nCurrConns: ";
  const auto answer = child_->ask("show info\n", health_timeout);
  if (const size_t at = answer.ok() ? answer->find(key) : key.npos; at != key.npos) {
    metrics_.connections.set(std::strtoll(answer->c_str() + at + key.size(), nullptr, 10));
    unanswered_ = 0;
  } else if (++unanswered_ >= unanswered_max) {
    log_warning("child_killed", {{"child", "ingress"}, {"reason", "it does not answer"}});
    child_->kill();
  }
}

}  // namespace shoal::network
