#include "actors/cluster/snapshots/snapshot_feeds.hpp"

#include <deque>

#include "actors/cluster/rules/snapshot_window.hpp"

namespace shoal::cluster {

struct SnapshotFeeds::Feed {
  FeedRequest ask;  // the request that started the transfer
  NodeName to;
  MonoTime began{};
  bool waits_for_link = false;
  raft::SnapshotMeta meta;                        // metadata that is sent with every part
  std::unique_ptr<store::SnapshotSource> source;  // null before the first and after the last read
  uint64_t number = 0;                            // of the next part to read
  SnapshotWindow window;
  // When each part was sent, and how many were in flight then.
  std::deque<std::pair<MonoTime, size_t>> inflight;
  bool all_read = false;
  uint64_t taken = 0;
  std::optional<Status> ended;
  // Callbacks that wait for progress, each with the number of parts that it has seen.
  std::vector<std::pair<uint64_t, Callback>> followers;
};

void SnapshotFeeds::take_ask(const FeedRequest& ask) {
  follow({ask.receiver, ask.at_least, ask.seen},
         [reply = ask.reply](Result<FeedProgress> news) { reply.answer(std::move(news)); });
}

void SnapshotFeeds::follow(const FeedRequest& ask, Callback callback) {
  cluster_->read_later([weak = weak_from_this(), ask, callback = std::move(callback)]() mutable {
    if (auto self = weak.lock()) self->follow_here(ask, std::move(callback));
  });
}

void SnapshotFeeds::follow_here(const FeedRequest& ask, Callback callback) {
  const bool begins = ask.seen == 0 || ask.seen == only_the_end;
  if (begins) forget_ended();
  if (auto found = feeds_.find(ask.receiver); found != feeds_.end()) {
    const auto feed = found->second;
    feed->followers.emplace_back(ask.seen, std::move(callback));
    return send_progress(*feed);
  }
  const auto to = cluster_->directory.find(ask.receiver);
  if (!begins || !to || to->witness || !cluster_->setup.self.has_replica())
    return callback(Status(Code::not_found, "this node is not sending that snapshot"));
  auto feed = std::make_shared<Feed>();
  feed->ask = ask;
  feed->to = to->name;
  feed->began = cluster_->setup.clock->mono();
  feed->followers.emplace_back(ask.seen, std::move(callback));
  feeds_.emplace(ask.receiver, feed);
  feed->waits_for_link = true;
  if (cluster_->is_up(feed->to, LinkClass::bulk)) begin(feed);
}

void SnapshotFeeds::reached(const NodeName& peer) {
  cluster_->read_later([weak = weak_from_this(), peer] {
    auto self = weak.lock();
    const auto member = self ? self->cluster_->directory.find(peer) : std::nullopt;
    if (!member || !self->cluster_->is_up(peer, LinkClass::bulk)) return;
    auto found = self->feeds_.find(member->id);
    if (found == self->feeds_.end()) return;
    const auto feed = found->second;
    if (feed->waits_for_link && !self->gave_up(*feed)) self->begin(feed);
  });
}

// The leader that requested a transfer without a link has chosen another member by now.
bool SnapshotFeeds::gave_up(Feed& feed) {
  if (cluster_->setup.clock->mono() - feed.began <= feed_link_timeout) return false;
  end(feed, {Code::unavailable, "there is no link to " + feed.to});
  return true;
}

// Removes transfers that have ended or have waited for a link for too long.
void SnapshotFeeds::forget_ended() {
  std::erase_if(feeds_, [&](const auto& each) {
    auto& feed = *each.second;
    return feed.ended || (feed.waits_for_link && gave_up(feed));
  });
}

void SnapshotFeeds::begin(const FeedPtr& feed) {
  feed->waits_for_link = false;
  cluster_->setup.disk->export_snapshot([weak = weak_from_this(), cluster = cluster_,
                                         feed](Result<replica::Disk::Exported> exported) {
    auto result = std::make_shared<Result<replica::Disk::Exported>>(std::move(exported));
    cluster->read_later([weak, feed, result] {
      if (auto self = weak.lock()) self->exported(feed, std::move(*result));
    });
  });
}

void SnapshotFeeds::exported(const FeedPtr& feed, Result<replica::Disk::Exported> exported) {
  if (!exported.ok()) return end(*feed, exported.status());
  if (exported->meta.index < feed->ask.at_least)
    return end(*feed, {Code::unavailable,
                       "the state of this node is older than the start of the leader's log"});
  feed->meta = exported->meta;
  feed->source = std::move(exported->source);
  read_chunk(feed);
}

void SnapshotFeeds::read_on(const FeedPtr& feed) {
  cluster_->read_later([weak = weak_from_this(), feed] {
    if (auto self = weak.lock()) self->read_chunk(feed);
  });
}

void SnapshotFeeds::read_chunk(const FeedPtr& feed) {
  if (!feed->source || feed->all_read || feed->inflight.size() >= feed->window.inflight_max())
    return;
  auto part = feed->source->chunk(feed->number);
  if (!part.ok()) return end(*feed, part.status());
  Chunk chunk{feed->meta, feed->number, part->data()[store::chunk_last_at] != 0, *part};
  feed->all_read = chunk.last;
  ++feed->number;
  feed->inflight.emplace_back(cluster_->setup.clock->mono(), feed->inflight.size() + 1);
  chunk.reply =
      Reply<Done>([weak = weak_from_this(), cluster = cluster_, feed](const Result<Done>& answer) {
        cluster->read_later([weak, feed, taken = answer.status()] {
          if (auto self = weak.lock()) self->answered(feed, taken);
        });
      });
  cluster_->request(feed->to, std::move(chunk), chunk_deadline);
  read_on(feed);
}

void SnapshotFeeds::answered(const FeedPtr& feed, const Status& taken) {
  if (!feed->source) return;
  const auto [sent, were] = feed->inflight.front();
  feed->inflight.pop_front();
  if (!taken.ok()) return end(*feed, taken);
  feed->window.taken(cluster_->setup.clock->mono() - sent, were);
  ++feed->taken;
  if (feed->all_read && feed->inflight.empty()) return end(*feed, {});
  send_progress(*feed);
  read_chunk(feed);
}

void SnapshotFeeds::end(Feed& feed, Status status) {
  feed.source.reset();
  feed.waits_for_link = false;
  feed.ended = std::move(status);
  send_progress(feed);
}

void SnapshotFeeds::send_progress(Feed& feed) {
  if (feed.ended && !feed.ended->ok()) {
    for (auto& [seen, callback] : std::exchange(feed.followers, {})) callback(*feed.ended);
    return;
  }
  const FeedProgress news{feed.taken, feed.ended.has_value(), feed.meta};
  std::erase_if(feed.followers, [&](auto& follower) {
    const bool due = news.done || news.taken > follower.first;
    if (due) follower.second(news);
    return due;
  });
}

}  // namespace shoal::cluster
