#pragma once
// StaticPods takes the place of the replica for the static pods of a node: it holds their objects
// with their status. It survives restarts of actors. Thread safe.

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

class StaticPods {
 public:
  using PodPtr = std::shared_ptr<const core::Pod>;
  explicit StaticPods(std::string folder) : folder_(std::move(folder)) {}
  const std::string& folder() const { return folder_; }  // empty: the node has no static pods

  PodPtr find(const Uid& uid) const;
  std::vector<PodPtr> all() const;
  void add(core::Pod pod);
  void erase(const Uid& uid);
  // The following three functions ignore unknown pods.
  void set_status(const Uid& uid, core::PodStatus status);
  void terminate(const Uid& uid, api::Time now);
  void set_mirror(const Uid& uid, const Uid& mirror);

  // The runtime knows a static pod by its own uid, and clients by that of its mirror pod. Both
  // functions return the uids of other pods unchanged.
  Uid runtime_uid(const Uid& in_api) const;
  Uid api_uid(const Uid& in_runtime) const;

  // Whether the folder has been read. Until then, it is unknown which static pods should keep
  // running.
  bool loaded() const;
  void mark_loaded();

 private:
  const std::string folder_;
  mutable std::mutex mutex_;
  std::map<Uid, PodPtr> pods_;
  std::map<Uid, Uid> mirrors_;
  bool loaded_ = false;
};

}  // namespace shoal::agent
