#pragma once
// An external controller makes its decisions in another process, the *program*. It runs in the same
// actors as a built-in one, and has all guarantees of framework/controller.hpp:
//
//   n1/controllers/website/shard-0             ControllerActor; sends `lead` and `standBy`
//   n1/controllers/website/default/web         WorkloadActor; asks the program about one object
//   n1/controllers/website/default/web/backup  ProxyActor; stands for an actor of the program
//
// The owner of a session, or a test, runs this branch for as long as the program is the active
// replica:
//
//   auto link = std::make_shared<ProgramLink>(session, options);
//   tree.supervisor.start_child(external_controller(tree.setup, options, link), reply);
//   link->deliver(messages, reply);  // for the messages of the program
//   link->close();                   // when the session ends, or the Controller's spec changes
//   tree.supervisor.send(StopChild{name, reply});
//
// The kinds need not exist. The controller follows their definitions, and reports a missing one.
// docs/internals/external-controllers.md explains the bounds.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/controllers/decision/scope.hpp"
#include "actors/controllers/external/external.capnp.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/kinds/external/controller.hpp"
#include "storage/replica/handles.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::controllers {

struct ControllersSetup;
class ProgramLink;

inline constexpr size_t reported_objects_max = 16;  // for each list of a ControllerReport

struct FailingObject {
  std::string namespace_, name;
  // ProgramFailed, NoAnswer, InvalidDecision, Forbidden, WriteRefused, WritesWithoutEnd,
  // FieldFight, ReadFailed, ActorFailed, Quarantined or ProgramEnded.
  std::string reason;
  std::string message;   // at most 512 bytes
  uint32_t crashes = 0;  // sessions in a row that have ended while the program worked on it
  bool operator==(const FailingObject&) const = default;
};

struct FieldFight {
  std::string namespace_, name;  // of the primary object
  std::string object;            // the object with the field
  std::string field, manager;
  bool operator==(const FieldFight&) const = default;
};

// The data for the status of the Controller. It is at most 100 ms old.
struct ControllerReport {
  uint64_t epoch = 0;  // 0: the shard is not hosted yet
  // Why the controller cannot work as its spec says: KindNotFound, Forbidden or Quarantined. Empty
  // if it can.
  std::string problem_reason, problem_message;
  uint64_t reconciles = 0, writes = 0, errors = 0;  // since the link was made
  size_t failing_count = 0;
  std::vector<FailingObject> failing;
  std::vector<FieldFight> fights;
  bool operator==(const ControllerReport&) const = default;
};

struct ExternalBounds {
  // The time that the program has for one reconcile. It restarts when the program answers an older
  // one, because a program may work on one at a time.
  Duration answer_deadline = std::chrono::seconds(10);
  Duration answer_deadline_max = std::chrono::minutes(1);  // in total; it holds a snapshot
  size_t unanswered_bytes_max = 32u << 20;  // of objects in messages that await an answer
  size_t decided_bytes_max = 32u << 20;     // of decisions that are not completely written yet
  size_t units_in_flight_max = 128;
  size_t bytes_in_flight_max = 4u << 20;  // of proposals without an outcome
  // After this many repeated decisions, an object is slowed down; see LoopDetector.
  uint32_t write_burst_max = 32;
  size_t actors_per_object_max = 64, actors_max = 10'000;
  size_t actor_text_bytes_max = 64u << 10;  // of a config, a report or a message
  size_t actor_bytes_max = 64u << 20;       // of all configs and reports
  // A restarted actor waits at most this long for the end of its predecessor.
  Duration actor_stop_grace = std::chrono::seconds(5);
};

struct ExternalOptions {
  std::string name;  // of the Controller object
  external::ControllerSpec spec;
  // Whether this node may raise the shard's epoch above the one in this snapshot, and may go on
  // hosting the shard. It must be pure. Unset: always.
  std::function<bool(const store::Snapshot&)> may_host = {};
  // The result of close() for the last session. Objects with `crashes` are reconciled late, so that
  // the others get their turn.
  std::vector<FailingObject> suspects = {};
  ExternalBounds bounds = {};
  replica::CatchUp catch_up = {};
  // See decision::Scope.
  std::string account_uid = {};
  decision::Audit audit = {};
  std::function<std::string()> shortage = {};
};

// The name of the shard: "external:website".
std::string external_shard(std::string_view controller);

// A supervisor with the name of the controller. Use each link only once.
ActorSpec external_controller(std::shared_ptr<const ControllersSetup> setup,
                              ExternalOptions options, std::shared_ptr<ProgramLink> link);

}  // namespace shoal::controllers
