#include "node/assembly/damage.hpp"

#include <cstdlib>
#include <filesystem>
#include <optional>

#include "actors/cluster/identity/identity.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "node/disk_reserve/disk_reserve.hpp"
#include "node/guard/decide.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "storage/engine/engine.hpp"

namespace shoal::node {
namespace {

namespace fs = std::filesystem;

constexpr int exit_disk_failed = 74;              // EX_IOERR; the guard starts shoald again
constexpr const char* rebuild_file = "/rebuild";  // contains the reason

// The log is moved last, because a node without a log asks to rejoin.
Status set_aside(const std::string& data_dir) {
  const auto aside = data_dir + "/damaged";
  std::error_code error;
  fs::remove_all(aside, error);
  if (!error) fs::create_directory(aside, error);
  if (!error) fs::permissions(aside, fs::perms::owner_all, error);
  for (const char* part : {"/state", "/log"})
    if (!error && fs::exists(data_dir + part, error))
      fs::rename(data_dir + part, aside + part, error);
  // The request is deleted last, so that an interrupted run is repeated completely.
  for (const char* part : {"/apply.page", rebuild_file})
    if (!error) fs::remove(data_dir + part, error);
  if (error) return {Code::internal, "cannot move the damaged data away: " + error.message()};
  return {};
}

// Only the state is lost. The node remains the same member, but cannot become the leader until
// another member has sent it a state.
Result<std::unique_ptr<State>> without_a_state(const StateOptions& options, const NodeName& name,
                                               Result<std::unique_ptr<State>>& state) {
  const auto first = (*state)->disk().log().first_index().value;
  const auto meta = (*state)->disk().log().start_meta();
  const bool sole = meta && meta->membership.voters == std::vector{(*state)->member()};
  if (sole)
    return Status(Code::internal, options.data_dir +
                                      "/state is lost, and no other member could lead: see `shoal "
                                      "recover --help` for a disk of the others");
  if (!cluster::knows_others(options.data_dir, name))
    return Status(Code::internal, options.data_dir + "/state is lost, and the log begins at " +
                                      std::to_string(first) +
                                      ": restore a snapshot, because no other node has the state");
  log_event(Severity::warning, "event=state_lost log_begins_at=" + std::to_string(first));
  return std::move(state);
}

}  // namespace

void end_with_failed_disk(const Status& status) {
  log_event(Severity::error, "event=disk_failed reason=" + quoted_text(status.message()));
  flush_log();
  std::_Exit(exit_disk_failed);
}

namespace {

std::function<void(const Status&)> answer_to_damage(const std::string& data_dir,
                                                    const NodeName& name) {
  return [data_dir, name](const Status& status) {
    if (cluster::others_are_a_group(data_dir, name)) end_with_failed_disk(status);
    log_event(Severity::error,
              "event=disk_damaged alone=true reason=" + quoted_text(status.message()));
  };
}

}  // namespace

std::shared_ptr<replica::ScrubSetup> scrub_of(State& state, const Options& options) {
  auto setup = std::make_shared<replica::ScrubSetup>();
  setup->disk = &state.disk();
  setup->executor = &state.scrub_executor();
  setup->interval = options.scrub_interval;
  setup->on_damage = answer_to_damage(options.data_dir, options.name);
  return setup;
}

namespace {

Result<std::unique_ptr<State>> open_databases(StateOptions options, const NodeName& name) {
  options.on_damage = answer_to_damage(options.data_dir, name);
  std::error_code error;
  const bool asked = fs::exists(options.data_dir + rebuild_file, error);
  const bool others = cluster::others_are_a_group(options.data_dir, name);
  if (!asked || !others) {
    // There are no other members, so the node keeps its data. The request must not take effect
    // later.
    if (asked) fs::remove(options.data_dir + rebuild_file, error);
    auto state = State::open(options);
    if (state.ok() && (*state)->disk().state_missing())
      return without_a_state(options, name, state);
    if (state.ok() || !engine::is_damaged(state.status()) || !others) return state;
    log_event(Severity::error,
              "event=disk_damaged reason=" + quoted_text(state.status().message()) +
                  " kept_at=" + quoted_text(options.data_dir + "/damaged"));
  }
  SHOAL_TRY(set_aside(options.data_dir));
  options.fresh_member = MemberId{entropy()};
  return State::open(options);
}

}  // namespace

Result<std::unique_ptr<State>> open_or_rejoin(StateOptions options, const NodeName& name) {
  const std::string data_dir = options.data_dir;
  release_disk_reserve(data_dir);
  auto state = open_databases(std::move(options), name);
  if (state.ok()) keep_disk_reserve(data_dir);
  return state;
}

void end_former_member(const Status& why) {
  log_event(Severity::error, "event=membership_ended reason=" + quoted_text(why.message()));
  flush_log();
  std::_Exit(guard::do_not_restart);
}

void rebuild(const std::string& data_dir, const std::string& why) {
  const auto kept = tls::write_private_file(data_dir + rebuild_file, why + "\n");
  log_event(Severity::error, "event=replica_rebuilt reason=" + quoted_text(why) +
                                 " kept_at=" + quoted_text(data_dir + "/damaged") +
                                 (kept.ok() ? "" : " failed=" + quoted_text(kept.message())));
  flush_log();
  std::_Exit(exit_disk_failed);
}

}  // namespace shoal::node
