#include "node/api/inspection/timeline_actor.hpp"

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/request/query.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "actors/timeline/subject.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/replica/write_journal.hpp"
#include "storage/store/key.hpp"

namespace shoal::api {
namespace {

// Each request holds the journals of all nodes in memory.
// Tenants can fill only their share, and further requests are refused.
constexpr size_t timelines_max = 8, tenant_timelines_max = 3;
constexpr int64_t since_seconds_max = 365 * 24 * 3600;

std::string namespace_of(const timeline::Subject& subject) {
  return std::string(store::split_key(subject.key).namespace_);
}

}  // namespace

void TimelineActor::on(const journal::Read& m) {
  m.reply.answer(setup_.writes->read(m.namespace_));
}

void TimelineActor::on(const BuildTimeline& m) {
  if (Status begun = begin(m); !begun.ok()) m.reply.answer(std::move(begun));
}

Status TimelineActor::begin(const BuildTimeline& m) {
  const std::string tenant = tenant_of(m.call.caller.user);
  if (waiting_.size() >= timelines_max || waiting_.count(tenant) >= tenant_timelines_max)
    return {Code::too_many_requests, "this node is building too many timelines; try again"};
  SHOAL_ASSIGN(const auto since, query_integer(m.call.query, "sinceSeconds"));
  if (since && (*since < 1 || *since > since_seconds_max))
    return {Code::bad_request, "sinceSeconds must be between one second and one year"};
  SHOAL_ASSIGN(auto subject,
               timeline::find_subject(setup_.view(), m.call.caller, m.call.target.name));
  if (since) subject.since = context().wall() - std::chrono::seconds(*since);
  waiting_.insert(tenant);
  setup_.cluster->read_journals(
      namespace_of(subject), [this, back = context().reentry(), m, subject](auto pages) {
        back.post(
            [this, m, subject, pages = std::move(pages)]() mutable {
              waiting_.erase(waiting_.find(tenant_of(m.call.caller.user)));
              m.reply.answer(finish(m.call, subject, std::move(pages)));
            },
            "journals");
      });
  return {};
}

Result<std::string> TimelineActor::finish(const Call& call, const timeline::Subject& subject,
                                          std::map<NodeName, journal::Page> pages) const {
  timeline::Journals journals{std::move(pages)};
  journals.pages[setup_.node] = setup_.writes->read(namespace_of(subject));
  for (const auto& [name, member] : setup_.cluster->members()) {
    // A witness never writes, so any record that it sends is forged.
    if (member.witness)
      journals.pages.erase(name);
    else if (!journals.pages.contains(name))
      journals.silent.push_back(name);
  }
  live::Timeline answer;
  answer.metadata.name = call.target.name;
  answer.status =
      timeline::build(subject, journals, timeline::reader_of(setup_.view(), call.caller));
  if (subject.family.empty() && answer.status.steps.empty()) {
    const auto key = store::split_key(subject.key);
    return Status(Code::not_found, std::string(key.plural) + " \"" + std::string(key.name) +
                                       "\" not found, and no node that answered remembers it");
  }
  json::Writer out;
  schema::encode_json(live::Timeline::descriptor(), &answer, out);
  return out.take();
}

}  // namespace shoal::api
