#pragma once
// Directory contains the members with their names, Raft ids, keys and addresses. It follows the
// replicated state. A new member first uses the list that it received when it joined. Thread safe.

#include <memory>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/published.hpp"

namespace shoal::cluster {

class Directory {
 public:
  explicit Directory(Members known) : index_(Index(std::move(known))) {}

  // The members whose links have to be changed after an update. A member whose key has changed is
  // in both lists.
  struct LinkChanges {
    std::vector<Member> remember;
    std::vector<NodeName> forget;
  };
  // Calls must not overlap.
  LinkChanges set(Members members, const NodeName& self);

  std::shared_ptr<const Members> members() const;
  std::shared_ptr<const Members> group() const;  // all except the workers
  bool is_worker(const NodeName& name) const;
  std::optional<Member> find(const NodeName& name) const;
  // Never finds a worker, which could have chosen the id of a former replica.
  std::optional<Member> find(MemberId id) const;
  NodeName owner_of(const KeyPin& pin) const;  // "": the key belongs to no member

 private:
  struct Index {
    explicit Index(Members members);
    Members all, group;
    std::map<KeyPin, NodeName> owners;
  };
  Published<Index> index_;
};

}  // namespace shoal::cluster
