#include "node/ingress/haproxy.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "node/ingress/access_log.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {

namespace {

constexpr Duration command_timeout = 5s, health_timeout = 2s, check_timeout = 30s;
constexpr int unanswered_max = 3;
constexpr size_t commands_per_line = 100;
constexpr size_t certificate_commands_max = 400;  // for more, a reload is faster
// However often tenants change their routes, the changes take at most a quarter of the time.
constexpr Duration reload_pause_min = 250ms, reload_pause_max = 30s;
constexpr int reload_pause_factor = 3;
// HAProxy trims its heap for each change of maps, and a request must end its lookups within two.
constexpr Duration maps_pause_min = 100ms;
constexpr unsigned haproxy_threads_max = 8;

haproxy::Settings settings_of(const HaproxySetup& setup) {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return {setup.addresses, node::child_control_fd, node::child_first_socket_fd,
          std::clamp(std::thread::hardware_concurrency(), 1u, haproxy_threads_max),
          std::min<uint64_t>(files.rlim_max, setup.open_files_max)};
}

// The reloads of the only namespace with routes can harm no other one.
bool has_several_namespaces(std::set<std::string> installed, const haproxy::Config& wanted) {
  installed.insert(wanted.namespaces.begin(), wanted.namespaces.end());
  return installed.size() > 1;
}

std::optional<std::string> owner_of_default(const haproxy::CertificateList& list,
                                            const std::set<std::string>& closed) {
  if (!list.has_default() || closed.contains(list.at(list.default_file).namespace_))
    return std::nullopt;
  return list.at(list.default_file).user;
}

std::string digest_of(const std::string& namespace_, const haproxy::Config& config,
                      const Haproxy::Wanted& wanted) {
  return config.digest_of(namespace_) + wanted.certificates.digest_of(namespace_);
}

// HAProxy ends each answer with an empty line, unless it has given up.
Result<std::string> run_command(const node::Child& child, const std::string& request) {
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
  node::ChildSpec spec{.name = "ingress",
                       .data_dir = setup.data_dir,
                       .user = node::ingress_user,
                       .ready_request = "show version\n",
                       .drain_signal = SIGUSR1,
                       .drain_max = haproxy::ReloadPacer::drain_max,
                       .drain_min = haproxy::ReloadPacer::drain_min,
                       .draining_max = haproxy::ReloadPacer::draining_max,
                       .on_exit = setup.on_exit,
                       .on_output = [log](auto& lines) { log->take(lines); }};
  for (const auto& [port, address] : setup.addresses) spec.sockets.push_back({address});
  SHOAL_ASSIGN(auto child, node::Child::open(std::move(spec)));
  return std::make_unique<Haproxy>(setup, std::move(child));
}

Haproxy::Haproxy(const HaproxySetup& setup, std::unique_ptr<node::Child> child)
    : program_(setup.program),
      settings_(settings_of(setup)),
      seed_(uint32_t(entropy())),
      child_(std::move(child)),
      measures_(*setup.metrics),
      pacer_(setup.draining_of_namespace_max) {}

void Haproxy::service_changed(const std::string& id, bool only_endpoints) {
  if (!used_services_.contains(id)) return;
  changed_services_.insert(id);
  may_differ_ |= !only_endpoints;
}

Status Haproxy::update(const objects::View& view, const Wanted& wanted) {
  if (child_->serving_version().empty()) installed_.reset();
  if (!installed_ || !change_at_runtime(wanted)) must_reload_ = true;
  changed_services_.clear();
  const auto began = system_clock().mono();
  pacer_.set_draining(child_->draining());
  if (pacer_.payer(delayed_payers_, began)) may_differ_ = true;
  if (!(may_differ_ || must_reload_) || (installed_ && began < next_reload_)) return {};
  const Status status = change_routes(view, wanted);
  if (status.ok()) may_differ_ = must_reload_ = false;
  // Without a reload, only the time for rendering counts.
  const auto ended = system_clock().mono();
  next_reload_ = std::max<MonoTime>(
      next_reload_,
      ended + std::min<Duration>(reload_pause_factor * (ended - began), reload_pause_max));
  return status;
}

// Makes as many changes as it can. Returns false if others need a reload.
bool Haproxy::change_at_runtime(const Wanted& wanted) {
  std::vector<std::string> commands;
  may_differ_ |= !installed_->routes.servers().update(wanted.services, changed_services_, commands);
  bool complete = send_all(commands);
  if (!std::exchange(certificates_changed_, false)) return complete;
  complete &= send_all(haproxy::challenge_commands(installed_->challenges, wanted.challenges));
  installed_->challenges = wanted.challenges;
  return change_certificates(wanted) && complete;
}

// A certificate that HAProxy rejects also needs a reload, but its namespace has to pay for that.
bool Haproxy::change_certificates(const Wanted& wanted) {
  auto certificates = wanted.certificates.without(refused_);
  // Only a reload adds or removes the default certificate. other_payers() asks for it.
  if (const auto& before = installed_->certificates; !before.has_default())
    certificates.erase(before.default_file);
  else
    certificates.try_emplace(before.default_file, before.at(before.default_file));
  certificates_changed_ = haproxy::defer_changes(installed_->certificates, certificates);
  const auto changes = haproxy::certificate_commands(installed_->certificates, certificates);
  // No namespace pays for such a reload, so it must not add to many draining processes.
  if (changes.size() > certificate_commands_max && child_->draining().empty()) return false;
  std::string rejected;
  for (const auto& [file, request, success] : changes) {
    if (file == rejected) continue;
    const auto answer = run_command(*child_, request + "\n");
    if (answer.ok() && answer->find(success) != answer->npos) continue;
    rejected = file;
    const auto& owner =
        (certificates.contains(file) ? certificates : installed_->certificates).at(file).namespace_;
    log_warning("ingress_certificate_rejected", {{"namespace", owner}});
    installed_->failed_certificates[file] = owner;
    // HAProxy has only one transaction, which the certificates of others need.
    if (!run_command(*child_, "abort ssl cert " + file + "\n").ok()) return false;
  }
  if (!changes.empty())
    child_->remove_files([&](const std::string& name) { return name.ends_with(".pem"); });
  installed_->certificates = std::move(certificates);
  return true;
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
  return haproxy::render_config(*wanted.table, view, settings_, wanted.services, closed,
                                owner_of_default(wanted.certificates, closed).has_value());
}

// Reloads if a change needs that and the pacer allows it. Otherwise, sends commands.
Status Haproxy::change_routes(const objects::View& view, const Wanted& wanted) {
  const auto config = render(view, wanted, {});
  used_services_.insert(config.services.begin(), config.services.end());
  if (must_reload_)
    return reload(view, wanted, config,
                  installed_ ? installed_->routes.servers().spares() : haproxy::Spares());
  const auto without_refused =
      refused_.empty() ? haproxy::Config() : render(view, wanted, refused_);
  const auto& served = refused_.empty() ? config : without_refused;
  auto routes = installed_->routes;  // a failed reload must leave them as they are
  auto change = routes.change(served, wanted.services);
  change.payers.merge(other_payers(config, wanted));
  const auto& spares = routes.servers().spares();
  const bool is_free = !has_several_namespaces(installed_->namespaces, config);
  const auto payer = pacer_.payer(change.payers, system_clock().mono());
  Status failure;
  if (is_free ? !change.payers.empty() : payer.has_value()) {
    failure = reload(view, wanted, config, spares);
    if (failure.ok() && !is_free) pacer_.charge(*payer, child_->draining(), system_clock().mono());
    // If no new process starts, the serving one must still lose routes and close restricted paths.
    if (failure.ok() || !installed_) return failure;
  }
  must_reload_ = !send_all(change.server_commands) ||
                 !std::ranges::all_of(change.map_requests, [&](auto& each) { return send(each); });
  if (must_reload_) return reload(view, wanted, config, spares);
  installed_->routes = std::move(routes);
  used_services_ = config.services;
  note_installed(served, change);
  if (!change.map_requests.empty()) next_reload_ = system_clock().mono() + maps_pause_min;
  return failure;
}

// Returns the namespaces that need a reload for other reasons than their routes.
Haproxy::Namespaces Haproxy::other_payers(const haproxy::Config& config,
                                          const Wanted& wanted) const {
  Namespaces payers;
  if (installed_->program_version != node::program_version(program_))
    payers.insert(haproxy::cluster_payer);
  const auto before = owner_of_default(installed_->certificates, {});
  const auto after = owner_of_default(wanted.certificates, refused_);
  if (before.has_value() != after.has_value()) payers.insert(before ? *before : *after);
  // The hosts of a certificate may have passed to another namespace since the failure.
  for (const auto& [file, owner] : installed_->failed_certificates)
    payers.insert(wanted.certificates.contains(file) ? wanted.certificates.at(file).namespace_
                                                     : owner);
  // A namespace that was refused gets another chance when it has changed.
  for (const auto& [name, digest] : installed_->refused_digests)
    if (digest != digest_of(name, config, wanted)) payers.insert(name);
  return payers;
}

Status Haproxy::reload(const objects::View& view, const Wanted& wanted,
                       const haproxy::Config& config, const haproxy::Spares& spares) {
  auto refused_before = std::exchange(refused_, {});
  std::optional<haproxy::Config> without_refused;
  Status status = start(config, wanted, spares);
  // A timeout is no reason to refuse a namespace, because a busy machine can cause it.
  if (status.code() == Code::invalid) {
    Namespaces suspects = config.namespaces;
    for (const auto& [file, entry] : wanted.certificates) suspects.insert(entry.namespace_);
    if (auto found = find_refused(view, wanted, std::move(suspects));
        found.ok() && !found->empty()) {
      refused_ = std::move(*found);
      without_refused = render(view, wanted, refused_);
      status = start(*without_refused, wanted, spares);
    }
  }
  if (!status.ok()) {
    refused_ = std::move(refused_before);
    return status;
  }
  for (const auto& name : refused_)
    installed_->refused_digests[name] = digest_of(name, config, wanted);
  used_services_ = config.services;
  note_installed(without_refused ? *without_refused : config, {});
  return {};
}

void Haproxy::note_installed(const haproxy::Config& config, const haproxy::RouteChange& change) {
  used_services_.merge(installed_->routes.servers().services());
  delayed_payers_ = change.payers;
  Namespaces delayed_before;
  for (const auto& object : std::exchange(delayed_objects_, {}))
    delayed_before.insert(object.namespace_);
  for (const auto& [name, object] : change.waiting) {
    delayed_objects_.insert(object);
    if (!delayed_before.contains(name))
      log_warning("ingress_reload_delayed", {{"namespace", name}});
  }
  measures_.delayed_namespaces.set(std::ssize(delayed_objects_));
  closed_ = config.closed;
  const Namespaces before = std::exchange(over_limit_, {});
  for (const auto& object : closed_)
    if (object.cause != haproxy::ClosedObject::Cause::refused &&
        over_limit_.insert(object.namespace_).second && !before.contains(object.namespace_))
      log_error("ingress_routes_closed",
                {{"namespace", object.namespace_}, {"reason", "it has too many rules"}});
  measures_.closed_namespaces.set(int64_t(refused_.size() + over_limit_.size()));
}

Result<Haproxy::Installed> Haproxy::write_files(const haproxy::Config& config, const Wanted& wanted,
                                                const Namespaces& closed,
                                                const haproxy::Spares& spares) {
  Installed next{haproxy::Routes(config, wanted.services, seed_, spares),
                 wanted.certificates.without(closed), wanted.challenges, config.namespaces,
                 node::program_version(program_)};
  child_->remove_files([](const std::string&) { return true; });  // a process reads them only once
  for (const auto& [name, content] : next.routes.files(config))
    SHOAL_TRY(child_->write_file(name, content));
  for (const auto& [name, entry] : next.certificates)
    SHOAL_TRY(child_->write_file(name, entry.pem));
  SHOAL_TRY(child_->write_file(haproxy::certificate_list_file, next.certificates.render()));
  SHOAL_TRY(child_->write_file(haproxy::challenges_file, next.challenges));
  return next;
}

Status Haproxy::start(const haproxy::Config& config, const Wanted& wanted,
                      const haproxy::Spares& spares) {
  SHOAL_ASSIGN(auto next, write_files(config, wanted, refused_, spares));
  SHOAL_TRY(child_->start({program_, "-db", "-f", haproxy::config_file}, next.program_version));
  installed_ = std::move(next);
  certificates_changed_ = false;
  unanswered_ = 0;
  next_reload_ = system_clock().mono() + reload_pause_min;
  measures_.reloads.add();
  return {};
}

// Checks halves of the suspects, with all others closed. Fails if no namespace is to blame.
Result<Haproxy::Namespaces> Haproxy::find_refused(const objects::View& view, const Wanted& wanted,
                                                  Namespaces suspects) {
  using Group = std::vector<std::string>;
  const auto check = [&](const Group& open) -> Status {
    Namespaces closed = suspects;
    for (const auto& name : open) closed.erase(name);
    SHOAL_TRY(write_files(render(view, wanted, closed), wanted, closed, {}));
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

void Haproxy::check_health() {
  if (child_->serving_version().empty()) return;
  constexpr std::string_view key = "\nCurrConns: ";
  const auto answer = child_->ask("show info\n", health_timeout);
  if (const size_t at = answer.ok() ? answer->find(key) : key.npos; at != key.npos) {
    measures_.connections.set(std::strtoll(answer->c_str() + at + key.size(), nullptr, 10));
    unanswered_ = 0;
  } else if (++unanswered_ >= unanswered_max) {
    log_warning("child_killed", {{"child", "ingress"}, {"reason", "it does not answer"}});
    child_->kill();
  }
}

}  // namespace shoal::network
