#include "actors/cluster/feed/receiver.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "schema/base/sha256.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::feed {
namespace {

store::Object received_object(SentObject sent) {
  store::Object object{std::move(sent.key), std::move(sent.uid), sent.revision, sent.created,
                       sent.flags};
  if (!sent.node.empty()) object.indexes = {{std::string(node_index), std::move(sent.node)}};
  object.raw_encoding = log::Encoding{sent.encoding};
  object.raw_body = std::move(sent.body);
  return object;
}

}  // namespace

uint64_t fingerprint_of(const store::Object& object) {
  std::string text = object.key + '\0' + object.uid + '\0';
  if (object.flags & flag_reduced)
    text.append("reduced ").append(store::body_of(object).view());
  else
    text += std::to_string(object.revision.value);
  const auto hash = sha256(text);
  uint64_t fingerprint = 0;
  for (size_t at = 0; at < sizeof fingerprint; ++at) fingerprint = fingerprint << 8 | hash[at];
  return fingerprint;
}

FeedReceiver::FeedReceiver(uint64_t session, store::Snapshot state)
    : session_(session), applied_(state.applied()), cluster_epoch_(state.cluster_epoch()) {
  state.scan("", "", [this](const store::ObjectPtr& object) {
    held_.push_back(fingerprint_of(*object));
    return held_.size() < held_max;
  });
  std::ranges::sort(held_);
  before_ = std::move(state);
}

Poll FeedReceiver::next_poll(LogIndex wanted) const {
  Poll poll{session_, received_, applied_, cluster_epoch_.value, wanted};
  if (received_ == 0) poll.held = held_;
  return poll;
}

Result<std::optional<store::Batch>> FeedReceiver::take(Part part) {
  if (received_ == 0) opened_at_ = part.opened_at;
  if (part.opened_at != opened_at_)
    return Status(Code::expired, "the replica has opened the session a second time");
  ++received_;
  for (SentObject& sent : part.objects) batch_.objects.push_back(received_object(std::move(sent)));
  std::ranges::move(part.removed, std::back_inserter(batch_.removed));
  if (!part.end) return std::optional<store::Batch>();
  SHOAL_TRY(finish(std::move(*part.end)));
  return std::optional(std::exchange(batch_, {}));
}

Status FeedReceiver::finish(BatchEnd end) {
  if (end.applied < applied_)
    return {Code::bad_request, "the replica has sent a state that is older than this worker's"};
  if (before_) remove_outdated(std::move(end.outdated));
  batch_.applied = applied_ = end.applied;
  batch_.cluster_epoch = cluster_epoch_ = {end.cluster_epoch};
  batch_.revision = end.revision;
  batch_.feature_level = end.feature_level;
  batch_.readable = std::move(end.readable);
  for (SentRecord& record : end.records)
    batch_.records.push_back({std::move(record.key), record.number, std::move(record.text)});
  return {};
}

// An object stays only if the replica has seen its fingerprint and has not objected.
void FeedReceiver::remove_outdated(std::vector<uint64_t> outdated) {
  std::ranges::sort(outdated);
  std::set<std::string_view> replaced;
  for (const store::Object& object : batch_.objects) replaced.insert(object.key);
  before_->scan("", "", [&](const store::ObjectPtr& object) {
    if (replaced.contains(object->key)) return true;
    const uint64_t fingerprint = fingerprint_of(*object);
    if (!std::ranges::binary_search(held_, fingerprint) ||
        std::ranges::binary_search(outdated, fingerprint))
      batch_.removed.push_back(object->key);
    return true;
  });
  before_.reset();
  held_ = std::vector<uint64_t>();
}

}  // namespace shoal::feed
