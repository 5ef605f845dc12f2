#pragma once
// Reads samples of the CPU and memory that pods use, from the runtimes of this process.
// An empty set of namespaces means all. Thread safe; nothing blocks. Replies run on any
// thread.

#include <memory>
#include <vector>

#include "actors/cluster/usage/usage.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"
#include "schema/actor/reply.hpp"

namespace shoal::node {

// Answers with samples of the pods in these namespaces. Pods that a runtime cannot measure are
// omitted. The clock must outlive the runtimes. Unless `machine` is empty, a request for all
// namespaces also gets a sample of this machine, under that node name.
void answer_usage(const std::vector<runtime::RuntimeRef>& runtimes,
                  std::function<Uid(const Uid&)> api_uid, const std::string& machine,
                  const Clock& clock, const usage::Namespaces& namespaces,
                  Reply<usage::Samples> reply);

}  // namespace shoal::node
