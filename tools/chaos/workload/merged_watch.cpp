#include "tools/chaos/workload/merged_watch.hpp"

#include <fmt/format.h>

#include "actors/chaos/checkers/api_wire.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t merged_streams_max = 5;
constexpr int merged_stream_s = 3;  // short, because a silent node never closes its stream
constexpr Duration reconnect_pause = 200ms;
// A node that has just started has a short history. The others get this long to continue.
constexpr Duration expired_max = 3s;

}  // namespace

int error_code_of(const json::Value& event) {
  if (!event.is_object()) return 500;
  if (json::text_at(event, "type") != "ERROR") return 0;
  return static_cast<int>(json::integer_at(json::at(event, "object"), "code", 500));
}

Status MergedWatch::start(const std::stop_token& interrupt) {
  SHOAL_TRY(list(interrupt));
  const size_t count = std::min(connections_.routes().size(), merged_streams_max);
  for (size_t i = 0; i < count; ++i)
    threads_.emplace_back([=, this](std::stop_token stop) { follow(i, count, stop); });
  return {};
}

Status MergedWatch::list(const std::stop_token& stop) {
  const Reply reply = connections_.send_any({.target = target_, .timeout = 5s, .stop = stop});
  if (!reply.ok()) return reply.error();
  const auto objects = json::parse_or_null(reply.body);
  const Lock lock(mutex_);
  // Another stream may have continued meanwhile.
  const bool is_first = !position_;
  const bool ends_expiry = expired_since_ && read_revision(objects) > position_;
  if (!is_first && !ends_expiry) return {};

  position_ = read_revision(objects);
  expired_since_.reset();
  events_.listed(objects);
  return {};
}

// Every stream begins at or before position_ and has no gaps, so the first event after position_
// that any of them delivers is the next one.
void MergedWatch::receive(const json::Value& event) {
  const Revision revision = read_revision(json::at(event, "object"));
  const Lock lock(mutex_);
  if (revision <= position_) return;
  position_ = revision;
  expired_since_.reset();
  events_.received(event);
}

bool MergedWatch::note_expiry() {
  const Lock lock(mutex_);
  if (!expired_since_) expired_since_ = recorder_.now();
  return recorder_.now() - *expired_since_ >= expired_max;
}

void MergedWatch::follow(size_t route, size_t stride, const std::stop_token& stop) {
  const auto& routes = connections_.routes();
  while (!stop.stop_requested()) {
    const Duration began = recorder_.now();
    const Revision from = [&] {
      const Lock lock(mutex_);
      return position_;
    }();
    const Request request{
        .target = fmt::format("{}&watch=true&allowWatchBookmarks=true&timeoutSeconds={}"
                              "&resourceVersion={}",
                              target_, merged_stream_s, from.value),
        .timeout = std::chrono::seconds(merged_stream_s + 1),
        .stop = stop};

    int error = 0;
    const Reply reply = connections_.stream(routes[route], request, [&](std::string_view line) {
      const auto event = json::parse_or_null(line);
      error = error_code_of(event);
      if (error == 0) receive(event);
      return error == 0;
    });

    if (reply.status == 410 || error == 410) {
      const bool is_lost = note_expiry();
      if (is_lost) (void)list(stop);  // if it fails, the next stream expires and lists again
    }
    if (!reply.ok() || error != 0)
      route = route + stride < routes.size() ? route + stride : route % stride;
    recorder_.sleep_until(began + reconnect_pause, stop);
  }
}

}  // namespace shoal::chaos
