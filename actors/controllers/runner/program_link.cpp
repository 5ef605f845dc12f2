#include "actors/controllers/runner/program_link.hpp"

#include <algorithm>

#include "actors/controllers/runner/messages.hpp"
#include "actors/controllers/runner/program.capnp.hpp"

namespace shoal::controllers {

ProgramLink::ProgramLink(Ref<SessionMail> session, const ExternalOptions& options)
    : shard(std::make_shared<Mailbox>(controller_letters_max)), session_(std::move(session)) {
  ControllerReport first;
  first.failing = options.suspects;
  std::erase_if(first.failing, [](const FailingObject& each) { return each.crashes == 0; });
  first.failing_count = first.failing.size();
  publish(std::move(first));
}

// The session checks closed() again, because the link may be closed while the message is under way.
void ProgramLink::post(external::ToProgram message) {
  if (closed_) return;
  if (session_.send(SendToProgram{std::move(message), shared_from_this()}) ==
      Delivery::refused_full)
    overflowed_ = true;
}

ControllerReport ProgramLink::close() {
  const auto open = oldest_open.get();
  ControllerReport report = *report_.get();
  closed_ = true;
  std::vector<FailingObject> suspects;
  for (const auto& [id, name] : *open) {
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
