// SelfCheckActor tests those parts of a node that do not report to the HealthBoard themselves.

#include <fmt/format.h>

#include "actors/cluster/context/peer_comparison.hpp"
#include "node/daemon/services/self_check.capnp.hpp"
#include "node/daemon/services/services.hpp"
#include "node/network/api_address/api_address.hpp"
#include "schema/actor/blocking.hpp"
#include "schema/base/files.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration self_check_every = 5s, self_check_timeout = 4s;
constexpr Duration actor_delay_max = 15s;

std::string_view trouble_of(const ActorView& actor) {
  if (actor.state == ActorState::degraded) return "keeps crashing";
  if (actor.state == ActorState::suspended) return "is suspended";
  return std::max(actor.handling, actor.oldest_message) > actor_delay_max ? "hangs" : "";
}

std::string first_troubled_actor(const std::vector<ActorView>& actors) {
  for (const ActorView& actor : actors)
    if (const auto trouble = trouble_of(actor); !trouble.empty())
      return fmt::format("The actor {} {}. See `shoal tree` and the log of the node.", actor.path,
                         trouble);
  return "";
}

// Judges the answer to a request for a container that does not exist.
Status runtime_health(const Status& answer) {
  if (answer.code() == Code::not_found || answer.code() == Code::method_not_allowed) return {};
  if (answer.code() != Code::timeout) return answer;
  return {Code::timeout, "it does not answer, so containerd may need a restart"};
}

// The file has no name, so a crash leaves nothing behind. Blocks.
Status write_to_disk(const std::string& folder) {
  const Fd file(open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  if (!file && errno == EOPNOTSUPP) return sync_directory(folder);
  const bool written = file && write_all(file.get(), "shoal") && fdatasync(file.get()) == 0;
  return written ? Status() : file_status(folder);
}

Status write_to_disks(const std::string& data_dir, const std::string& volumes_dir) {
  SHOAL_TRY(write_to_disk(data_dir));
  const Status volumes = write_to_disk(volumes_dir);
  return volumes.code() == Code::not_found ? Status() : volumes;  // the first volume creates it
}

}  // namespace

class SelfCheckActor final : public Actor<SelfCheckActor, SelfCheckMail> {
 public:
  SelfCheckActor(Context& context, const Parts* node, const System* system)
      : Actor(context), node_(*node), system_(*system) {}

  Status start() override {
    send_later(Duration::zero(), CheckParts{});
    return {};
  }

  void on(const CheckParts&) {
    report("actors", first_troubled_actor(system_.tree()));
    check_disk_space();
    check_disk_writes();
    report_slow_disk();
    if (node_.syncs) check_runtime();
    if (node_.api_address) report_api_address();
    send_later(self_check_every, CheckParts{});
  }

 private:
  using enum cluster::CheckState;

  void report(const std::string& part, const std::string& problem) {
    node_.health->report({cluster::Area::nodes, problem.empty() ? ok : failed, part, problem},
                         context().now());
  }

  void check_disk_space() {
    const auto space = node_.environment.disk_space();
    const bool has_room =
        disk_pressure::state_of(space, node_.options.disk_limits) == disk_pressure::DiskState::ok;
    report("disk-space",
           has_room ? "" : "The node " + disk_pressure::shortage(space) + ". Free space there.");
  }

  // An idle cluster writes nothing, so nothing else would notice a disk that hangs.
  void check_disk_writes() {
    const auto reply = reply_here<Done>(self_check_timeout, [this](const Result<Done>& written) {
      const bool hangs = written.status().code() == Code::timeout;
      node_.health->report(
          cluster::Area::nodes, "disk",
          hangs ? Status(Code::timeout, "a write to the disk hangs") : written.status(),
          context().now());
    });
    if (!write_in_progress_.expired()) return reply.answer(Status(Code::timeout, ""));
    const auto token = std::make_shared<bool>();
    write_in_progress_ = token;
    const Status posted = context().blocking_pool().post(
        {"self-check"},
        [token, reply, data = node_.options.data_dir, volumes = node_.options.volumes_path()] {
          const Status written = write_to_disks(data, volumes);
          reply.answer(written.ok() ? Result<Done>(Done{}) : written);
        });
    if (!posted.ok()) reply.answer(posted);
  }

  void report_slow_disk() {
    cluster::Check check{cluster::Area::nodes, ok, "disk-speed"};
    if (!node_.comparison->much_faster_members().empty()) {
      check.state = warning;
      check.message =
          "The last writes to its disk were much slower than on other nodes. Check the disk and "
          "its load.";
    }
    node_.health->report(std::move(check), context().now());
  }

  void check_runtime() {
    const auto reply =
        reply_here<std::string>(self_check_timeout, [this](const Result<std::string>& url) {
          node_.health->report(cluster::Area::nodes, cluster::runtime_part,
                               runtime_health(url.status()), context().now());
        });
    runtime::ask(node_.agents->own_setup().runtime.ref,
                 runtime::PrepareStream{{.container = {"self-check", "none"}}, reply});
  }

  void report_api_address() {
    node_.health->report({cluster::Area::address, node_.api_address->owns ? ok : unused,
                          cluster::address_owner_part},
                         context().now());
  }

  const Parts& node_;
  const System& system_;
  std::weak_ptr<bool> write_in_progress_;  // its job holds it, so a hung disk takes one thread
};

Status add_self_check(Parts& node) {
  for (const char* part : {"actors", "disk", "disk-space"})
    node.health->expect(cluster::Area::nodes, part, node.clock.mono());
  if (node.syncs)
    node.health->expect(cluster::Area::nodes, cluster::runtime_part, node.clock.mono());
  node.add(
      worker<SelfCheckActor>("self-check", make_ref<SelfCheckActor>(), &node, node.system.get()));
  return {};
}

}  // namespace shoal::daemon
