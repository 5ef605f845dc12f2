#include "storage/engine/measured/measured_engine.hpp"

#include "storage/engine/forwarding_engine.hpp"

namespace shoal::engine {
namespace {

class MeasuredEngine final : public ForwardingEngine {
 public:
  MeasuredEngine(std::unique_ptr<Engine> inner, EngineMetrics metrics, const Clock& clock)
      : ForwardingEngine(std::move(inner)), metrics_(metrics), clock_(clock) {}

  Status write(const WriteBatch& batch) override {
    const auto began = clock_.mono();
    auto status = ForwardingEngine::write(batch);
    if (metrics_.write_seconds) metrics_.write_seconds->observe(clock_.mono() - began);
    if (metrics_.write_bytes) metrics_.write_bytes->add(batch.bytes());
    return status;
  }
  Status sync() override {
    const auto began = clock_.mono();
    auto status = ForwardingEngine::sync();
    if (metrics_.sync_seconds) metrics_.sync_seconds->observe(clock_.mono() - began);
    return status;
  }
  Status ingest(std::unique_ptr<BulkLoad> bulk_load) override {
    const auto began = clock_.mono();
    auto status = ForwardingEngine::ingest(std::move(bulk_load));
    if (metrics_.sync_seconds) metrics_.sync_seconds->observe(clock_.mono() - began);
    return status;
  }

 private:
  EngineMetrics metrics_;
  const Clock& clock_;
};

}  // namespace

std::unique_ptr<Engine> measure(std::unique_ptr<Engine> inner, EngineMetrics metrics,
                                const Clock& clock) {
  return std::make_unique<MeasuredEngine>(std::move(inner), metrics, clock);
}

}  // namespace shoal::engine
