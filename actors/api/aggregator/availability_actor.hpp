#pragma once
// AvailabilityActor regularly reads the discovery document of each aggregated API server. Every
// node needs the result for its own discovery. Only the leader writes the condition Available, so
// nodes that disagree do not make it flap. Other actors read from these servers through it.

#include "actors/api/aggregator/aggregator.capnp.hpp"
#include "actors/api/aggregator/aggregator.hpp"
#include "schema/actor/actor.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::aggregator {

struct AvailabilitySetup {
  std::shared_ptr<Aggregator> aggregator;
  std::function<bool()> is_leader;
  replica::Proposer propose;
};

class AvailabilityActor final : public Actor<AvailabilityActor, AvailabilityMail> {
 public:
  AvailabilityActor(Context& context, AvailabilitySetup setup)
      : Actor(context), setup_(std::move(setup)) {}
  Status start() override;
  void on(const CheckServers&);
  void on(const ReadPath& m);

 private:
  using Api = objects::Typed<APIService>;
  struct Check {
    Api api;  // as it was checked
    bool running = false;
    MonoTime due{};
    std::optional<Availability> result;
  };

  void fetch(const Api& api, std::string path, std::function<void(Result<json::Value>)> then);
  void discover(const Api& api, int tries_left);
  void conclude(const Api& api, Availability result, std::shared_ptr<const Discovered> discovered);
  void write_conditions();

  const AvailabilitySetup setup_;
  std::map<std::string, Check> checks_;  // by the name of the APIService
  size_t writes_pending_ = 0;
};

}  // namespace shoal::aggregator
