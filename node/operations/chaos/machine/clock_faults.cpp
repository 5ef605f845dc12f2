#include <fmt/format.h>

#include "actors/runtime/services/skewed_clock.hpp"
#include "node/operations/chaos/machine/machine_faults.hpp"

namespace shoal::chaos {
namespace {

class ClockFaults final : public Family {
 public:
  ClockFaults(SkewedClock& clock, std::function<void(const std::string&)> began)
      : clock_(clock), began_(std::move(began)) {}

  Status prepare(ActiveFault&) override { return {}; }

  Status begin(ActiveFault& fault) override {
    const live::FaultSpec& spec = fault.spec;
    skew(fault, {spec.clock != "Monotonic", spec.clock != "Wall", Duration(spec.offset.ns()),
                 spec.driftPercent, fault.ends});
    began_(fault.name);
    return {};
  }

  // A jump of the monotonic clock happens only once. A drift starts again from the true time.
  Status adopt(ActiveFault& fault) override {
    const live::FaultSpec& spec = fault.spec;
    if (system_clock().mono() >= fault.ends) return {};
    if (spec.type == "DriftClock") return begin(fault);
    if (spec.clock != "Monotonic")
      skew(fault, {.wall = true, .jump = Duration(spec.offset.ns()), .ends = fault.ends});
    return {};
  }

  void observe(ActiveFault& fault) override {
    if (current_ != fault.id) return;
    const SkewedClock::Effects effects = clock_.effects();
    Evidence& evidence = fault.evidence;
    const int64_t readings = evidence.counters["readings"] = earlier_readings_ + effects.readings;
    evidence.counters["offsetMicros"] = effects.offset / 1us;
    evidence.effective = readings > 0;
    evidence.summary =
        fmt::format("moved the clock by {}; it was read {} times",
                    api::Duration::from_ns(effects.offset / 1ms * 1'000'000).to_string(), readings);
  }

  Status end(ActiveFault& fault) override {
    if (current_ != fault.id) return {};
    clock_.end();
    observe(fault);
    current_ = 0;
    return {};
  }

 private:
  void skew(ActiveFault& fault, const Skew& skew) {
    current_ = fault.id;
    earlier_readings_ = fault.evidence.counters["readings"];
    clock_.begin(skew);
  }

  SkewedClock& clock_;
  const std::function<void(const std::string&)> began_;
  uint64_t current_ = 0;  // a node has one clock fault at a time
  int64_t earlier_readings_ = 0;
};

}  // namespace

std::unique_ptr<Family> make_clock_faults(SkewedClock& clock,
                                          std::function<void(const std::string&)> began) {
  return std::make_unique<ClockFaults>(clock, std::move(began));
}

}  // namespace shoal::chaos
