#pragma once
// containerd connects pods with the first file of its CNI folder, in alphabetical order. The node
// keeps a link to its own file that sorts first, unless another file builds on it. Pure.

#include <map>

#include "node/operations/doctor/rules/finding.hpp"

namespace shoal::doctor {

inline constexpr const char* cni_link_name = "0-shoal.conflist";
inline constexpr const char* cni_own_name = "90-shoal.conflist";

struct CniPlan {
  bool link = true;  // whether the link should exist
  Findings findings;
};

// `files` has the names and contents of all files in `folder`. `pod_range` is that of the node, and
// is empty if that is not known yet.
CniPlan plan_cni(const std::string& folder, const std::map<std::string, std::string>& files,
                 const std::string& pod_range);

}  // namespace shoal::doctor
