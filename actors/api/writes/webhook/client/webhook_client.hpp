#pragma once
// WebhookClient calls webhooks over HTTPS. It keeps connections to a limited number of servers. All
// connections share one I/O thread, and a server that does not answer delays no other call. Thread
// safe.

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/api/writes/webhook/destination.hpp"
#include "actors/api/writes/webhook/review_request.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::webhook {

inline constexpr size_t servers_max = 64;  // with open connections
inline constexpr size_t calls_max = 1024;  // that wait for an answer

// A server gets another call only while it has fewer calls in flight than there are free slots. A
// server that hangs, or whose name lookup hangs, therefore holds at most half of the slots.
constexpr bool has_room_for_call(size_t calls_of_server, size_t calls) {
  return calls + calls_of_server < calls_max;
}

class WebhookClient final : public WebhookDispatcher {
 public:
  // Gets the URL and the reason of each call that fails. Called on any thread.
  using OnFailed = std::function<void(const std::string& url, const std::string& why)>;
  // `view` returns the newest state, which contains the endpoints of Services. `loop` is supervised
  // by http::client_service().
  WebhookClient(std::function<objects::View()> view, OnFailed on_failed,
                std::shared_ptr<IoLoop> loop);
  ~WebhookClient() override;  // ends calls that have no answer yet
  void ask(ReviewRequest review_request, std::function<void(Response)> done) override;

 private:
  struct Server;
  Server& server(const Destination& destination, const std::string& ca_pem) REQUIRES(mutex_);
  void close_idle_server() REQUIRES(mutex_);

  const std::function<objects::View()> view_;
  const OnFailed on_failed_;
  const std::shared_ptr<IoLoop> loop_;
  Mutex mutex_;
  std::map<std::string, std::unique_ptr<Server>> servers_
      GUARDED_BY(mutex_);  // by address, name and CA
  uint64_t asked_ GUARDED_BY(mutex_) = 0;
  std::shared_ptr<std::atomic<size_t>> under_way_ GUARDED_BY(mutex_) =
      std::make_shared<std::atomic<size_t>>(0);
};

}  // namespace shoal::webhook
