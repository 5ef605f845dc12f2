#pragma once
// An engine that counts and times writes and syncs. Thread safety and errors are those of the inner
// engine.

#include <memory>

#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"
#include "storage/engine/engine.hpp"

namespace shoal::engine {

// Null pointers: not measured.
struct EngineMetrics {
  metrics::Histogram* write_seconds = nullptr;
  // Size of keys and values, before the engine encodes them.
  metrics::Counter* write_bytes = nullptr;
  metrics::Histogram* sync_seconds = nullptr;
};

// The metrics and the clock must outlive the engine.
std::unique_ptr<Engine> measure(std::unique_ptr<Engine> inner, EngineMetrics metrics,
                                const Clock& clock);

}  // namespace shoal::engine
