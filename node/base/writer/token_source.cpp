#include "node/base/writer/token_source.hpp"

#include <atomic>

#include "actors/cluster/rules/join_token.hpp"
#include "node/base/writer/writes_actor.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::node {
namespace {

constexpr Duration token_kept_for = request_deadline + 5s;  // from the time of the request
constexpr Duration error_kept_for = 3s;

}  // namespace

// The answer is written once, before `answered` is set.
struct TokenFetcher::Slot {
  Status status;
  std::string token;
  std::atomic<bool> answered = false;
};

std::string TokenSource::signing_key_id(const objects::View& view) const {
  if (keys) return keys->signing_key_id();
  // A worker gets the record of the keys without its content.
  const auto record = view.snapshot().get(cluster::keys_record_key);
  return record ? std::to_string(record->revision.value) : "";
}

Result<api::IssuedToken> TokenFetcher::get(const objects::View& view, const core::Pod& pod,
                                           const std::string& audience, int64_t seconds,
                                           WallTime wall, MonoTime now, Seed seed) {
  if (source_.keys)
    return api::issue_pod_token(*source_.keys, view, pod, audience, seconds, wall, seed);
  if (!source_.upstream) return Status(Code::unavailable, "this node issues no tokens");
  const auto is_outdated = [&](const auto& each) {
    return each.second.slot->answered && now >= each.second.kept_until;
  };
  const auto& metadata = pod.metadata;
  const std::string key = metadata.uid + "/" + source_.signing_key_id(view) + "/" +
                          std::to_string(seconds) + "/" + audience;
  if (const auto known = asked_.find(key); known == asked_.end() || is_outdated(*known)) {
    std::erase_if(asked_, is_outdated);
    Asked& asked = asked_[key];
    asked = {std::make_shared<Slot>(), wall + std::chrono::seconds(seconds), now + token_kept_for};
    const auto take = [slot = asked.slot, arrived = arrived_](Result<NodeAnswer> answer) {
      slot->status = answer.ok() ? answer->refusal : answer.status();
      if (answer.ok()) slot->token = std::move(answer->token);
      slot->answered = true;
      arrived();
    };
    (void)source_.upstream.send(NodeRequest{
        pod.spec.nodeName,
        PodTokenOrder{metadata.namespace_, metadata.name, metadata.uid, audience, seconds},
        Reply<NodeAnswer>(take)});
  }
  Asked& asked = asked_.at(key);
  if (!asked.slot->answered) return Status(Code::timeout, "waiting for a token from a replica");
  const Status& status = asked.slot->status;
  if (status.ok()) return api::IssuedToken{asked.slot->token, asked.expires};
  asked.kept_until = std::min(asked.kept_until, now + error_kept_for);
  return Status(status.code() == Code::timeout ? Code::unavailable : status.code(),
                status.message());
}

}  // namespace shoal::node
