#pragma once
// Recognizes static pods and their mirror pods. Pure.

#include "schema/base/ids.hpp"
#include "schema/kinds/core/pod_checks.hpp"

namespace shoal::agent {

inline bool is_static_uid(const Uid& uid) {
  return uid.size() == 32 && uid.find('-') == uid.npos;
}

inline bool is_mirror_pod(const core::Pod& pod) {
  return pod.metadata.annotations.contains(mirror_annotation);
}

}  // namespace shoal::agent
