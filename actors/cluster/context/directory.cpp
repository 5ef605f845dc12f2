#include "actors/cluster/context/directory.hpp"

#include <utility>

namespace shoal::cluster {

Directory::Index::Index(Members members) : all(std::move(members)), group(without_workers(all)) {
  for (const auto& [name, member] : all) owners.emplace(member.pin, name);
}

Directory::LinkChanges Directory::set(Members members, const NodeName& self) {
  const auto before = index_.get();
  index_.publish(Index(std::move(members)));
  const auto next = index_.get();
  LinkChanges changes;
  for (const auto& [name, member] : next->all) {
    const auto old = before->all.find(name);
    if (name != self && (old == before->all.end() || old->second != member))
      changes.remember.push_back(member);
  }
  for (const auto& [name, member] : before->all) {
    const auto now = next->all.find(name);
    if (name != self && (now == next->all.end() || now->second.pin != member.pin))
      changes.forget.push_back(name);
  }
  return changes;
}

std::shared_ptr<const Members> Directory::members() const {
  const auto now = index_.get();
  return {now, &now->all};
}

std::shared_ptr<const Members> Directory::group() const {
  const auto now = index_.get();
  return {now, &now->group};
}

bool Directory::is_worker(const NodeName& name) const {
  const auto now = index_.get();
  const auto found = now->all.find(name);
  return found != now->all.end() && found->second.worker;
}

std::optional<Member> Directory::find(const NodeName& name) const {
  const auto now = index_.get();
  const auto found = now->all.find(name);
  return found == now->all.end() ? std::nullopt : std::optional(found->second);
}

std::optional<Member> Directory::find(MemberId id) const {
  const auto now = index_.get();
  const auto* found = find_member(now->group, id);
  return found ? std::optional(*found) : std::nullopt;
}

NodeName Directory::owner_of(const KeyPin& pin) const {
  const auto now = index_.get();
  const auto found = now->owners.find(pin);
  return found == now->owners.end() ? "" : found->second;
}

}  // namespace shoal::cluster
