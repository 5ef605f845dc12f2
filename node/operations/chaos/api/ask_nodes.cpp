#include "node/operations/chaos/api/fault_api.hpp"

#include <algorithm>
#include <mutex>

#include "actors/chaos/faults/record.hpp"

namespace shoal::chaos {
namespace {

struct Collection {
  std::mutex mutex;
  FaultAnswers answers;
  size_t missing = 0;
  std::function<void(FaultAnswers)> done;  // null after it was called
};

// A node may only report faults of its own.
Result<std::vector<live::Fault>> read_faults(const NodeName& from,
                                             const Result<std::vector<std::string>>& answer) {
  SHOAL_TRY(answer);
  std::vector<live::Fault> faults;
  for (const std::string& json : *answer) {
    SHOAL_ASSIGN(auto fault, parse_fault(json));
    if (fault.spec.node != from)
      return Status(Code::bad_request, "it has reported a fault of another node");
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
  all->missing = deadlines.size();
  all->done = std::move(done);
  for (const auto& [name, deadline] : deadlines) {
    const auto collect = [all, until, from = name](const Result<std::vector<std::string>>& answer) {
      auto faults = read_faults(from, answer);
      std::unique_lock lock(all->mutex);
      if (!all->done) return;
      auto& found = all->answers.faults;
      if (faults.ok()) std::ranges::move(*faults, std::back_inserter(found));
      if (!faults.ok()) all->answers.errors.emplace(from, faults.status());
      if (--all->missing > 0 && (until == AskUntil::all_answered || found.empty())) return;
      const auto finish = std::exchange(all->done, nullptr);
      lock.unlock();  // no other thread uses the answers now
      std::ranges::sort(found, {}, [](const live::Fault& fault) {
        return std::tie(fault.metadata.name, fault.spec.node);
      });
      finish(std::move(all->answers));
    };
    request.reply = Reply<std::vector<std::string>>(collect);
    nodes.ask(name, request, deadline);
  }
}

}  // namespace shoal::chaos
