#include "storage/replica/scrub_actor.hpp"

#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"

namespace shoal::replica {

ScrubActor::ScrubActor(Context& context, std::shared_ptr<const ScrubSetup> setup)
    : Actor(context), setup_(std::move(setup)) {
  if (!setup_->metrics) return;
  auto& r = *setup_->metrics;
  bytes_ = &r.counter("shoal_scrub_bytes_total", "Bytes of the disk read to look for damage");
  damaged_ = &r.counter("shoal_scrub_damage_total",
                        "Number of times that the check of the disk found damage");
  last_pass_ = &r.gauge("shoal_scrub_last_pass_timestamp_seconds",
                        "Unix time of the last complete check of the disk that found no damage");
}

Status ScrubActor::start() {
  wait();
  return {};
}

void ScrubActor::wait() {
  if (setup_->interval > Duration::zero()) send_later(setup_->interval, BeginScrub{});
}

void ScrubActor::on(const BeginScrub&) {
  if (pass_) return;
  pass_ = std::make_shared<ScrubPass>(*setup_->disk);
  on(ContinueScrub{});
}

void ScrubActor::on(const ContinueScrub&) {
  setup_->executor->post([pass = pass_, self = incarnation()] {
    const auto read = pass->step(scrub_step_bytes);
    self.send(Scrubbed{read.status(), read.ok() ? *read : 0});
  });
}

void ScrubActor::on(const Scrubbed& m) {
  const bool ok = m.status.ok();
  if (bytes_) bytes_->add(m.bytes);
  if (ok && !pass_->done()) {
    const auto pause = std::chrono::nanoseconds(std::chrono::seconds(1)) *
                       static_cast<int64_t>(m.bytes) / static_cast<int64_t>(scrub_bytes_per_second);
    send_later(pause, ContinueScrub{});
    return;
  }
  if (ok && last_pass_) last_pass_->set(unix_seconds(context().wall()));
  if (!ok && damaged_) damaged_->add();
  if (!ok && setup_->on_damage) setup_->on_damage(m.status);
  pass_.reset();
  wait();
}

}  // namespace shoal::replica
