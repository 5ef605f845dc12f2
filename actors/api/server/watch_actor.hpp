#pragma once
// WatchActor serves all watches of a node. After a notification that the state has changed, it asks
// each session for its next events and sends them. Notifications carry no data and may be lost or
// merged. A watch whose client reads too slowly is ended when the history no longer contains its
// next events. After a restart of the actor, clients have to start their watches again; they
// continue where they were.

#include <deque>
#include <map>
#include <memory>

#include "actors/api/server/apiserver.capnp.hpp"
#include "actors/api/server/setup.hpp"
#include "actors/api/server/watch_session.hpp"
#include "actors/net/http/shared_limit.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::metrics {
class Counter;
}

namespace shoal::api {

inline constexpr size_t watches_max = 20'000;  // of one node; one user gets half of them
inline constexpr size_t watch_chunk_bytes = 256u << 10;

class WatchActor final : public Actor<WatchActor, WatchMail> {
 public:
  WatchActor(Context& context, std::shared_ptr<const ApiSetup> setup);
  ~WatchActor() override;
  Status start() override;
  void on(const OpenWatch& m);
  void on(const Changed& m);

 private:
  struct Watch {
    WatchSession session;
    std::shared_ptr<http::Exchange> exchange;
    MonoTime ends;
    MonoTime bookmark_due;
    metrics::Counter* events = nullptr;  // for this resource; null without a metrics registry
    bool full = false;                   // waits until the client has read more, or for its turn
    Bytes unsent = {};    // events that the session has produced and the client has not accepted
    bool failed = false;  // `unsent` is the error that ends the watch
    // Set while a webhook converts the objects of the next events, see next_converted().
    std::shared_ptr<webhook::WebhookCalls> webhook_calls;
    Revision until;  // the last change that these events include
    bool converting = false;
  };
  // Watches take no seats of flow control, so only a few of each user may ask a converter at once.
  struct Conversion {
    std::shared_ptr<http::Exchange> client;
    std::shared_ptr<webhook::WebhookCalls> calls;
    std::function<void()> then;
  };
  struct ConversionQueue {
    size_t running = 0;
    std::deque<Conversion> waiting;
  };
  void convert(const std::string& user, Conversion conversion);
  void start_conversions(const std::string& tenant);
  void open(const OpenWatch& m, const objects::View& view,
            const std::shared_ptr<webhook::WebhookCalls>& webhook_calls);
  Result<Bytes> next(Watch& watch);
  Result<Bytes> next_converted(uint64_t id, Watch& watch);
  bool prepare_chunk(uint64_t id, Watch& watch);
  void pump(uint64_t id, Watch& watch);
  void resume(uint64_t id);
  void pump_all();
  void send_changes();
  void close(uint64_t id);
  void check_timeouts();
  void check_later();

  std::shared_ptr<const ApiSetup> setup_;
  std::map<uint64_t, Watch> watches_;
  http::SharedLimit places_{watches_max};
  std::map<std::string, ConversionQueue> conversions_;  // by tenant
  std::vector<uint64_t> closed_;
  uint64_t next_id_ = 1;
  EventCache encoded_;  // emptied after each round over all watches
  Revision seen_;
  bool pausing_ = false;      // between two rounds
  bool reconciling_ = false;  // a timer is set
};

using WatchRef = Ref<WatchActor::Mail>;

}  // namespace shoal::api
