#include "actors/controllers/runner/actor_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/controllers/runner/object_health.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::controllers {

Status check_actors(const std::vector<external::DesiredActor>& actors,
                    const ExternalBounds& bounds) {
  if (actors.size() > bounds.actors_per_object_max)
    return {Code::invalid, fmt::format("the decision has {} actors; an object may have {}",
                                       actors.size(), bounds.actors_per_object_max)};
  std::set<std::string_view> names;
  for (const auto& actor : actors) {
    const auto invalid = [&](std::string_view why) {
      return Status(Code::invalid, fmt::format("the actor \"{}\" {}", excerpt(actor.name), why));
    };
    if (actor.name.size() > 63 || !schema::check_dns1123_label(actor.name).empty())
      return invalid("needs a name of at most 63 lower-case letters, digits and hyphens");
    if (!names.insert(actor.name).second) return invalid("is listed twice");
    if (actor.type.empty() || actor.type.size() > 253)
      return invalid("needs a type of 1 to 253 bytes");
    if (actor.config.size() > bounds.actor_text_bytes_max)
      return invalid(fmt::format("has a config of {} bytes; the limit is {}", actor.config.size(),
                                 bounds.actor_text_bytes_max));
  }
  return {};
}

size_t ActorTable::Entry::bytes() const {
  return desired.config.size() + report.size() + (new_report ? new_report->size() : 0);
}

const ActorTable::Entry* ActorTable::find(const Proxy& proxy) const {
  const auto found = entries_.find(proxy.path);
  const bool same = found != entries_.end() && found->second.ref.mailbox() == proxy.ref.mailbox();
  return same ? &found->second : nullptr;
}

ActorTable::Entry* ActorTable::find(const Proxy& proxy) {
  return const_cast<Entry*>(std::as_const(*this).find(proxy));
}

ActorTable::Entries::iterator ActorTable::find_running(uint64_t id) {
  const auto path = paths_.find(id);
  const auto found = path == paths_.end() ? entries_.end() : entries_.find(path->second);
  return found != entries_.end() && found->second.id == id ? found : entries_.end();
}

ActorTable::Changes ActorTable::set(const ObjectName& owner, const Uid& uid,
                                    const std::vector<external::DesiredActor>& actors,
                                    bool may_add) {
  Changes changes;
  const std::string prefix = owner.path() + "/";
  for (auto at = entries_.lower_bound(prefix);
       at != entries_.end() && at->first.starts_with(prefix);) {
    Entry& entry = at->second;
    const auto wanted =
        std::ranges::find(actors, entry.desired.name, &external::DesiredActor::name);
    // A new config may be the repair for a failure, so it must not wait for the end of a backoff.
    const bool stays = wanted != actors.end() && entry.uid == uid &&
                       wanted->type == entry.desired.type &&
                       (entry.id != 0 || wanted->config == entry.desired.config);
    if (stays) {
      ++at;
      continue;
    }
    stop_actor(at->first, entry);
    bytes_ -= entry.bytes();
    changes.removed.push_back(at->first);
    at = entries_.erase(at);
  }
  for (const auto& actor : actors) {
    const auto found = entries_.find(prefix + actor.name);
    const bool is_new = found == entries_.end();
    if (is_new ? !may_add : found->second.desired.config == actor.config) continue;
    if ((is_new && entries_.size() >= bounds_.actors_max) ||
        bytes_ + actor.config.size() > bounds_.actor_bytes_max) {
      changes.refusal = {Code::too_large,
                         fmt::format("the actor \"{}\" exceeds the controller's limit of {} actors "
                                     "with {} bytes of configs and reports",
                                     actor.name, bounds_.actors_max, bounds_.actor_bytes_max)};
    } else if (is_new) {
      const Proxy proxy{prefix + actor.name, ProxyRef(std::make_shared<Mailbox>())};
      entries_[proxy.path] = {owner, uid, proxy.ref, actor};
      bytes_ += actor.config.size();
      changes.added.push_back(proxy);
    } else {
      configure(found->second, actor.config);
      changes.configured = true;
    }
  }
  return changes;
}

void ActorTable::configure(Entry& entry, const std::string& config) {
  bytes_ -= entry.bytes();
  entry.desired.config = config;
  ++entry.config_number;
  entry.report = {};
  entry.new_report.reset();
  bytes_ += entry.bytes();
  (void)entry.ref.send(Configured{});
}

std::vector<std::string> ActorTable::clear() {
  std::vector<std::string> removed;
  for (const auto& [path, entry] : entries_) removed.push_back(path);
  entries_.clear();
  paths_.clear();
  stopping_.clear();
  bytes_ = 0;
  return removed;
}

bool ActorTable::has(const Proxy& proxy) const {
  return find(proxy) != nullptr;
}

Uid ActorTable::uid_of(const ObjectName& owner) const {
  const std::string prefix = owner.path() + "/";
  const auto first = entries_.lower_bound(prefix);
  return first != entries_.end() && first->first.starts_with(prefix) ? first->second.uid : Uid();
}

std::vector<external::ActorState> ActorTable::states(const ObjectName& owner,
                                                     const Uid& uid) const {
  std::vector<external::ActorState> all;
  if (entries_.empty()) return all;
  const std::string prefix = owner.path() + "/";
  for (auto at = entries_.lower_bound(prefix);
       at != entries_.end() && at->first.starts_with(prefix); ++at)
    if (const Entry& entry = at->second; entry.uid == uid)
      all.push_back({entry.desired.name, entry.report, entry.failure});
  return all;
}

void ActorTable::start_actor(const std::string& path, Entry& entry) {
  if (const auto last = stopping_.extract(path)) paths_.erase(last.mapped());
  entry.id = last_id_ = next_id(last_id_, to_program_.epoch());
  paths_[entry.id] = path;
  entry.sent_number = entry.config_number;
  to_program_.send(external::StartActor{entry.id, path, entry.desired.type, entry.desired.config,
                                        entry.config_number, to_program_.fencing_token()});
}

void ActorTable::stop_actor(const std::string& path, Entry& entry) {
  const uint64_t id = std::exchange(entry.id, 0);
  if (id == 0) return;
  to_program_.send(external::StopActor{id});
  // The program may never answer.
  if (stopping_.size() < bounds_.actors_max)
    stopping_[path] = id;
  else
    paths_.erase(id);
}

// Returns true if the state of the actor has changed.
bool ActorTable::accept_updates(Entry& entry) {
  bool changed = false;
  bytes_ -= entry.bytes();
  auto report = std::exchange(entry.new_report, {});
  if (report) {
    changed = *report != entry.report || !entry.failure.empty();
    entry.report = std::move(*report);
    entry.failure = {};
  }
  bytes_ += entry.bytes();
  auto failure = std::exchange(entry.new_failure, {});
  if (failure) {
    changed |= *failure != entry.failure;
    entry.failure = std::move(*failure);
    entry.failed = true;
  }
  return changed;
}

std::optional<ObjectName> ActorTable::sync(const SyncProxy& request) {
  const Proxy& proxy = request.proxy;
  Entry* entry = find(proxy);
  if (!entry) {
    request.reply.answer(Status(Code::not_found, "the actor was removed"));
    return std::nullopt;
  }
  const bool changed = accept_updates(*entry);
  if (entry->failed) {
    request.reply.answer(
        Status(Code::internal, "the program's actor has failed: " + entry->failure));
  } else if (entry->id == 0) {
    if (request.force_start || !stopping_.contains(proxy.path)) start_actor(proxy.path, *entry);
  } else if (entry->sent_number != entry->config_number) {
    entry->sent_number = entry->config_number;
    to_program_.send(
        external::ConfigureActor{entry->id, entry->desired.config, entry->config_number});
  }
  if (!entry->failed) request.reply.answer(Done{});
  return changed ? std::optional(entry->owner) : std::nullopt;
}

void ActorTable::stop(const Proxy& proxy) {
  Entry* entry = find(proxy);
  if (!entry) return;
  entry->failed = false;
  stop_actor(proxy.path, *entry);
}

void ActorTable::pass(const Proxy& receiver, const MessageIn& message) const {
  if (const Entry* entry = find(receiver); entry && entry->id != 0)
    to_program_.send(external::ActorMessage{entry->id, message.sender, message.message->body});
}

void ActorTable::fail(const std::string& path, Entry& entry, std::string why) {
  const uint64_t id = entry.id;
  stop_actor(path, entry);
  entry.new_failure = why;
  (void)entry.ref.send(external::ActorEnded{id, std::move(why)});
}

void ActorTable::deliver(const external::ActorReport& report) {
  const auto found = find_running(report.id);
  if (found == entries_.end() || report.config_number != found->second.config_number) return;
  Entry& entry = found->second;
  const size_t size = report.report.size();
  if (size > bounds_.actor_text_bytes_max ||
      (size > entry.report.size() && bytes_ + size > bounds_.actor_bytes_max))
    return fail(found->first, entry,
                fmt::format("its report has {} bytes; the limit is {}, and {} for all actors", size,
                            bounds_.actor_text_bytes_max, bounds_.actor_bytes_max));
  const bool notified = entry.new_report.has_value();
  bytes_ -= entry.bytes();
  entry.new_report = report.report;
  bytes_ += entry.bytes();
  if (!notified) (void)entry.ref.send(external::ActorReport{report.id, report.config_number, {}});
}

void ActorTable::deliver(const external::ActorMessage& message) {
  const auto found = find_running(message.id);
  if (found == entries_.end()) return;
  if (message.body.size() > bounds_.actor_text_bytes_max)
    return fail(found->first, found->second,
                fmt::format("it has sent a message of {} bytes; the limit is {}",
                            message.body.size(), bounds_.actor_text_bytes_max));
  if (*in_flight_ >= actor_messages_in_flight_max) return;
  ++*in_flight_;
  const auto release = [count = in_flight_](const external::ActorMessage* done) {
    --*count;
    delete done;
  };
  const auto receiver = entries_.find(message.peer);
  (void)found->second.ref.send(
      MessageOut{{new external::ActorMessage(message), release},
                 receiver == entries_.end() ? ProxyRef() : receiver->second.ref});
}

void ActorTable::deliver(const external::ActorEnded& ended) {
  const auto path = paths_.extract(ended.id);
  if (!path) return;
  stopping_.erase(path.mapped());
  const auto found = entries_.find(path.mapped());
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  const std::string failure = excerpt(ended.failure);
  if (entry.id == ended.id) {
    entry.id = 0;
    entry.new_failure = failure.empty() ? "it ended without being stopped" : failure;
  }
  (void)entry.ref.send(external::ActorEnded{ended.id, failure});
}

}  // namespace shoal::controllers
