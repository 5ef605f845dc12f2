#pragma once
// Decides which writes and tokens a worker gets (docs/internals/workers.md). The rules list what an
// agent does, and refuse everything else, whatever roles and admission would allow. Pure.

#include <functional>

#include "actors/api/access/authorization/attributes.hpp"
#include "actors/cluster/rules/member.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::core {
struct Pod;
}

namespace shoal::workers {

inline constexpr size_t mirror_pods_max = 256;  // of one worker
// With the value "true" on a Namespace, workers may create mirror pods in it, and its Services may
// select them.
inline constexpr std::string_view mirror_pods_annotation = "shoal.dev/worker-mirror-pods";

struct Requester {
  const cluster::Member& worker;
  const NodeName& node;  // the Node that the worker claims to be
  const objects::View& view;
  // Whether the worker has recently deleted this pod, as pod_id() names it.
  std::function<bool(const std::string&)> has_deleted = {};
};

std::string pod_id(std::string_view namespace_, std::string_view name, std::string_view uid);

// Returns null unless workers write objects of this resource.
const schema::Kind* writable_kind(std::string_view plural);
// The request that a client would send for the operation.
api::Attributes attributes_of(const objects::Operation& operation);

// Code::forbidden: the worker may not act as the node.
Status check_node(const Requester& by);
// Checks an untrusted operation on a writable kind, and removes from it what a worker does not
// decide. The result holds only for the view, so the operation then expects the stored revision.
// Returns false if it would change nothing.
Result<bool> confine_write(const Requester& by, objects::Operation& operation);
// Checks a token request for a pod in the view.
Status check_token(const Requester& by, const core::Pod& pod, const std::string& audience,
                   int64_t seconds);

}  // namespace shoal::workers
