#pragma once
// StaticPods takes the place of the replica for the static pods of a node: it holds their objects
// with their status. It survives restarts of actors. Only StaticPodsActor changes it; any thread
// may call the const functions, which read published snapshots.

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "node/runtime/state.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/published.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

class StaticPods {
 public:
  using PodPtr = std::shared_ptr<const core::Pod>;
  using Sandboxes = std::vector<runtime::SandboxStatus>;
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
  bool loaded() const { return found_.get()->has_value(); }
  // `found` are all sandboxes that the runtime has at this time.
  void mark_loaded(Sandboxes found) { found_.publish(std::move(found)); }
  Sandboxes found() const { return found_.get()->value_or(Sandboxes()); }

 private:
  const std::string folder_;
  Published<std::map<Uid, PodPtr>> pods_;
  Published<std::map<Uid, Uid>> mirrors_;
  Published<std::optional<Sandboxes>> found_;
};

}  // namespace shoal::agent
