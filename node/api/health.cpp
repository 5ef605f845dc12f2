#include "node/api/health.hpp"

#include <memory>
#include <utility>

#include "schema/base/mutex.hpp"
#include "storage/replica/replica.capnp.hpp"

namespace shoal::api {
namespace {

// Combines simultaneous requests: a question is asked once, and everybody who asks meanwhile gets
// the same answer.
template <class T>
class Shared : public std::enable_shared_from_this<Shared<T>> {
 public:
  using Ask = std::function<void(Reply<T>)>;
  using Callback = std::function<void(Result<T>)>;
  Shared(Ask ask, const HealthSetup& setup) : ask_(std::move(ask)), later_(setup.later) {}

  void ask(Callback callback) {
    {
      Lock lock(mutex_);
      // Any client can fill the list, but it is emptied after health_timeout at the latest.
      if (waiting_.size() >= health_waiters_max)
        return callback(Status(Code::too_many_requests, "too many ask"));
      waiting_.push_back(std::move(callback));
      if (waiting_.size() > 1) return;
    }
    Reply<T> reply([self = this->shared_from_this()](Result<T> result) { self->answer(result); });
    later_(health_timeout,
           [reply] { reply.answer(Status(Code::timeout, "no answer within a second")); });
    ask_(reply);
  }

 private:
  void answer(const Result<T>& result) {
    std::vector<Callback> waiting;
    {
      Lock lock(mutex_);
      waiting.swap(waiting_);
    }
    for (auto& callback : waiting) callback(result);
  }

  Ask ask_;
  Later later_;
  Mutex mutex_;
  std::vector<Callback> waiting_ GUARDED_BY(mutex_);
};

Result<Done> reported(bool good, const std::string& otherwise) {
  if (good) return Done{};
  return Status(Code::unavailable, otherwise);
}

// Any answer, even an error, shows that the actor is alive. Only a timeout does not.
Result<Done> raft_lives(const Result<raft::RaftStatus>& status) {
  bool silent = !status.ok() && status.status().code() == Code::timeout;
  return reported(!silent, "the log's actor does not answer");
}

// Free space is checked first, because a member without it is reported as stalled, too.
Result<Done> disk_serves(const Result<raft::RaftStatus>& status, disk_pressure::DiskSpace space,
                         const disk_pressure::DiskLimit& needed) {
  if (!status.ok()) return status.status();
  const uint64_t bytes = needed.of(space.size);
  if (space.free < bytes)
    return reported(false, std::to_string(space.free >> 20) + " MiB are free, " +
                               std::to_string(bytes >> 20) + " are needed");
  return reported(!status->stalled, "the log or the state makes no progress");
}

// Waits for the default objects for a while, because a client that gets an error may ask again only
// much later. Test environments do so every 100 ms.
void await_bootstrap(const std::function<bool()>& bootstrapped, const Later& later, int looks,
                     const Reply<Done>& reply) {
  constexpr shoal::Duration pause = std::chrono::milliseconds(5);
  const bool done = bootstrapped();
  if (done || looks * pause >= health_timeout)
    return reply.answer(reported(done, "the default objects do not exist yet"));
  later(pause, [=] { await_bootstrap(bootstrapped, later, looks + 1, reply); });
}

Result<Done> replica_serves(const Result<Done>& caught_up) {
  if (caught_up.ok()) return Done{};
  return reported(false, "not caught up with the leader: " + caught_up.status().message());
}

HealthCheck shutdown_check(const HealthSetup& setup) {
  return {"shutdown",
          [ask = setup.stopping](Reply<Done> reply) {
            reply.answer(reported(!ask(), "this node is shutting down"));
          },
          true};
}

}  // namespace

std::string why_held(LogIndex held) {
  const auto entry = std::to_string(held.value);
  return "applying entry " + entry + " of the log killed this node again and again: it holds " +
         "before it and takes no writes until a node that could apply it is reached, or `shoal " +
         "raft skip " + entry + "`";
}

std::vector<HealthCheck> node_health(const HealthSetup& setup) {
  const auto get_status = [actor = setup.raft](Reply<raft::RaftStatus> reply) {
    (void)actor.send(replica::GetStatus{std::move(reply)});
  };
  auto raft = std::make_shared<Shared<raft::RaftStatus>>(get_status, setup);
  auto replica = std::make_shared<Shared<Done>>(setup.catch_up, setup);
  std::vector<HealthCheck> checks;
  checks.push_back({"raft", [raft](Reply<Done> reply) {
                      raft->ask([reply](auto status) { reply.answer(raft_lives(status)); });
                    }});
  checks.push_back({"leader",
                    [ask = setup.has_leader](Reply<Done> reply) {
                      reply.answer(reported(ask(), "no leader is known"));
                    },
                    true});
  checks.push_back(
      {"disk",
       [raft, space = setup.disk_space, needed = setup.disk_needed](Reply<Done> reply) {
         raft->ask([reply, space, needed](auto status) {
           reply.answer(disk_serves(status, space(), needed));
         });
       },
       true});
  checks.push_back({"apply",
                    [ask = setup.held_at](Reply<Done> reply) {
                      const auto held = ask();
                      reply.answer(reported(!held, why_held(held)));
                    },
                    true});
  checks.push_back({"replica",
                    [replica](Reply<Done> reply) {
                      replica->ask([reply](auto done) { reply.answer(replica_serves(done)); });
                    },
                    true});
  checks.push_back({"bootstrap",
                    [ask = setup.bootstrapped, later = setup.later](Reply<Done> reply) {
                      await_bootstrap(ask, later, 0, reply);
                    },
                    true});
  checks.push_back({"clock",
                    [check = setup.check_clock](Reply<Done> reply) {
                      const Status status = check();
                      reply.answer(reported(status.ok(), status.message()));
                    },
                    true});
  checks.push_back(shutdown_check(setup));
  return checks;
}

std::vector<HealthCheck> worker_health(const HealthSetup& setup,
                                       std::function<Status()> check_node) {
  const auto upstream = std::make_shared<Shared<Done>>(setup.catch_up, setup);
  const auto ask_upstream = [upstream](Reply<Done> reply) {
    upstream->ask([reply](auto done) { reply.answer(replica_serves(done)); });
  };
  const auto ask_node = [check_node](Reply<Done> reply) {
    const Status status = check_node();
    reply.answer(reported(status.ok(), status.message()));
  };
  return {{"upstream", ask_upstream, true}, {"node", ask_node, true}, shutdown_check(setup)};
}

}  // namespace shoal::api
