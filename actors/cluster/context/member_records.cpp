#include "actors/cluster/context/member_records.hpp"

#include "storage/store/resource_filter.hpp"

namespace shoal::cluster {

std::shared_ptr<const MemberRecords::Decoded> MemberRecords::of(
    const store::Snapshot& state) const {
  const Revision last_change = state.last_change(store::ResourceFilter::bit_of(members_prefix));
  {
    Lock lock(mutex_);
    if (decoded_ && last_change_ == last_change) return decoded_;
  }
  auto decoded = std::make_shared<Decoded>(Decoded{members_of(state), {}});
  if (decoded->all.size() != state.count(members_prefix))
    decoded->unreadable = unreadable_members(state);
  Lock lock(mutex_);
  last_change_ = last_change;
  return decoded_ = std::move(decoded);
}

Status MemberRecords::take_turn(const NodeName& worker, MonoTime now) {
  Lock lock(mutex_);
  std::erase_if(turns_, [&](const auto& each) { return now - each.second >= worker_record_gap; });
  if (turns_.try_emplace(worker, now).second) return {};
  return {Code::unavailable, "the record of " + worker + " has just changed; try again"};
}

}  // namespace shoal::cluster
