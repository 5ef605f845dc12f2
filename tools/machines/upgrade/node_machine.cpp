#include "tools/machines/upgrade/node_machine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "schema/base/escaping.hpp"
#include "schema/base/text.hpp"

namespace shoal::upgrade {
namespace {

constexpr std::string_view stage_names[] = {"none", "prepared", "installing", "installed",
                                            "finished"};

// No script relies on the installed programs to find the node, because they may be broken.
constexpr std::string_view find_node_script = R"sh(
data=$(sed -n 's/^ *data-dir *= *\([^ #]*\).*/\1/p' /etc/shoal/shoald.conf 2>/dev/null || true)
data=${data:-/var/lib/shoal}
node=$(cut -d' ' -f1 "$data/identity/address" 2>/dev/null || true)
)sh";

constexpr std::string_view inspect_script = R"sh(
echo "$node"
echo "$(sed -n 's/^cluster //p' "$data/VERSION" 2>/dev/null)"
dpkg --print-architecture
echo "$(getconf GNU_LIBC_VERSION | cut -d' ' -f2)"
df -Pk /usr /var/cache | awk 'NR > 1 { print $4 }' | sort -n | head -n 1
echo "$(cat "$folder/progress" 2>/dev/null)"
)sh";

constexpr std::string_view record_script = R"sh(
mkdir -p "$folder"
cat > "$folder/progress.new"
sync "$folder/progress.new"
mv "$folder/progress.new" "$folder/progress"
sync "$folder"
)sh";

constexpr std::string_view claim_script = R"sh(
mkdir -p "$folder"
cat > "$folder/owner"
)sh";
constexpr int claimed_by_another = 75;  // an exit code

// The node is asked through its own API, unless it is a witness and has none.
constexpr std::string_view service_script = R"sh(
set -- --kubeconfig "$data/admin.kubeconfig"
[ -e "$2" ] || set -- --data-dir "$data"
pids=$(pidof shoald || true)
echo $(systemctl show -P NRestarts shoal) "${pids##* }"
systemctl show -P ActiveState shoal
timeout 10 shoal raft status "$@" --node "$node" >/dev/null 2>&1 && echo yes || echo no
)sh";

// Only the main process is killed: the others serve DNS and the Ingress, and enforce leases.
constexpr std::string_view stop_script = R"sh(
timeout 15 systemctl stop shoal && exit
systemctl kill --kill-who=main -s KILL shoal || true
for pid in $(pidof shoald); do
  ! grep -q shoal.service /proc/$pid/cgroup || kill -s KILL $pid || true
done
)sh";

// The package restarts only a service that is running.
constexpr std::string_view start_script = R"sh(
systemctl is-active -q shoal && exit
systemctl reset-failed shoal || true
systemctl start shoal
)sh";

Progress parse_progress(std::string_view line) {
  std::istringstream words{std::string(line)};
  std::string stage;
  Progress progress;
  words >> stage >> progress.digest >> progress.holds_level >> progress.level;
  const auto found = std::ranges::find(stage_names, stage);
  if (found == std::end(stage_names)) return {};
  progress.stage = static_cast<Progress::Stage>(found - stage_names);
  return progress;
}

class SshMachine final : public NodeMachine {
 public:
  explicit SshMachine(std::unique_ptr<remote::Machine> machine) : machine_(std::move(machine)) {}

  Result<MachineStatus> inspect() override {
    SHOAL_ASSIGN(const auto version, remote::installed_version(*machine_));
    SHOAL_ASSIGN(const auto lines, last_lines_of(inspect_script, 6));
    return MachineStatus{lines[0],
                         lines[1],
                         version,
                         lines[2],
                         lines[3],
                         std::strtoull(lines[4].c_str(), nullptr, 10) << 10,
                         parse_progress(lines[5])};
  }

  Status claim(const std::string& run_id) override {
    SHOAL_TRY(run(claim_script, {.input = run_id}));
    claim_check_ = fmt::format("[ \"$(cat \"$folder/owner\")\" = {} ] || exit {}\n",
                               shell_quoted(run_id), claimed_by_another);
    return {};
  }

  Status record(const Progress& progress) override {
    const auto line = fmt::format("{} {} {:d} {}\n", stage_names[progress.stage], progress.digest,
                                  progress.holds_level, progress.level);
    return run(record_script, {.input = line}).status();
  }

  Status save_installed() override {
    SHOAL_TRY(check_claim());
    return remote::save_installed_package(*machine_).status();
  }

  Status upload(const remote::Package& package) override {
    SHOAL_TRY(check_claim());
    SHOAL_ASSIGN(uploaded_, remote::upload_package(*machine_, package));
    return {};
  }

  Status install_uploaded(bool broken) override { return install(uploaded_, broken); }

  Status install_saved(bool broken) override {
    return install(std::string(remote::package_folder) + "/shoal-previous.deb", broken);
  }

  Result<ServiceState> service() override {
    SHOAL_ASSIGN(const auto lines, last_lines_of(service_script, 3));
    return ServiceState{lines[0], lines[1] == "failed" || lines[1] == "inactive",
                        lines[2] == "yes"};
  }

  std::string last_log_lines() override {
    const auto text = run("journalctl -u shoal -n 8 -o cat --no-pager | cut -c 1-300");
    return text.ok() ? std::string(trim(*text)) : "";
  }

  Status reset() override {
    return run("shoal reset --yes", {.timeout = std::chrono::minutes(10)}).status();
  }

 private:
  Result<std::string> run(std::string_view script, const remote::RunOptions& options = {}) {
    const auto whole = fmt::format("folder={}/upgrade{}{}{}", remote::package_folder,
                                   find_node_script, claim_check_, script);
    SHOAL_ASSIGN(auto finished, machine_->attempt(whole, options));
    if (finished.exit_code == claimed_by_another && !claim_check_.empty())
      return Status(Code::gone, "another `shoal upgrade apply` has taken over, so this one stops");
    if (finished.exit_code != 0) return Status(Code::internal, finished.complaint());
    return std::move(finished.out);
  }

  Status check_claim() { return run("true").status(); }

  // The user's profile may print lines of its own.
  Result<std::vector<std::string>> last_lines_of(std::string_view script, size_t count) {
    SHOAL_ASSIGN(const auto text, run(std::string(script) + "echo .\n"));
    const auto lines = split_at(trim(text), '\n');
    std::vector<std::string> last(count);
    const size_t present = std::min(count, lines.size() - 1);
    std::copy(lines.end() - 1 - present, lines.end() - 1, last.end() - present);
    return last;
  }

  Status install(const std::string& path, bool broken) {
    SHOAL_TRY(broken ? run(stop_script).status() : check_claim());
    SHOAL_TRY(remote::install_package(*machine_, path));
    return run(start_script).status();
  }

  const std::unique_ptr<remote::Machine> machine_;
  std::string uploaded_;
  std::string claim_check_;  // begins each script after claim()
};

}  // namespace

Result<std::unique_ptr<NodeMachine>> connect_machine(const std::string& destination,
                                                     const remote::SshOptions& options) {
  SHOAL_ASSIGN(auto machine, remote::Machine::connect(destination, options));
  return std::unique_ptr<NodeMachine>(std::make_unique<SshMachine>(std::move(machine)));
}

std::string destination_of(const NodeState& node) {
  return node.ssh.empty() ? "root@" + node.host : node.ssh;
}

}  // namespace shoal::upgrade
