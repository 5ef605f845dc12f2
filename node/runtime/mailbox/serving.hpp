#pragma once
// The parts that the actors of all runtimes use to answer their messages.

#include <list>

#include "node/runtime/mailbox/runtime.capnp.hpp"

namespace shoal::runtime {

// Containers can fill the queue only while the agent does not ask.
inline constexpr size_t exits_waiting_max = 16 << 10;

// ExitQueue keeps exits until AwaitExits asks for them. If too many wait, it drops the oldest one,
// which ListSandboxes still shows. Not thread safe.
class ExitQueue {
 public:
  void add(ContainerExited exited);
  void await(const AwaitExits& m);

 private:
  void deliver();

  std::list<ContainerExited> exits_;
  Reply<std::vector<ContainerExited>> reply_;
};

// The answers of a runtime that has no images.
void answer_without_images(const ListImages& m, std::string_view runtime);
void answer_without_images(const RemoveUnusedImages& m, std::string_view runtime);
void answer_without_images(const ResizeContainer& m, std::string_view runtime);
void answer_without_images(const PrepareStream& m, std::string_view runtime);

}  // namespace shoal::runtime
