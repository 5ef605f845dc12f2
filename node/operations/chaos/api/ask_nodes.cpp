#include "node/operations/chaos/api/fault_api.hpp"

#include <algorithm>

#include "actors/chaos/faults/record.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::chaos {
namespace {

struct Collection {
  Mutex mutex;
  FaultAnswers answers GUARDED_BY(mutex);
  size_t missing GUARDED_BY(mutex) = 0;
  std::set<NodeName> replicas;
  std::function<void(FaultAnswers)> done GUARDED_BY(mutex);  // null after it was called
};

// A node may only report faults of its own, and with the wanted name if there is one.
Result<std::vector<live::Fault>> read_faults(const NodeName& from, const std::string& wanted,
                                             const Result<std::vector<std::string>>& answer) {
  SHOAL_TRY(answer);
  std::vector<live::Fault> faults;
  for (const std::string& json : *answer) {
    SHOAL_ASSIGN(auto fault, parse_fault(json));
    if (fault.spec.node != from)
      return Status(Code::bad_request, "it has reported a fault of another node");
    if (!wanted.empty() && fault.metadata.name != wanted)
      return Status(Code::bad_request, "it has reported a fault with another name");
    faults.push_back(std::move(fault));
  }
  return faults;
}

}  // namespace

void ask_nodes(const FaultNodes& nodes, const std::map<NodeName, Duration>& deadlines,
               cluster::FaultRequest request, AskUntil until,
               std::function<void(FaultAnswers)> done) {
  if (deadlines.empty()) return done({});
  const auto all = std::make_shared<Collection>();
  {
    const Lock lock(all->mutex);
    all->missing = deadlines.size();
    all->done = std::move(done);
  }
  all->replicas = nodes.replicas();
  for (const auto& [name, deadline] : deadlines) {
    const bool ends_early = until == AskUntil::replica_has_found && all->replicas.contains(name);
    const auto collect = [all, ends_early, wanted = request.name,
                          from = name](const Result<std::vector<std::string>>& answer) {
      auto faults = read_faults(from, wanted, answer);
      Lock lock(all->mutex);
      if (!all->done) return;
      auto& found = all->answers.faults;
      const bool is_enough = ends_early && faults.ok() && !faults->empty();
      if (faults.ok()) std::ranges::move(*faults, std::back_inserter(found));
      if (!faults.ok()) all->answers.errors.emplace(from, faults.status());
      if (--all->missing > 0 && !is_enough) return;
      const auto finish = std::exchange(all->done, nullptr);
      FaultAnswers answers = std::move(all->answers);
      lock.unlock();
      std::ranges::sort(answers.faults, {}, [&](const live::Fault& fault) {
        return std::tuple(std::string_view(fault.metadata.name),
                          !all->replicas.contains(fault.spec.node),
                          std::string_view(fault.spec.node));
      });
      finish(std::move(answers));
    };
    request.reply = Reply<std::vector<std::string>>(collect);
    nodes.ask(name, request, deadline);
  }
}

std::set<NodeName> nodes_that_reserve_names(const FaultNodes& nodes, const NodeName& target) {
  auto names = nodes.replicas();
  names.insert(target);
  return names;
}

}  // namespace shoal::chaos
