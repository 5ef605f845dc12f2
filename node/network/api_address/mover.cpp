#include "node/network/api_address/mover.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstring>

#include "actors/cluster/context/peer_comparison.hpp"
#include "node/base/spawn/spawn.hpp"
#include "node/network/api_address/rules/lease_election.hpp"
#include "node/network/kernel/arp.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/coordination/coordination.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::network {
namespace {

constexpr Duration lease_write_gap = 1s;  // also the tick of the election
constexpr size_t complaint_bytes_max = 400;

// One run of the command. `timeout` ends it and its children, also if shoald has died.
class CommandRun {
 public:
  CommandRun(const ApiAddressSetup& setup, uint32_t address, MonoTime now)
      : deadline_(now + setup.command_timeout) {
    int ends[2] = {-1, -1};
    (void)!pipe2(ends, O_CLOEXEC);  // without a pipe, the start fails
    errors_.reset(ends[0]);
    const Fd written(ends[1]);
    fcntl(errors_.get(), F_SETFL, O_NONBLOCK);
    pid_ = node::spawn_program(
        {.command = {"timeout", "--signal=KILL", std::to_string(setup.command_timeout / 1s),
                     setup.command, print_ipv4(address), setup.node.name},
         .files = {node::null_device, node::null_device, written.get()},
         .environment = {{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                          "HOME=/root"}},
         .folder = "/",
         .leads = node::Spawn::Leads::group});
    if (pid_.ok()) process_.reset(int(syscall(SYS_pidfd_open, *pid_, 0)));
  }
  ~CommandRun() {
    if (!pid_.ok() || reaped_) return;
    kill(-*pid_, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(*pid_, nullptr, 0));
  }
  CommandRun(const CommandRun&) = delete;

  // Returns nothing while the command runs. The error of a command that hung is `timeout`.
  std::optional<Status> poll(node::SyncContext& context, MonoTime now) {
    if (!pid_.ok()) return Status(Code::internal, "cannot start: " + pid_.status().message());
    int status = 0;
    reaped_ = waitpid(*pid_, &status, WNOHANG) == *pid_;
    read_errors();
    if (!reaped_) {
      if (errors_) context.wake_when_readable(errors_.get());
      context.wake_when_readable(process_.get());
      return std::nullopt;
    }
    if (status == 0) return Status();
    if (now >= deadline_) return Status(Code::timeout, "did not end in time, and was killed");
    const std::string end = WIFEXITED(status) ? "exit code " + std::to_string(WEXITSTATUS(status))
                                              : "signal " + std::to_string(WTERMSIG(status));
    const std::string_view last_line = split_at(trim(complaint_), '\n').back();
    return Status(Code::internal, "ended with " + end + " (" + std::string(last_line) + ")");
  }

 private:
  void read_errors() {
    std::string buffer(1 << 16, '\0');  // as much as a pipe holds
    const ssize_t count = errors_ ? read(errors_.get(), buffer.data(), buffer.size()) : 0;
    if (count == 0) errors_.reset();
    if (count > 0) complaint_.append(buffer, 0, size_t(count));
    complaint_.erase(0, complaint_.size() - std::min(complaint_.size(), complaint_bytes_max));
  }

  const MonoTime deadline_;
  Result<pid_t> pid_ = pid_t(0);
  bool reaped_ = false;
  Fd process_, errors_;
  std::string complaint_;  // the end of its standard error
};

class CommandMover final : public AddressMover {
 public:
  CommandMover(ApiAddressSetup setup, uint32_t address)
      : setup_(std::move(setup)), address_(address) {}
  ~CommandMover() override { setup_.shared->owns = false; }

  Status run(const objects::View& view, node::SyncContext& context) override {
    const MonoTime now = setup_.writer.clock->mono();
    context.wake_at(now + lease_write_gap);
    // A restart is shorter than a move, so a node that stops keeps the Lease until it is dead.
    if (!setup_.shared->serves) return {};
    const auto lease = view.get<coordination::Lease>("kube-system", api_address_lease);
    const auto seen = look_at(view, lease);
    if (!seen.holds) command_.reset();
    check_command(context, now);
    const auto step = election_.next(seen, now);
    if (step == Step::run_command) {
      command_.emplace(setup_, address_, now);
      check_command(context, now);
    }
    follow_ownership(now);
    report(seen.holds, now);
    if (step != Step::claim && step != Step::release) return {};
    return write(view, lease, step == Step::claim ? setup_.node.name : "", now);
  }

 private:
  using Step = LeaseElection::Step;
  using StoredLease = objects::Typed<coordination::Lease>;

  LeaseElection::Seen look_at(const objects::View& view, const StoredLease& lease) const {
    const auto members = cluster::members_of(view.snapshot());
    const auto is_live = [&](const std::string& name) {
      const auto at = members.find(name);
      return at != members.end() && at->second.has_replica() && !at->second.dead &&
             !at->second.stands_back();
    };
    const std::string holder = lease ? lease->spec.holderIdentity.value_or("") : "";
    const bool holds = holder == setup_.node.name;
    const auto failing = setup_.shared->comparison->failing_ports();
    const bool api_fails =
        std::ranges::count(failing, setup_.api_port, &cluster::PortTest::port) > 0;
    return {.revision = lease.revision.value,
            .holds = holds,
            .own_write = holds && lease->spec.renewTime == stamp_,
            .holder_live = is_live(holder),
            .fit = is_live(setup_.node.name) && !api_fails};
  }

  // All attempts to replace one revision have the same stamp, because any of them may succeed.
  Status write(const objects::View& view, const StoredLease& stored, const std::string& holder,
               MonoTime now) {
    const bool repeats = written_for_ == stored.revision;
    if (!setup_.leadership->leader() || (repeats && now - written_at_ < lease_write_gap)) return {};
    if (!repeats) stamp_ = api::MicroTime::from_unix_ns(to_unix_ns(setup_.writer.clock->wall()));
    written_for_ = stored.revision;
    written_at_ = now;
    coordination::Lease lease = stored ? *stored : coordination::Lease();
    lease.metadata.namespace_ = "kube-system";
    lease.metadata.name = api_address_lease;
    lease.spec.holderIdentity = holder;
    lease.spec.renewTime = stamp_;
    auto operation = stored ? objects::update_of(lease) : objects::create_of(lease);
    return writer_.write(view, objects::unit_of(std::move(operation), "move the API address"));
  }

  void check_command(node::SyncContext& context, MonoTime now) {
    using enum LeaseElection::Outcome;
    const auto result = command_ ? command_->poll(context, now) : std::nullopt;
    if (!result) return;
    command_.reset();
    last_result_ = *result;
    const auto failure = result->code() == Code::timeout ? timed_out : failed;
    election_.command_ended(result->ok() ? succeeded : failure, now);
    if (!result->ok())
      log_error("api_address_command_failed",
                {{"command", setup_.command}, {"error", result->message()}});
  }

  // Some providers' routers still ask by ARP. Where none does, a failure is harmless.
  void follow_ownership(MonoTime now) {
    const bool owns = election_.has_address();
    const bool changes = setup_.shared->owns.exchange(owns) != owns;
    if (changes && owns) log_info("api_address_taken", {{"address", print_ipv4(address_)}});
    if (changes && !owns) log_info("api_address_yielded", {{"address", print_ipv4(address_)}});
    if (!owns) return responder_.reset();
    if (!responder_) responder_ = ArpResponder::start(setup_.node.ip, [] {});
    responder_->answer_for({address_}, !election_.is_confirmed(now));
    if (changes) (void)responder_->announce(address_);
  }

  void report(bool holds, MonoTime now) const {
    using enum cluster::CheckState;
    cluster::Check check{cluster::Area::address, holds ? ok : unused, address_command_part};
    const bool is_awaited = holds && !election_.has_address();
    if (access(setup_.command.c_str(), X_OK) != 0) {
      check.state = is_awaited ? failed : warning;
      check.message = setup_.command + " cannot run: " + std::strerror(errno) +
                      ". Install it, or correct --api-address-command.";
    } else if (!last_result_.ok()) {
      check.state = is_awaited ? failed : warning;
      check.message = "The last run of " + setup_.command + " " + last_result_.message() +
                      ". Repair it; a restart of shoald clears this message.";
    } else if (is_awaited) {
      check.state = pending;
      check.message = setup_.command + " is moving the API address here. Wait for it.";
    }
    setup_.health->report(std::move(check), now);
  }

  const ApiAddressSetup setup_;
  const uint32_t address_;
  node::Writer writer_{"api-address", setup_.writer};
  LeaseElection election_;
  std::optional<Revision> written_for_;  // the revision of the Lease that the last write replaces
  MonoTime written_at_{};
  api::MicroTime stamp_;  // the renewTime of that write, by which this process recognizes it
  std::optional<CommandRun> command_;
  Status last_result_;                       // of the command
  std::unique_ptr<ArpResponder> responder_;  // while this node has the address
};

}  // namespace

std::unique_ptr<AddressMover> AddressMover::make(const ApiAddressSetup& setup, uint32_t address) {
  return std::make_unique<CommandMover>(setup, address);
}

}  // namespace shoal::network
