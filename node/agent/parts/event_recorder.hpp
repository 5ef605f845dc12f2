#pragma once
// EventRecorder is the handle with which an agent records Events. Thread safe; never blocks. Events
// are dropped if the actor that writes them is overloaded.

#include "schema/actor/ref.hpp"
#include "storage/objects/report.capnp.hpp"

namespace shoal::agent {

class EventRecorder {
 public:
  EventRecorder() = default;  // records nothing
  explicit EventRecorder(Ref<objects::EventsMail> actor) : actor_(std::move(actor)) {}
  explicit operator bool() const { return bool(actor_); }

  // Records an Event of a pod, or of the Node if the namespace is empty.
  void operator()(const std::string& namespace_, const std::string& name, const Uid& uid,
                  objects::Report report) const {
    (void)actor_.send(objects::PodReports{{{namespace_, name, uid, std::move(report)}}});
  }

 private:
  Ref<objects::EventsMail> actor_;
};

}  // namespace shoal::agent
