#pragma once
// ScrubActor: regularly reads all data that this member has on disk, the log and the state. Damage
// is thus found while other members still have the data, not when it is needed. It only reads, in
// small steps, on its own executor. A restarted actor begins again.

#include <memory>

#include "schema/actor/actor.hpp"
#include "storage/replica/replica.capnp.hpp"
#include "storage/replica/scrub_pass.hpp"

namespace shoal::metrics {
class Counter;
class Gauge;
class Registry;
}  // namespace shoal::metrics

namespace shoal::replica {

inline constexpr size_t scrub_step_bytes = 256u << 10;
inline constexpr uint64_t scrub_bytes_per_second = 4u << 20;
inline constexpr Duration scrub_interval = std::chrono::hours(24);  // the default

// The setup of all incarnations. The objects that it points to must outlive the actor and its jobs.
struct ScrubSetup {
  const Disk* disk = nullptr;
  Executor* executor = nullptr;
  // From the end of one pass to the beginning of the next; 0: never.
  Duration interval = scrub_interval;
  std::function<void(const Status&)> on_damage;
  metrics::Registry* metrics = nullptr;  // may be null
};

class ScrubActor final : public Actor<ScrubActor, ScrubMail> {
 public:
  ScrubActor(Context& context, std::shared_ptr<const ScrubSetup> setup);
  Status start() override;
  void on(const BeginScrub& m);
  void on(const ContinueScrub&);
  void on(const Scrubbed& m);

 private:
  void wait();

  std::shared_ptr<const ScrubSetup> setup_;
  std::shared_ptr<ScrubPass> pass_;  // the current pass; used by the executor during a step
  metrics::Counter* bytes_ = nullptr;
  metrics::Counter* damaged_ = nullptr;
  metrics::Gauge* last_pass_ = nullptr;
};

}  // namespace shoal::replica
