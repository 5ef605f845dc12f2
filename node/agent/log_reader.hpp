#pragma once
// ReadLog asks the agent of a pod's node for the log of a container, as a stream.
//
//   auto ask = std::make_shared<ReadLog>();
//   ask->space = "default", ask->pod = "web-1", ask->container = "app";
//   ask->sink = [stream](std::string text) { return stream->write(text); };  // false: stop reading
//   ask->done = Reply<Done>([stream](Result<Done> r) { stream->end(r.status()); });
//   agent.send(std::shared_ptr<const ReadLog>(ask));
//
// `sink` is called by the agent with one chunk at a time and must return quickly. `ready` is
// optional. It is called before each chunk, and the agent waits while it returns false. `done` is
// called once: with ok at the end; with bad_request and the message of Kubernetes if the container
// is unknown or has not started; with unavailable if the agent has died or if there are too many
// readers.

#include <functional>
#include <string>

#include "node/agent/agent.hpp"
#include "node/agent/log_text.hpp"

namespace shoal::agent {

inline constexpr Duration log_follow_gap = 200ms;        // between two looks for new lines
inline constexpr Duration log_reader_gap = 20ms;         // until a busy reader is asked again
inline constexpr size_t log_piece_bytes_max = 64 << 10;  // of one call of the sink

struct ReadLog {
  std::string namespace_, pod, container;  // the container can be empty if there is only one
  LogOptions options;
  std::function<bool(std::string text)> sink;
  std::function<bool()> ready;
  Reply<Done> done;
};

// The container and attempt that are meant, and the path of the log.
struct LogPlace {
  Uid pod;  // in the API; the runtime has another uid for a static pod
  runtime::ContainerKey key;
  std::string path;
};
Result<LogPlace> find_log(const AgentSetup& setup, const objects::View& view, const ReadLog& ask);
// Whether the log may still grow, because the container is running according to the pod's status.
bool may_grow(const objects::View& view, const ReadLog& ask, const LogPlace& place);

}  // namespace shoal::agent
