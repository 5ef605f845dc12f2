#pragma once
// The limits and dependencies of the sessions of external controllers. They outlive the actors.

#include <atomic>
#include <functional>
#include <memory>

#include "actors/controllers/decision/scope.hpp"
#include "actors/controllers/runner/messages.hpp"
#include "actors/controllers/runner/program.capnp.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/api/sessions/sessions.capnp.hpp"

namespace shoal::sessions {

using controllers::ConnectionChanged;
using controllers::Delivered;
using controllers::EndSession;
using controllers::SendReview;
using controllers::SendToProgram;
using controllers::SessionMail;
using controllers::SetLink;

struct SessionBounds {
  size_t per_controller_max = 8;  // sessions on one node
  size_t per_node_max = 256;
  // Incomplete input and unsent output of one session, and of all sessions of the node.
  size_t buffered_bytes_max = 64u << 20;
  size_t node_buffered_bytes_max = 512u << 20;
  // A program that sends more within `input_period` is not read for the rest of this period.
  size_t input_bytes_max = 16u << 20, input_messages_max = 10'000;
  Duration input_period = std::chrono::milliseconds(100);
  // Silence is counted in pings, so a pause of shoald does not count against the program.
  Duration ping_every = std::chrono::seconds(1);
  uint32_t silent_after_pings = 3;  // then a standby takes over
  uint32_t ends_after_pings = 10;
  size_t open_reviews_max = 128;                    // of one session
  uint32_t review_pings = 10;                       // for the answer to a review
  Duration goodbye_time = std::chrono::seconds(2);  // for the program to read its last message
};

// Values that all sessions of a node share.
struct SessionTotals {
  std::atomic<uint64_t> opened = 0;
  std::atomic<size_t> buffered_bytes = 0;
  // The links of the active processes, for their metrics. Only the LeadsActor publishes them.
  Published<std::vector<std::weak_ptr<const controllers::ProgramLink>>> links;
};

struct SessionsSetup {
  std::shared_ptr<const controllers::ControllersSetup> controllers;  // its `tokens` must be set
  SupervisorRef controllers_supervisor;
  replica::CatchUp catch_up;
  std::function<bool()> is_raft_leader;
  decision::Audit audit;
  std::function<std::string()> shortage;  // see decision::Scope
  SessionBounds bounds;
  SupervisorRef supervisor = make_supervisor_ref();  // of the LeadsActor and the SessionActors
  Ref<LeadsMail> leads_actor{std::make_shared<Mailbox>()};
  std::shared_ptr<SessionTotals> totals = std::make_shared<SessionTotals>();

  const NodeName& node() const { return controllers->node; }
};

}  // namespace shoal::sessions
