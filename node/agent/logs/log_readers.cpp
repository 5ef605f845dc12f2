#include "node/agent/logs/log_readers.hpp"

#include <fmt/format.h>

#include "node/agent/lifecycle/containers.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/logs/log_query.hpp"
#include "node/agent/parts/static_pods.hpp"

namespace shoal::agent {
namespace {

constexpr Duration read_timeout = 10s;

// The requested container and attempt, and the path of the log.
struct LogPlace {
  Uid pod;  // in the API; the runtime has another uid for a static pod
  runtime::ContainerKey key;
  std::string path;
};

Result<LogPlace> find_log(const AgentSetup& setup, const objects::View& view, const ReadLog& ask) {
  auto pod = view.get<core::Pod>(ask.namespace_, ask.pod);
  if (!pod) return Status(Code::not_found, fmt::format("pods \"{}\" not found", ask.pod));
  std::string name = ask.container.empty() ? pod->spec.containers.front().name : ask.container;
  if (!has_container(*pod, name))
    return Status(Code::bad_request,
                  fmt::format("container {} is not valid for pod {}", name, ask.pod));
  const auto* status = stored_status(pod->status, name);
  if (!status || status->containerID.empty())
    return Status(
        Code::bad_request,
        fmt::format(
            "container \"{}\" in pod \"{}\" is waiting to start: {}", name, ask.pod,
            status && status->state.waiting ? status->state.waiting->reason : "ContainerCreating"));
  auto attempt = static_cast<uint32_t>(status->restartCount);
  // While a container waits for its restart, the previous run is the one that has just ended.
  const auto& last = status->lastState.terminated;
  const bool earlier = ask.options.previous &&
                       !(status->state.waiting && last && last->containerID == status->containerID);
  if (earlier && attempt == 0)
    return Status(
        Code::bad_request,
        fmt::format("previous terminated container \"{}\" in pod \"{}\" not found", name, ask.pod));
  if (earlier) --attempt;
  LogPlace place;
  place.pod = pod->metadata.uid;
  const Uid uid = setup.static_pods ? setup.static_pods->runtime_uid(place.pod) : place.pod;
  place.key = {uid, name, attempt};
  place.path = log_path(setup.pods_dir, uid, name, attempt);
  return place;
}

// Whether the container is running according to the pod's status.
bool may_grow(const objects::View& view, const ReadLog& ask, const LogPlace& place) {
  auto pod = view.get<core::Pod>(ask.namespace_, ask.pod);
  if (!pod || pod->metadata.uid != place.pod || ask.options.previous) return false;
  const auto* status = stored_status(pod->status, place.key.name);
  return status && status->state.running &&
         status->restartCount == static_cast<int32_t>(place.key.attempt);
}

enum class Handover : uint8_t { complete, reader_busy, reader_gone };

}  // namespace

struct LogReaders::Session {
  Handover deliver();

  ReadLog ask;
  LogPlace place;
  LogText text;
  uint64_t offset = 0;
  std::string text_out{};   // read, and not handed over yet
  size_t handed_over = 0;   // bytes of text_out
  bool last_round = false;  // the container has ended; read its last lines
  bool over = false;        // nothing more will be read
  Duration pause{};         // before the next read
  // A pod is often deleted right after it has written its last lines.
  std::shared_ptr<const runtime::OpenLog> file{};
};

// Sends the text in pieces, so that backpressure also applies to a long tail. While a log is quiet,
// an empty piece starts the response and finds out whether the reader is still there.
Handover LogReaders::Session::deliver() {
  if (text_out.empty() && pause > Duration::zero() && !ask.sink->write({}))
    return Handover::reader_gone;
  while (handed_over < text_out.size()) {
    if (!ask.sink->ready()) return Handover::reader_busy;
    std::string piece = text_out.substr(handed_over, log_piece_bytes_max);
    handed_over += piece.size();
    if (!ask.sink->write(std::move(piece))) return Handover::reader_gone;
  }
  text_out.clear();
  handed_over = 0;
  return Handover::complete;
}

void LogReaders::add(const ReadLog& ask) {
  auto place = find_log(setup_, setup_.view(), ask);
  if (!place.ok()) return ask.done.answer(place.status());
  sessions_[++streams_] =
      std::make_shared<Session>(Session{ask, std::move(*place), LogText(ask.options)});
  read(streams_);
}

void LogReaders::read(uint64_t stream) {
  Session& session = *sessions_.at(stream);
  const Handover delivered = session.deliver();
  if (delivered == Handover::reader_busy)
    return (void)self_.send_later(log_reader_gap, ReadMoreLog{stream});
  if (delivered == Handover::reader_gone || session.over) return end(stream, Done{});
  const Duration pause = std::exchange(session.pause, {});
  if (pause > Duration::zero()) return (void)self_.send_later(pause, ReadMoreLog{stream});
  ask(setup_.runtime.ref,
      runtime::ReadLogChunk{session.place.key, session.place.path, session.offset, session.file,
                            self_.reply_as(LogChunkRead{stream}, read_timeout)});
}

void LogReaders::on(const LogChunkRead& m) {
  if (!m.status.ok()) return end(m.stream, m.status);
  Session& session = *sessions_.at(m.stream);
  const runtime::LogChunk& chunk = m.value;
  session.text.feed(std::exchange(session.offset, chunk.next_offset), chunk.bytes,
                    session.text_out);
  session.file = chunk.file;
  if (const auto tail = chunk.at_end ? session.text.caught_up() : std::nullopt) {
    session.offset = *tail;
  } else if (chunk.at_end) {
    session.over = !session.ask.options.follow || session.last_round;
    session.last_round = !may_grow(setup_.view(), session.ask, session.place);
    session.pause = log_follow_gap;
  }
  session.over = session.over || session.text.is_complete();
  read(m.stream);
}

void LogReaders::end(uint64_t stream, Result<Done> result) {
  sessions_.extract(stream).mapped()->ask.done.answer(std::move(result));
}

}  // namespace shoal::agent
