#include "storage/engine/measured/measured_engine.hpp"

#include "storage/engine/forwarding_engine.hpp"

namespace shoal::engine {
namespace {

class MeasuredEngine final : public ForwardingEngine {
 public:
  MeasuredEngine(std::unique_ptr<Engine> inner, EngineMeasures measures, const Clock& clock)
      : ForwardingEngine(std::move(inner)), measures_(measures), clock_(clock) {}

  Status write(const WriteBatch& batch) override {
    const auto began = clock_.mono();
    auto status = ForwardingEngine::write(batch);
    if (measures_.write_seconds) measures_.write_seconds->observe(clock_.mono() - began);
    if (measures_.write_bytes) measures_.write_bytes->add(batch.bytes());
    return status;
  }
  Status sync() override {
    const auto began = clock_.mono();
    auto status = ForwardingEngine::sync();
    if (measures_.sync_seconds) measures_.sync_seconds->observe(clock_.mono() - began);
    return status;
  }
  Status take(std::unique_ptr<Intake> intake) override {
    const auto began = clock_.mono();
    auto status = ForwardingEngine::take(std::move(intake));
    if (measures_.sync_seconds) measures_.sync_seconds->observe(clock_.mono() - began);
    return status;
  }

 private:
  EngineMeasures measures_;
  const Clock& clock_;
};

}  // namespace

std::unique_ptr<Engine> measure(std::unique_ptr<Engine> inner, EngineMeasures measures,
                                const Clock& clock) {
  return std::make_unique<MeasuredEngine>(std::move(inner), measures, clock);
}

}  // namespace shoal::engine
