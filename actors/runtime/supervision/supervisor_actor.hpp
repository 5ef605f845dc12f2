#pragma once
// SupervisorActor carries out the decisions of rules/. Its table of children outlives its
// incarnations. A supervisor that was killed therefore comes back with the children that were added
// while it ran, except temporary ones, which are never started twice.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/runtime/supervision/spawner.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "schema/actor/warms_up.hpp"

namespace shoal {

class SupervisorActor final : public Actor<SupervisorActor, SupervisorMail>, public WarmsUp {
 public:
  // The specs of all children, with the order in which they were added. Only one incarnation uses
  // it at a time.
  struct Table {
    void add(ActorSpec spec);
    std::map<std::string, std::pair<uint64_t, ActorSpec>> specs;
    uint64_t next = 0;
  };
  SupervisorActor(Context& context, SupervisorFlags flags, std::shared_ptr<Table> table,
                  std::shared_ptr<const RegisteredSpecs> registered);
  ~SupervisorActor() override;

  Status start() override;
  bool warm() const override { return state_.ever_up; }
  void on(const StartChild& m);
  void on(const StopChild& m);
  void on(const std::shared_ptr<const ChildEvent>& child_event);

 private:
  struct Run {
    uint64_t number = 0;
    std::shared_ptr<IncarnationHandle> incarnation;
    std::vector<Reply<Done>> started;  // replies to send after the first start
    std::vector<Reply<Done>> ended;
  };
  void step(const std::optional<SupervisorEvent>& event);
  void carry_out(const StartChildNow& action);
  void carry_out(const StopChildNow& action);
  void carry_out(const RetryLater& action);
  void carry_out(const ForgetChild& action);
  void carry_out(const MarkDegraded& action);
  void carry_out(const EndSelf& action);
  const ActorSpec* spec(const std::string& id) const;
  std::string path_of(const std::string& id) const { return context().path() + "/" + id; }

  std::shared_ptr<Table> table_;
  std::shared_ptr<const RegisteredSpecs> registered_;
  SupervisorState state_;
  std::map<std::string, Run> runs_;
  uint64_t next_run_ = 0;
};

}  // namespace shoal
