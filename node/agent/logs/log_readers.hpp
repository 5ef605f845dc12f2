#pragma once
// LogReaders is the part of AgentActor that streams the logs of containers; see ReadLog in
// schema/messages/agent.capnp. Each reader has one read in progress at a time, which starts the
// next.

#include <map>

#include "node/agent/logs/log_text.hpp"
#include "node/agent/parts/setup.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

inline constexpr Duration log_follow_gap = 200ms;        // between two checks for new lines
inline constexpr Duration log_reader_gap = 20ms;         // until a busy reader is asked again
inline constexpr size_t log_piece_bytes_max = 64 << 10;  // of one call of the sink

class LogReaders {
 public:
  // Both arguments must outlive this object.
  LogReaders(Context& context, const AgentSetup& setup) : self_(context), setup_(setup) {}
  void add(const ReadLog& ask);
  void read(uint64_t stream);
  void on(const LogChunkRead& m);

 private:
  struct Session;
  void end(uint64_t stream, Result<Done> result);

  const IncarnationRef<AgentMail> self_;
  const AgentSetup& setup_;
  std::map<uint64_t, std::shared_ptr<Session>> sessions_;  // by ReadMoreLog::stream
  uint64_t streams_ = 0;
};

}  // namespace shoal::agent
