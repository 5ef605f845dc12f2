#pragma once
// ActorTable holds the desired and the observed state of the long-lived actors of one external
// controller. The shard writes the desired state, the session notes what the program has sent, and
// the ProxyActor of each entry acts on the difference. The state is kept here and not in the
// messages, so a proxy that is killed or loses a message still catches up. These actors write it
// under a lock, because it must survive the end of a proxy or the shard, and any lost message.

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "actors/controllers/runner/controllers.capnp.hpp"
#include "actors/controllers/runner/external_controller.hpp"
#include "actors/controllers/runner/program_sender.hpp"
#include "schema/actor/ref.hpp"

namespace shoal::controllers {

using ProxyRef = Ref<ProxyMail>;

// Names an entry. An entry that is replaced gets another `ref`.
struct Proxy {
  std::string path;  // NAMESPACE/OBJECT/NAME
  ProxyRef ref;
};

inline constexpr size_t actor_messages_in_flight_max = 1024;  // further ones are dropped

// Returns Code::invalid if a decision cannot have these actors.
Status check_actors(const std::vector<external::DesiredActor>& actors,
                    const ExternalBounds& bounds);

class ActorTable {
 public:
  ActorTable(const ProgramSender& to_program, const ExternalBounds& bounds)
      : to_program_(to_program), bounds_(bounds) {}

  // For the shard, which starts and stops the proxies.
  struct Changes {
    std::vector<Proxy> added;
    std::vector<std::string> removed;  // paths
    bool configured = false;
    Status refusal;  // a bound was reached, so some actors were not added or configured
  };
  Changes set(const ObjectName& owner, const Uid& uid,
              const std::vector<external::DesiredActor>& actors, bool may_add);
  std::vector<std::string> clear();  // after the epoch has ended; returns the removed paths
  bool has(const Proxy& proxy) const;
  // Whether an earlier object with the same name still has actors.
  bool has_others(const ObjectName& owner, const Uid& uid) const;
  // Returns the objects whose actors have reported or failed since the last call.
  std::set<ObjectName> take_changed();

  std::vector<external::ActorState> states(const ObjectName& owner, const Uid& uid) const;

  // For proxies.
  struct Synced {
    bool removed = false;  // the proxy is no longer needed
    bool changed = false;  // take_changed() has something new
    std::string failure;   // the actor has ended, and the proxy must fail
  };
  // Starts or configures the actor, and accepts its report or its end. A start waits until the
  // previous actor with this path has ended, unless `force_start` is set.
  Synced sync(const Proxy& proxy, bool force_start);
  void stop(const Proxy& proxy);
  void forward(const Proxy& sender, const MessageOut& message) const;
  void receive(const Proxy& receiver, const MessageIn& message) const;

  // For the session.
  void deliver(external::ActorReport report);
  void deliver(external::ActorMessage message);
  void deliver(external::ActorEnded ended);

 private:
  struct Entry {
    ObjectName owner;
    Uid uid;
    uint64_t epoch = 0;
    ProxyRef ref;
    external::DesiredActor desired;
    uint64_t config_number = 1, sent_number = 0;
    uint64_t id = 0;  // of the actor in the program; 0: there is none
    std::optional<std::string> new_report, new_failure;  // not accepted by the proxy yet
    std::string report, failure;

    size_t bytes() const;
  };
  using Entries = std::map<std::string, Entry>;

  Entry* find(const Proxy& proxy);
  const Entry* find(const Proxy& proxy) const;
  Entries::iterator find_running(uint64_t id);
  void configure(Entry& entry, const std::string& config);
  void start_actor(const std::string& path, Entry& entry);
  void stop_actor(const std::string& path, Entry& entry);
  void fail(const std::string& path, Entry& entry, std::string why);
  void accept_updates(Entry& entry, Synced& synced);

  const ProgramSender& to_program_;
  const ExternalBounds bounds_;
  mutable std::mutex mutex_;
  Entries entries_;
  std::map<uint64_t, std::string> paths_;     // of the actors that have not ended, by id
  std::map<std::string, uint64_t> stopping_;  // the actors that were told to stop, by path
  std::set<ObjectName> changed_;
  uint64_t last_id_ = 0;
  size_t bytes_ = 0;
  std::shared_ptr<std::atomic<size_t>> in_flight_ = std::make_shared<std::atomic<size_t>>(0);
};

}  // namespace shoal::controllers
