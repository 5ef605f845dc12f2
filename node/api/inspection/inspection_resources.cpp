#include "node/api/inspection/inspection_resources.hpp"

#include "actors/api/access/request/query.hpp"
#include "actors/api/server/request_id.hpp"
#include "actors/runtime/tap/sessions.hpp"
#include "node/api/live_resources.hpp"
#include "schema/base/actor_path.hpp"
#include "schema/kinds/live_inspection.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::api {
namespace {

Result<tap::Poll> poll_of(const Call& call) {
  constexpr size_t session_bytes_max = 64, types_max = 32;
  constexpr int64_t default_rate = 20;
  tap::Poll poll;
  poll.session = query_value(call.query, "session");
  if (poll.session.empty() || poll.session.size() > session_bytes_max)
    return Status(Code::bad_request,
                  "the parameter session must have 1 to 64 characters; `shoal trace` sets it");
  poll.user = call.caller.user;
  poll.path = actor_path(call.target.name);
  poll.types = query_values(call.query, "type");
  if (poll.types.size() > types_max) return Status(Code::bad_request, "name at most 32 types");
  SHOAL_ASSIGN(const auto rate, query_integer(call.query, "rate"));
  SHOAL_ASSIGN(const auto after, query_integer(call.query, "after"));
  if (after.value_or(0) < 0) return Status(Code::bad_request, "after must not be negative");
  // The node of the actor refuses a rate that is out of range.
  poll.rate =
      static_cast<uint32_t>(std::clamp<int64_t>(rate.value_or(default_rate), 0, tap::rate_max + 1));
  poll.after = static_cast<uint64_t>(after.value_or(0));
  poll.recursive = query_flag(call.query, "recursive").value_or(false);
  poll.last = query_flag(call.query, "last").value_or(false);
  poll.must_exist = query_flag(call.query, "mustExist").value_or(false);
  return poll;
}

std::string trace_document(const std::string& name, tap::Page page) {
  live::ActorTrace trace;
  trace.metadata.name = name;
  trace.status.began = page.began;
  trace.status.leftOut = static_cast<int64_t>(page.left_out);
  for (tap::Message& from : page.messages) {
    auto& to = trace.status.messages.emplace_back();
    to.sequence = static_cast<int64_t>(from.sequence);
    to.time = MicroTime::from_unix_ns(to_unix_ns(from.time));
    to.actor = std::move(from.actor);
    to.generation = static_cast<int64_t>(from.generation);
    to.type = std::move(from.type);
    to.waitedSeconds = static_cast<double>(from.waited / 1us) / 1e6;
    if (from.trace) to.request = api::print(TraceId{from.trace});
    to.sender = std::move(from.sender);
    to.content = std::move(from.content);
  }
  json::Writer out;
  schema::encode_json(live::ActorTrace::descriptor(), &trace, out);
  return out.take();
}

class InspectionResources final : public LiveResources {
 public:
  InspectionResources(std::shared_ptr<LiveResources> others, cluster::Cluster& cluster,
                      Ref<TimelineMail> timeline)
      : others_(std::move(others)), cluster_(cluster), timeline_(std::move(timeline)) {}

  bool serves(std::string_view plural) const override {
    return plural == "actortraces" || plural == "timelines" || others_->serves(plural);
  }
  void why_no_leader(Reply<std::string> reply) override { others_->why_no_leader(reply); }

  void answer(const Call& call, std::function<void(Answer)> done) override {
    if (others_->serves(call.target.plural)) return others_->answer(call, std::move(done));
    const Reply<std::string> reply = document_to(std::move(done));
    if (call.target.plural == "actortraces") return trace(call, reply);
    if (timeline_.send(BuildTimeline{call, reply}) != Delivery::accepted)
      reply.answer(Status(Code::too_many_requests, "too many timelines are waiting; try again"));
  }

 private:
  void trace(const Call& call, const Reply<std::string>& reply) {
    auto poll = poll_of(call);
    if (!poll.ok()) return reply.answer(poll.status());
    const auto print = [reply, name = call.target.name](Result<tap::Page> page) {
      if (!page.ok()) return reply.answer(page.status());
      reply.answer(trace_document(name, std::move(*page)));
    };
    cluster_.poll_trace(std::move(*poll), Reply<tap::Page>(print));
  }

  const std::shared_ptr<LiveResources> others_;
  cluster::Cluster& cluster_;
  const Ref<TimelineMail> timeline_;
};

}  // namespace

std::shared_ptr<LiveResources> with_inspection(std::shared_ptr<LiveResources> others,
                                               cluster::Cluster& cluster,
                                               Ref<TimelineMail> timeline) {
  return std::make_shared<InspectionResources>(std::move(others), cluster, std::move(timeline));
}

}  // namespace shoal::api
