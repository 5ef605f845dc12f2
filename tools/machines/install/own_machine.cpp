#include "tools/machines/install/own_machine.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>

#include "node/network/firewall/firewall.hpp"
#include "schema/base/files.hpp"
#include "schema/base/public_address.hpp"
#include "tools/machines/install/doctor_report.hpp"
#include "tools/machines/install/own_services.hpp"
#include "tools/machines/install/rules/machine_checks.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::install {
namespace {

constexpr const char* config_folder = "/etc/shoal";
constexpr const char* token_file = "/etc/shoal/join-token";
constexpr Duration lock_patience = std::chrono::minutes(10);

Result<MachineFacts> gather_own_facts(const NodeSetup& setup) {
  SHOAL_ASSIGN(const auto text,
               remote::output_of({"sh", "-c", facts_script(setup.api_address, false)}));
  MachineFacts facts = parse_facts(text);
  facts.node_name = value_of(setup.settings, "name", facts.node_name);
  facts.advertise = value_of(setup.settings, "advertise", facts.advertise);
  return facts;
}

std::string peer_of(const NodeSetup& setup) {
  return setup.join_address.substr(0, setup.join_address.find(':'));
}

Result<std::string> address_of(MachineFacts facts, const NodeSetup& setup) {
  if (!facts.advertise.empty()) return facts.advertise;
  const auto near = setup.join_address.empty() ? setup.api_address : parse_ipv4(peer_of(setup));
  const auto chosen = choose_addresses({&facts, 1}, {.api_address = near});
  if (!chosen.ok())
    return Status(Code::conflict, "this machine has no IPv4 address; name one with --advertise");
  return print_ipv4(chosen->front());
}

Result<DoctorReport> ask_doctor(const Settings& added, const NodeSetup& setup) {
  std::vector<std::string> peers;
  if (!setup.join_address.empty()) peers.push_back(peer_of(setup));
  SHOAL_ASSIGN(const auto finished,
               remote::run_program({"sh", "-ec", doctor_script(added, peers)}));
  return read_doctor_report(finished);
}

// The settings that every node gets from this command, if its file lacks them.
Status add_name_and_address(const MachineFacts& facts, const NodeSetup& setup, Settings& added) {
  SHOAL_ASSIGN(const auto address, address_of(facts, setup));
  added.push_back({"name", facts.name()});
  added.push_back({"advertise", address});
  return {};
}

}  // namespace

bool exists(const std::string& path) {
  return access(path.c_str(), F_OK) == 0;
}

Status check_own_folders(const Settings& settings) {
  for (const char* name : {"data-dir", "identity-dir", "kubelet-dir", "pod-logs-dir"}) {
    const std::string folder = value_of(settings, name);
    const auto has = [&](const char* file) { return exists(folder + file); };
    if (folder.empty() || has("/identity") || has("/node.key") || has("/shoal-data")) continue;
    std::error_code error;
    for (const auto& file : std::filesystem::directory_iterator(folder, error))
      if (file.path().filename() != "lost+found")
        return {Code::conflict,
                fmt::format("{} = {} has other files, which `shoal reset` would delete; name an "
                            "empty folder",
                            name, folder)};
  }
  return {};
}

Result<std::unique_ptr<OwnMachine>> OwnMachine::lock(ProgressCallback say) {
  if (geteuid() != 0) return Status(Code::forbidden, "this command needs root; run it with sudo");
  std::unique_ptr<OwnMachine> machine(new OwnMachine);
  machine->say_ = std::move(say);
  machine->lock_fd_.reset(open(config_folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!machine->lock_fd_ || !exists("/usr/lib/shoal/clean_machine"))
    return Status(Code::not_found,
                  "the package shoal is not installed on this machine; run `apt-get install "
                  "./shoal_ARCH.deb`, or use `shoal create`");
  signal(SIGPIPE, SIG_IGN);  // the work goes on if the connection of ssh ends
  bool said = false;
  SHOAL_TRY(retry(lock_patience, [&]() -> Status {
    if (flock(machine->lock_fd_.get(), LOCK_EX | LOCK_NB) == 0) return {};
    if (!said) {
      said = true;
      machine->say_("waiting for another init, join or reset");
    }
    return {Code::unavailable, "another `shoal init`, `join` or `reset` is still running"};
  }));
  return machine;
}

Settings OwnMachine::settings() const {
  return settings_in(read_file(config_file));
}

std::string OwnMachine::data_dir() const {
  std::error_code error;
  std::string path =
      std::filesystem::weakly_canonical(value_of(settings(), "data-dir", "/var/lib/shoal"), error);
  if (path.ends_with('/')) path.pop_back();
  return path;
}

std::string OwnMachine::volumes_dir() const {
  return value_of(settings(), "volumes-dir", data_dir() + "-volumes");
}

std::string OwnMachine::cluster() const {
  return exists(data_dir() + "/VERSION") ? read_file(data_dir() + "/identity/cluster") : "";
}

bool OwnMachine::has_traces() const {
  return exists(setup_folder) || exists(data_dir() + "/identity") ||
         exists(data_dir() + "/VERSION") || exists(data_dir() + "-cluster");
}

Result<Settings> OwnMachine::settings_of_new_node(const NodeSetup& setup,
                                                  const MachineFacts& facts) {
  Settings added = setup.settings;
  SHOAL_TRY(add_name_and_address(facts, setup, added));
  if (is_witness(added)) added.push_back({"manage-network", "false"});
  const bool founds = setup.join_address.empty();
  // The nodes that join later would send the traffic of pods over a public network.
  if (founds && value_of(added, "encrypt").empty() &&
      is_public_address(parse_ipv4(value_of(added, "advertise")).value_or(0)))
    added.push_back({"encrypt", "true"});
  Settings all = settings_in(with_settings(read_file(config_file), added));
  if (!exists(setup_folder)) SHOAL_TRY(check_own_folders(all));
  SHOAL_ASSIGN(auto report, ask_doctor(added, setup));
  must_recheck_containerd_ = !report.containerd_errors.empty() && !setup.skip_checks;
  for (const auto& warning : report.warnings) say_("warning: " + warning);
  if (!report.errors.empty() && !setup.skip_checks) {
    report.errors.push_back("Nothing was changed. To continue anyway, use --skip-checks");
    return refusal_of(report.errors);
  }
  const size_t given = all.size();
  if (founds) SHOAL_TRY(add_free_ranges(report.networks, all));
  added.insert(added.end(), all.begin() + given, all.end());
  if (founds) added.push_back({"init", "true"});
  return added;
}

// A data directory that was restored from a backup has no settings yet.
Result<Settings> OwnMachine::settings_of_member(const NodeSetup& setup, const MachineFacts& facts) {
  if (!setup.cluster.empty() && setup.cluster != cluster())
    return Status(Code::conflict,
                  fmt::format("this machine belongs to another cluster ({:.8}) than the token "
                              "({:.8}). Run `shoal reset` to erase its node first",
                              cluster(), setup.cluster));
  Settings added;
  if (value_of(settings(), "advertise").empty()) {
    added = setup.settings;
    SHOAL_TRY(add_name_and_address(facts, setup, added));
  } else {
    Settings present = settings();
    present.push_back({"name", facts.host_name});  // the default
    SHOAL_TRY(check_unchanged(present, setup.settings));
  }
  say_(fmt::format("this machine is a node of the cluster {:.8} already", cluster()));
  return added;
}

Status OwnMachine::start(const Settings& added, const NodeSetup& setup,
                         const std::function<Status()>& is_ready) {
  SHOAL_TRY(remember_original_state());
  std::string file = with_settings(without_bootstrap_settings(read_file(config_file)), added);
  const Settings all = settings_in(file);
  if (value_of(all, "runtime", "cri") == "cri" && !is_witness(all)) {
    SHOAL_ASSIGN(const bool systemd_cgroups, prepare_containerd(say_));
    if (systemd_cgroups) file = with_settings(file, {{"cgroup-driver", "systemd"}});
  }
  if (!value_of(added, "token-file").empty())
    SHOAL_TRY(write_private_file(token_file, setup.token + "\n"));
  SHOAL_TRY(write_config(config_file, file));
  if (must_recheck_containerd_) {
    SHOAL_ASSIGN(const auto report, ask_doctor(added, setup));
    SHOAL_TRY(refusal_of(report.containerd_errors));
  }
  (void)systemctl({"reset-failed", "shoal"});  // fails if the service has never run
  SHOAL_TRY(systemctl({"enable", "--now", "shoal"}));
  return wait_for_node(is_ready);
}

Status OwnMachine::set_up_node(const NodeSetup& setup, const std::function<Status()>& is_ready) {
  if (cluster().empty() && setup.join_address.empty()) {
    SHOAL_ASSIGN(const auto founder, gather_own_facts({}));
    SHOAL_TRY(check_founder(founder));
  }
  // An interrupted command may have left a shoald that still tries to enter a cluster.
  if (cluster().empty()) SHOAL_TRY(systemctl({"disable", "--now", "shoal"}));
  SHOAL_ASSIGN(const auto facts, gather_own_facts(setup));
  SHOAL_TRY(check_own_machine(facts));
  if (setup.api_address && !setup.skip_checks && moves_address_by_arp(setup.settings))
    SHOAL_TRY(check_api_address({&facts, 1}, *setup.api_address));
  const bool is_new = cluster().empty();
  SHOAL_ASSIGN(auto added,
               is_new ? settings_of_new_node(setup, facts) : settings_of_member(setup, facts));
  // A member uses the token only if it has lost its log.
  if (is_new ? !setup.join_address.empty() : !setup.token.empty())
    added.insert(added.end(), {{"join", setup.join_address}, {"token-file", token_file}});
  if (is_new)
    say_(fmt::format("starting the node {} at {}", facts.name(), value_of(added, "advertise")));
  const std::string before = read_file(config_file);
  const Status started = start(added, setup, is_ready);
  if (cluster().empty()) (void)systemctl({"disable", "--now", "shoal"});
  // With `init`, a machine that loses its disk would create a second cluster.
  const std::string after =
      without_bootstrap_settings(cluster().empty() ? before : read_file(config_file));
  const Status written =
      after == read_file(config_file) ? Status() : write_config(config_file, after);
  unlink(token_file);
  const Status marked =
      cluster().empty() ? Status() : write_private_file(member_mark, cluster() + "\n");
  SHOAL_TRY(started);
  return written.ok() ? marked : written;
}

Status OwnMachine::check_erasable() const {
  return remote::output_of({"/usr/lib/shoal/clean_machine", "check"}).status();
}

Status OwnMachine::erase() {
  const Settings present = settings();
  const auto clean = [&](const std::string& step) {
    std::vector<std::string> command = {"env", "data=" + data_dir(), "volumes=" + volumes_dir()};
    for (std::string name : {"identity-dir", "kubelet-dir", "pod-logs-dir", "cni-config-dir",
                             "cri-socket", "cgroup-root", "cluster-dns"}) {
      const std::string value = value_of(present, name);
      std::ranges::replace(name, '-', '_');
      command.push_back(name + "=" + value);
    }
    command.insert(command.end(), {"/usr/lib/shoal/clean_machine", step});
    return remote::output_of(command, {.timeout = std::chrono::minutes(30)}).status();
  };
  say_("stopping the node and its pods");
  SHOAL_TRY(clean("processes"));
  say_("removing its network");
  SHOAL_TRY(network::remove_firewall_rules());
  SHOAL_TRY(clean("network"));
  say_("deleting its files");
  return clean("files");
}

}  // namespace shoal::install
