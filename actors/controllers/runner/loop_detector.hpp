#pragma once
// LoopDetector finds the objects whose writes keep causing their own next reconcile, without
// progress. Pure; not thread safe.
//
// A *chain* is a series of reconciles of one object that all write, and between which nobody else
// changes an input. A step of a chain is one of these:
//
// - Progress: it adds children, or changes an object that is older than the chain. No limit.
// - A repeat: the chain has had the same decision, apart from the current time.
// - Undecidable, because a counter looks like a workflow until that ends. Its limit is higher, and
//   the delay grows slowly.

#include <map>
#include <set>

#include "actors/controllers/runner/controllers.capnp.hpp"

namespace shoal::controllers {

inline constexpr Duration loop_rest_max = std::chrono::seconds(16);

// `now` is the time that the program was given.
LoopStep loop_step_of(const decision::Reader& reader, const std::string& primary_key,
                      const ProgramTask& task, const external::Decision& sent,
                      const decision::Decided& decided, WallTime now);

struct Loop {
  Duration rest{};                // zero: there is no loop
  std::string_view message = {};  // a constant
};

class LoopDetector {
 public:
  static constexpr uint64_t undecidable_per_repeat = 8;
  explicit LoopDetector(uint32_t repeats_max) : repeats_max_(repeats_max) {}

  // For a reconcile that has written objects, up to the revision `written`, or has changed actors.
  Loop note(const ObjectName& name, const LoopStep& step, Revision written, bool changed_actors);
  // For a reconcile that had nothing to write.
  void forget(const ObjectName& name) { chains_.erase(name); }

 private:
  struct Chain {
    Revision began;
    std::set<uint64_t> decisions = {};
    uint32_t repeats = 0, undecidable = 0;
    // The remaining fields describe the last step.
    LoopStep last = {};  // without its inputs
    uint64_t foreign_inputs = 0;
    Revision written = {};
    bool changed_actors = false;

    uint64_t hash_foreign_inputs(const LoopStep& step) const;
  };

  const uint32_t repeats_max_;
  std::map<ObjectName, Chain> chains_;
};

}  // namespace shoal::controllers
