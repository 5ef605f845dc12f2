#include "actors/controllers/runner/program_link.hpp"

#include <algorithm>

#include "actors/controllers/runner/program.capnp.hpp"

namespace shoal::controllers {

void ProgramSender::post(external::ToProgram message) const {
  if (session_.send(SendToProgram{std::move(message)}) == Delivery::refused_full)
    overflowed_ = true;
}

ProgramLink::ProgramLink(Ref<SessionMail> session, const ExternalOptions& options)
    : to_program(std::move(session)),
      reconciles(to_program, options.bounds.decided_bytes_max),
      actors(to_program, options.bounds) {
  ControllerReport first;
  first.failing = options.suspects;
  std::erase_if(first.failing, [](const FailingObject& each) { return each.crashes == 0; });
  first.failing_count = first.failing.size();
  publish(std::move(first));
}

Status ProgramLink::deliver(external::FromProgram message) {
  if (auto* read = std::get_if<external::Read>(&message))
    return reconciles.deliver(std::move(*read));
  if (auto* decided = std::get_if<external::Decision>(&message))
    reconciles.deliver(std::move(*decided));
  else if (auto* report = std::get_if<external::ActorReport>(&message))
    actors.deliver(std::move(*report));
  else if (auto* sent = std::get_if<external::ActorMessage>(&message))
    actors.deliver(std::move(*sent));
  else if (auto* ended = std::get_if<external::ActorEnded>(&message))
    actors.deliver(std::move(*ended));
  return {};
}

ControllerReport ProgramLink::close() {
  const auto open = reconciles.clear();
  to_program.close();
  ControllerReport report = *report_.get();
  // Most programs work in order, so the oldest reconciles are the likeliest causes of a crash.
  std::vector<FailingObject> suspects;
  for (const auto& name : open) {
    if (suspects.size() == reported_objects_max / 2) break;
    FailingObject suspect{name.namespace_, name.name, "ProgramEnded",
                          "the session ended while the program was reconciling this object", 1};
    const auto known = std::ranges::find_if(report.failing, [&](const FailingObject& each) {
      return each.namespace_ == name.namespace_ && each.name == name.name;
    });
    if (known == report.failing.end()) {
      ++report.failing_count;
    } else {
      suspect.crashes += known->crashes;
      report.failing.erase(known);
    }
    suspects.push_back(std::move(suspect));
  }
  report.failing.insert(report.failing.begin(), suspects.begin(), suspects.end());
  std::ranges::stable_sort(report.failing, std::greater(), &FailingObject::crashes);
  if (report.failing.size() > reported_objects_max) report.failing.resize(reported_objects_max);
  return report;
}

}  // namespace shoal::controllers
