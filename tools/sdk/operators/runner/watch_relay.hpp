#pragma once
// WatchRelay passes the events of one watch on to the operator, and can hold them back.
// Thread safe.

#include "actors/net/http/client/client.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::operators {

class WatchRelay : public std::enable_shared_from_this<WatchRelay> {
 public:
  // If the operator asks for a WebSocket, each event becomes a message.
  WatchRelay(const http::Request& request, std::shared_ptr<http::Exchange> client);

  void start(http::Client& cluster, http::ClientRequest request);
  void hold();
  // Sends the held events, and returns their number. With `merges`, it merges them first, and
  // returns the number of events that the merge has removed.
  size_t release(bool merges);

 private:
  void begin(int status, const http::Headers& headers);
  void receive(std::string_view bytes);
  void end(const Status& status);
  void flush() REQUIRES(mutex_);

  const std::shared_ptr<http::Exchange> client_;
  const bool websocket_;
  Mutex mutex_;
  bool started_ GUARDED_BY(mutex_) = false, refused_ GUARDED_BY(mutex_) = false,
                protobuf_ GUARDED_BY(mutex_) = false, held_ GUARDED_BY(mutex_) = false,
                ended_ GUARDED_BY(mutex_) = false;
  std::string partial_ GUARDED_BY(mutex_);
  std::vector<std::string> events_ GUARDED_BY(mutex_);  // not sent yet
};

}  // namespace shoal::operators
