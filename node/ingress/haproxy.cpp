#include "node/ingress/haproxy.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "node/ingress/access_log.hpp"
#include "node/ingress/config/text.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

constexpr Duration command_timeout = 5s, health_timeout = 2s;
constexpr int unanswered_max = 3;
constexpr size_t commands_per_line = 100;
constexpr size_t certificate_commands_max = 400;  // for more, a reload is faster
// However often tenants change their routes, reloads take at most a quarter of the time.
constexpr Duration reload_pause_min = 250ms, reload_pause_max = 30s;
constexpr int reload_pause_factor = 3;
constexpr unsigned haproxy_threads_max = 8;

haproxy::Settings settings_of(const HaproxySetup& setup) {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return {setup.addresses, node::child_control_fd, node::child_first_socket_fd,
          std::clamp(std::thread::hardware_concurrency(), 1u, haproxy_threads_max),
          std::min<uint64_t>(files.rlim_max, setup.open_files_max)};
}

// The reloads of the only namespace with routes can harm no other one.
bool has_several_namespaces(const haproxy::Outlines& installed, const haproxy::Outlines& wanted) {
  std::set<std::string> names;
  for (const auto* outlines : {&installed, &wanted})
    if (!outlines->empty())
      for (const std::string& object : {outlines->begin()->first, outlines->rbegin()->first})
        names.insert(object.substr(0, object.find('/')));
  return names.size() > 1;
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
  pacer_.set_draining(child_->draining(), began);
  if (delayed_ && pacer_.payer(*delayed_, began)) may_differ_ = true;
  if (!waits() || (installed_ && began < next_reload_)) return {};
  const Status status = reload_if_needed(view, wanted);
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
  std::map<std::string, std::set<std::string>> by_namespace;
  for (const auto& id : changed_services_) by_namespace[id.substr(0, id.find('/'))].insert(id);
  for (const auto& [name, services] : by_namespace)
    if (!installed_->servers.update(wanted.services, services, commands))
      may_differ_ |= short_of_servers_.insert(name).second;
  bool complete = send_all(commands);
  if (!std::exchange(certificates_changed_, false)) return complete;
  complete &= send_all(haproxy::challenge_commands(installed_->challenges, wanted.challenges));
  installed_->challenges = wanted.challenges;
  auto certificates = wanted.certificates.without(refused_);
  // Only a reload adds or removes the default certificate. The version of the config shows that.
  if (const auto& before = installed_->certificates; !before.has_default())
    certificates.erase(before.default_file);
  else
    certificates.try_emplace(before.default_file, before.at(before.default_file));
  const auto changes = haproxy::certificate_commands(installed_->certificates, certificates);
  // No namespace pays for such a reload, so it must not add to many draining processes.
  if (changes.size() > certificate_commands_max && child_->draining().empty()) return false;
  for (const auto& [request, success] : changes) {
    const auto answer = child_->ask(request + "\n", command_timeout);
    if (!answer.ok() || answer->find(success) == answer->npos) return false;
  }
  if (!changes.empty())
    child_->remove_files([&](const std::string& name) { return name.ends_with(".pem"); });
  installed_->certificates = std::move(certificates);
  return complete;
}

// These commands print nothing, or what they have changed.
bool Haproxy::send_all(const std::vector<std::string>& commands) {
  for (size_t first = 0; first < commands.size(); first += commands_per_line) {
    std::string line;
    for (size_t i = first; i < std::min(first + commands_per_line, commands.size()); ++i)
      line += commands[i] + ";";
    line.back() = '\n';
    const auto answer = child_->ask(line, command_timeout);
    const std::string text = answer.ok() ? *answer : answer.status().message();
    for (const auto part : split_at(text, '\n')) {
      if (part.empty() || part.find("change") != part.npos) continue;
      log_warning("ingress_command_failed", {{"error", part}});
      return false;
    }
  }
  return true;
}

// A namespace that was refused gets another chance when any certificate changes.
std::string Haproxy::version_of(const haproxy::Config& config, const Wanted& wanted) const {
  return haproxy::short_hash(config.digest() + node::program_version(program_) +
                             (refused_.empty() ? "" : wanted.certificates.digest()));
}

haproxy::Config Haproxy::render(const objects::View& view, const Wanted& wanted,
                                const Namespaces& closed) const {
  const auto& all = wanted.certificates;
  return haproxy::render_config(
      *wanted.table, view, settings_, wanted.services, closed,
      all.has_default() && !closed.contains(all.at(all.default_file).namespace_));
}

Status Haproxy::reload_if_needed(const objects::View& view, const Wanted& wanted) {
  auto config = render(view, wanted, {});
  used_services_.insert(config.services.begin(), config.services.end());
  std::optional<std::string> payer;
  if (!must_reload_) {
    if (short_of_servers_.empty() && installed_->version == version_of(config, wanted)) {
      if (refused_.empty()) note_closed(config);
      installed_->outlines = config.outlines;
      if (delay(std::nullopt)) return {};
    } else if (has_several_namespaces(installed_->outlines, config.outlines)) {
      auto changes = changes_in(config);
      payer = pacer_.payer(changes, system_clock().mono());
      if (!payer && delay(std::move(changes))) {
        note_delayed(config.outlines);
        return {};
      }
    }
  }
  auto refused_before = std::exchange(refused_, {});
  Status status = start(config, wanted, version_of(config, wanted));
  if (status.code() == Code::invalid) {
    Namespaces suspects = config.namespaces;
    for (const auto& [file, entry] : wanted.certificates) suspects.insert(entry.namespace_);
    if (auto found = find_refused(view, wanted, std::move(suspects));
        found.ok() && !found->empty()) {
      refused_ = std::move(*found);
      status = start(render(view, wanted, refused_), wanted, version_of(config, wanted));
    }
  }
  if (!status.ok()) {
    refused_ = std::move(refused_before);
    return status;
  }
  if (payer) pacer_.charge(*payer, child_->draining(), system_clock().mono());
  installed_->outlines = std::move(config.outlines);
  short_of_servers_.clear();
  delay(std::nullopt);
  used_services_ = config.services;
  if (!refused_.empty()) config = render(view, wanted, refused_);
  note_closed(config);
  return {};
}

haproxy::RouteChanges Haproxy::changes_in(const haproxy::Config& config) const {
  auto changes = haproxy::compare_routes(installed_->outlines, config.outlines);
  changes.namespaces.insert(short_of_servers_.begin(), short_of_servers_.end());
  return changes;
}

// Replaces the changes that wait, and closes their routes. Returns false if that needs a reload.
bool Haproxy::delay(std::optional<haproxy::RouteChanges> changes) {
  if (changes && (!delayed_ || delayed_->namespaces != changes->namespaces))
    for (const auto& name : changes->namespaces)
      log_warning("ingress_reload_delayed", {{"namespace", name}});
  delayed_ = std::move(changes);
  delayed_objects_.clear();
  measures_.delayed_namespaces.set(delayed_ ? std::ssize(delayed_->namespaces) : 0);
  const auto before =
      std::exchange(installed_->held, delayed_ ? delayed_->closing : std::set<std::string>());
  must_reload_ = !send_all(haproxy::hold_commands(before, installed_->held));
  return !must_reload_;
}

void Haproxy::note_delayed(const haproxy::Outlines& wanted) {
  for (const auto& name : delayed_->namespaces) {
    // Without an example, only endpoints wait, and any object of the namespace will do.
    const auto example = delayed_->examples.find(name);
    const std::string key = example == delayed_->examples.end() ? name + "/" : example->second;
    const auto& outlines = wanted.contains(key) ? wanted : installed_->outlines;
    const auto found = outlines.lower_bound(key);
    if (found != outlines.end() && found->first.starts_with(key))
      delayed_objects_.insert(
          {name, found->first.substr(name.size() + 1), found->second.kind, found->second.uid});
  }
}

void Haproxy::note_closed(const haproxy::Config& config) {
  closed_ = config.closed;
  const Namespaces before = std::exchange(over_limit_, {});
  for (const auto& object : closed_)
    if (!object.refused && over_limit_.insert(object.namespace_).second &&
        !before.contains(object.namespace_))
      log_error("ingress_routes_closed",
                {{"namespace", object.namespace_}, {"reason", "it has too many rules"}});
  measures_.closed_namespaces.set(int64_t(refused_.size() + over_limit_.size()));
}

Result<Haproxy::Installed> Haproxy::write_files(const haproxy::Config& config, const Wanted& wanted,
                                                const Namespaces& closed) {
  Installed next{"", haproxy::Servers(config, wanted.services, seed_),
                 wanted.certificates.without(closed), wanted.challenges};
  child_->remove_files([](const std::string&) { return true; });  // a process reads them only once
  for (const auto& [name, content] : config.files) SHOAL_TRY(child_->write_file(name, content));
  for (const auto& [name, entry] : next.certificates)
    SHOAL_TRY(child_->write_file(name, entry.pem));
  SHOAL_TRY(child_->write_file(haproxy::certificate_list_file, next.certificates.render()));
  SHOAL_TRY(child_->write_file(haproxy::challenges_file, next.challenges));
  SHOAL_TRY(child_->write_file(haproxy::config_file, config.head + next.servers.render(config)));
  return next;
}

Status Haproxy::start(const haproxy::Config& config, const Wanted& wanted,
                      const std::string& version) {
  SHOAL_ASSIGN(auto next, write_files(config, wanted, refused_));
  SHOAL_TRY(child_->start({program_, "-db", "-f", haproxy::config_file}, version));
  next.version = version;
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
    SHOAL_TRY(write_files(render(view, wanted, closed), wanted, closed));
    return child_->check({program_, "-c", "-f", haproxy::config_file});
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
