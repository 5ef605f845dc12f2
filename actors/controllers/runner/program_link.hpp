#pragma once
// ProgramLink connects the shard of one external controller with one session: it has their Refs,
// and the values that the shard publishes. It outlives the incarnations of the shard. Thread safe.

#include <atomic>

#include "actors/controllers/runner/controllers.capnp.hpp"
#include "actors/controllers/runner/external_controller.hpp"
#include "actors/controllers/runner/program_metrics.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/published.hpp"

namespace shoal::controllers {

struct SessionMail;

class ProgramLink : public std::enable_shared_from_this<ProgramLink> {
 public:
  // The link sends SendToProgram to `session`. Its first report lists the suspects of `options`.
  ProgramLink(Ref<SessionMail> session, const ExternalOptions& options);

  // For the session, which must wait for the reply before it delivers more; see ProgramSent.
  void deliver(std::vector<external::FromProgram> messages, Reply<Done> reply) const {
    shard.send_unbounded(ProgramSent{std::move(messages), std::move(reply)});
  }

  // For the creator of the link.
  ControllerReport report() const { return *report_.get(); }
  // Whether the mailbox of the session has refused a message. The session must then end.
  bool overflowed() const { return overflowed_; }
  // Afterwards the program gets nothing, and the shard becomes idle. The oldest open reconciles are
  // added to the failing objects of the result, with the reason ProgramEnded.
  ControllerReport close();
  bool closed() const { return closed_; }

  // For the shard.
  void post(external::ToProgram message);
  void publish(ControllerReport report) { report_.publish(std::move(report)); }

  const Ref<ControllerMail> shard;
  // The objects of the oldest open reconciles, by id. Most programs work in order, so these are the
  // likeliest causes of a crash.
  Published<std::map<uint64_t, ObjectName>> oldest_open;
  Published<MetricSamples> metrics;

 private:
  const Ref<SessionMail> session_;
  Published<ControllerReport> report_;
  std::atomic<bool> overflowed_ = false, closed_ = false;
};

}  // namespace shoal::controllers
