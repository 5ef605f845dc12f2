#pragma once
// ActorTable holds the desired and the observed state of the long-lived actors of one external
// controller. The shard owns it. It notes the decisions and what the program has sent, and notifies
// the ProxyActor of the entry, which then asks it to act on the difference. The state is kept here
// and not in the messages, so a proxy that is killed or loses a message still catches up.

#include <atomic>
#include <map>
#include <optional>

#include "actors/controllers/runner/program_sender.hpp"

namespace shoal::controllers {

using ProxyRef = Ref<ProxyMail>;

inline constexpr size_t actor_messages_in_flight_max = 1024;  // further ones are dropped

// Returns Code::invalid if a decision cannot have these actors.
Status check_actors(const std::vector<external::DesiredActor>& actors,
                    const ExternalBounds& bounds);

class ActorTable {
 public:
  ActorTable(const ProgramSender& to_program, const ExternalBounds& bounds)
      : to_program_(to_program), bounds_(bounds) {}

  // The caller starts and stops the proxies.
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
  // Returns the uid of the object with this name that has actors, or an empty one.
  Uid uid_of(const ObjectName& owner) const;
  std::vector<external::ActorState> states(const ObjectName& owner, const Uid& uid) const;

  // Answers the request. Returns the actor's object if it has accepted a new report or failure.
  std::optional<ObjectName> sync(const SyncProxy& request);
  void stop(const Proxy& proxy);
  void pass(const Proxy& receiver, const MessageIn& message) const;

  void deliver(const external::ActorReport& report);
  void deliver(const external::ActorMessage& message);
  void deliver(const external::ActorEnded& ended);

 private:
  struct Entry {
    ObjectName owner;
    Uid uid;
    ProxyRef ref;
    external::DesiredActor desired;
    uint64_t config_number = 1, sent_number = 0;
    uint64_t id = 0;  // of the actor in the program; 0: there is none
    std::optional<std::string> new_report, new_failure;  // not accepted by the proxy yet
    std::string report, failure;
    bool failed = false;  // the actor must not start until its proxy has ended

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
  bool accept_updates(Entry& entry);

  const ProgramSender& to_program_;
  const ExternalBounds bounds_;
  Entries entries_;
  std::map<uint64_t, std::string> paths_;     // of the actors that have not ended, by id
  std::map<std::string, uint64_t> stopping_;  // the actors that were told to stop, by path
  uint64_t last_id_ = 0;
  size_t bytes_ = 0;
  std::shared_ptr<std::atomic<size_t>> in_flight_ = std::make_shared<std::atomic<size_t>>(0);
};

}  // namespace shoal::controllers
