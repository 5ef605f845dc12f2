#include "node/agent/parts/node_parts.hpp"

#include <algorithm>

namespace shoal::agent {

std::shared_ptr<PodTable::Row> PodTable::row_of(const std::string& id) const {
  const auto index = index_.get();
  const auto at = std::ranges::lower_bound(index->by_id, id, {}, &Row::id);
  return at != index->by_id.end() && (*at)->id == id ? *at : nullptr;
}

std::map<std::string, PodTable::Entry> PodTable::all_except(
    const std::set<std::string_view>& ids) const {
  const auto index = index_.get();
  std::map<std::string, Entry> others;
  for (const auto& row : index->by_id)
    if (!ids.contains(row->id)) others.emplace_hint(others.end(), row->id, *row->entry.get());
  return others;
}

std::optional<PodTable::Entry> PodTable::find(const std::string& id) const {
  const auto row = row_of(id);
  if (!row) return std::nullopt;
  return *row->entry.get();
}

PodRef PodTable::find_uid(const Uid& uid) const {
  const auto index = index_.get();
  const auto at = std::ranges::lower_bound(index->by_uid, uid, {}, &Row::uid);
  if (at == index->by_uid.end() || (*at)->uid != uid) return {};
  return (*at)->entry.get()->ref;
}

void PodTable::put(const std::string& id, Entry entry) {
  if (const auto known = row_of(id); known && known->uid == entry.uid)
    return known->entry.publish(std::move(entry));
  erase(id);
  const auto row = std::make_shared<Row>();
  row->id = id;
  row->uid = entry.uid;
  row->entry.publish(std::move(entry));
  Index next = *index_.get();
  next.by_id.insert(std::ranges::lower_bound(next.by_id, row->id, {}, &Row::id), row);
  next.by_uid.insert(std::ranges::lower_bound(next.by_uid, row->uid, {}, &Row::uid), row);
  index_.publish(std::move(next));
}

void PodTable::erase(const std::string& id) {
  const auto row = row_of(id);
  if (!row) return;
  addresses_.release(row->uid);
  Index next = *index_.get();
  std::erase(next.by_id, row);
  std::erase(next.by_uid, row);
  index_.publish(std::move(next));
}

}  // namespace shoal::agent
