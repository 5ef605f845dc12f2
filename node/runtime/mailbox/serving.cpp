#include "node/runtime/mailbox/serving.hpp"

namespace shoal::runtime {

void ExitQueue::add(ContainerExited exited) {
  // The containers of all pods fill the queue, but only while the agent does not read it.
  if (exits_.size() >= exits_waiting_max) exits_.pop_front();
  exits_.push_back(std::move(exited));
  deliver();
}

void ExitQueue::await(const AwaitExits& m) {
  std::exchange(reply_, m.reply).answer(Status(Code::conflict, "another call awaits the exits"));
  deliver();
}

void ExitQueue::deliver() {
  if (!reply_ || exits_.empty()) return;
  std::vector all(std::move_iterator(exits_.begin()), std::move_iterator(exits_.end()));
  exits_.clear();
  std::exchange(reply_, {}).answer(std::move(all));
}

void answer_without_images(const ListImages& m, std::string_view) {
  m.reply.answer(ImageList());
}

void answer_without_images(const RemoveUnusedImages& m, std::string_view) {
  m.reply.answer(Done{});
}

void answer_without_images(const ResizeContainer& m, std::string_view runtime) {
  m.reply.answer(Status(Code::method_not_allowed,
                        "the " + std::string(runtime) + " runtime cannot resize containers"));
}

void answer_without_images(const PrepareStream& m, std::string_view runtime) {
  m.reply.answer(
      Status(Code::method_not_allowed,
             "the " + std::string(runtime) +
                 " runtime does not support exec, attach and port-forward; use --runtime cri"));
}

}  // namespace shoal::runtime
