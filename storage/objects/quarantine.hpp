#pragma once
// Tells a component which objects it must skip, because they have crashed or stalled it
// (docs/reference/quarantine.md). Code that processes stored objects one by one does this:
//
//   const Quarantine quarantine(view, "scheduler");
//   for (const auto& object : all) {
//     if (quarantine.skips(object->key)) continue;  // must fail closed
//     const WorkMark mark = quarantine.mark(object->key);
//     ...
//
// Code that caches results must compute them again when skipped() changes. It may change when a key
// below quarantines_prefix changes, or an object in a namespace that has a hold.
// Pure.

#include <set>

#include "schema/base/work_mark.hpp"
#include "storage/objects/view.hpp"

namespace shoal::objects {

inline constexpr std::string_view quarantines_prefix = "shoal.dev/quarantines/";
// The type of the condition, and the reason of the Event.
inline constexpr std::string_view quarantined_condition = "Quarantined";

class Quarantine {
 public:
  using Keys = std::set<std::string, std::less<>>;

  Quarantine(const View& view, std::string component);

  bool skips(std::string_view key) const { return skipped_->contains(key); }
  const Keys& skipped() const { return *skipped_; }
  WorkMark mark(std::string_view key) const { return {component_, key}; }

 private:
  std::string component_;
  std::shared_ptr<const Keys> skipped_;
};

}  // namespace shoal::objects
