#include "actors/controllers/runner/proxy_actor.hpp"

namespace shoal::controllers {

ProxyActor::ProxyActor(Context& context, std::string path, Ref<ControllerMail> shard,
                       Duration poll_period)
    : Actor(context),
      proxy_{std::move(path), self()},
      shard_(std::move(shard)),
      poll_period_(poll_period) {}

ProxyActor::~ProxyActor() {
  shard_.send_unbounded(ProxyEnded{proxy_});
}

Status ProxyActor::start() {
  sync(false, true);
  return {};
}

// The next poll waits for the answer, so requests do not pile up while the shard is suspended.
void ProxyActor::sync(bool force_start, bool polls_again) {
  shard_.send_unbounded(SyncProxy{proxy_, force_start, reply_as(ProxySynced{polls_again})});
}

void ProxyActor::on(const ProxySynced& m) {
  if (m.status.code() == Code::not_found) return context().stop();
  if (m.status.code() == Code::internal) context().die(m.status.message());
  if (m.polls_again) send_later(poll_period_, PollProxy{});
}

}  // namespace shoal::controllers
