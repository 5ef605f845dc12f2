#pragma once
// ProgramLink connects the actors of one external controller with one session. It consists of data
// and Refs, and outlives the incarnations of these actors. Thread safe; nothing blocks.

#include "actors/controllers/runner/actor_table.hpp"
#include "actors/controllers/runner/external_controller.hpp"
#include "actors/controllers/runner/open_reconciles.hpp"
#include "schema/base/published.hpp"

namespace shoal::controllers {

class ProgramLink {
 public:
  // `session` gets SendToProgram. Of the options, the link uses the bounds and the suspects.
  ProgramLink(Ref<SessionMail> session, const ExternalOptions& options);

  // Passes a message to the actor that it is for, and ignores `hello`, `pong` and late answers. An
  // error means that the program has broken the protocol, and the session should end.
  Status deliver(external::FromProgram message);
  ControllerReport report() const { return *report_.get(); }
  // Only the shard calls this.
  void publish(ControllerReport report) { report_.publish(std::move(report)); }
  // Afterwards nothing is sent, and the shard is idle. The oldest open reconciles are added to
  // the failing objects of the result, with the reason ProgramEnded.
  ControllerReport close();

  ProgramSender to_program;
  OpenReconciles reconciles;
  ActorTable actors;

 private:
  Published<ControllerReport> report_;
};

}  // namespace shoal::controllers
