#pragma once
// Session is one process of the program under test. It works on one reconcile at a time, and each
// wait is bounded. Not thread safe.

#include <memory>
#include <thread>
#include <variant>

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/base/mutex.hpp"
#include "tools/sdk/project/process.hpp"
#include "tools/sdk/tester/finding.hpp"

namespace shoal::tester {

// The program has asked for objects during a reconcile, and has got these.
struct AnsweredRead {
  external::Read read;
  external::Objects objects = {};
};

// One reconcile, from the request to the decision. The ids in its messages are 0, so that equal
// calls have equal bytes.
struct Call {
  external::Reconcile request;
  std::vector<AnsweredRead> reads = {};
  external::Decision decision = {};
  // Only in the result of a replay: a read that the original call did not make.
  std::optional<external::Read> other_read = {};
};

// Says how the program is started, and how long the test waits for it. The times are real ones.
struct Launch {
  project::Program program;
  Duration answer_timeout{};                  // for the start, and for each reconcile
  bool verbose = false;                       // passes the program's output on to stderr
  MonoTime deadline = MonoTime::max();        // of the whole test; no wait goes beyond it
  std::vector<std::string> environment = {};  // "NAME=value"
};

// After an error, the session is of no further use. The code of the error means:
//   timeout            the program hangs
//   unavailable        the program has ended
//   too_many_requests  the time of the test is up
//   any other          the program has sent an invalid message
class Session {
 public:
  // Does not wait for the program.
  static Result<std::unique_ptr<Session>> start(const Launch& launch);
  ~Session();

  // Waits for the program, and makes it the active process. begin() and replay() do this if needed.
  Result<external::Description> greet();

  // A reconcile stays open until its answer is a Decision.
  using Answer = std::variant<external::Read, external::Decision>;
  Result<Answer> begin(external::Reconcile request);
  // Answers the Read of the open reconcile.
  Result<Answer> resume(external::Objects objects);
  // Ends the open reconcile, by refusing all its reads.
  Status abandon();
  // Repeats a call. A read that the original call did not make fails.
  Result<Call> replay(const Call& call);

  // Asks for a conversion, for defaults or for a validation.
  Result<external::Reviewed> review(external::Review request);

  pid_t pid() const { return process_->pid(); }
  // Does not wait for an answer.
  Status send(const external::ToProgram& message);
  // Sends the message, and returns all answers up to the actor's `actorIdle` or `actorEnded`.
  // `path` names the actor in errors.
  Result<std::vector<external::FromProgram>> run_actor(const external::ToProgram& message,
                                                       uint64_t id, const std::string& path);

 private:
  explicit Session(Launch launch) : launch_(std::move(launch)) {}
  void start_timeout();
  Result<external::FromProgram> receive();
  Result<Answer> ask(const external::ToProgram& message);
  // Both stop the program, and return the error for the user.
  Status failed_in(const std::string& work, const Status& status);
  Status stop_with(const Status& error);
  void read_output(std::stop_token stop, int pipe);
  void keep_output(int fd);

  Launch launch_;
  std::unique_ptr<project::Process> process_;
  std::optional<external::Description> description_;  // unset until greet() has succeeded
  uint64_t id_ = 0;                                   // of the latest reconcile or review
  // The real time at which the program must have finished its current work.
  MonoTime deadline_{};
  Mutex mutex_;
  std::string output_ GUARDED_BY(mutex_);  // the end of it
  std::jthread reader_;
};

// Whether the message begins or ends a term of the active process. Both end all its actors, and
// its reconciles.
inline bool changes_leadership(const external::ToProgram& message) {
  return std::holds_alternative<external::StandBy>(message) ||
         std::holds_alternative<external::Lead>(message);
}

// Converts a delay that the program has asked for. The limit of 35 years prevents an overflow.
inline Duration requested_delay(uint64_t milliseconds) {
  return std::min<uint64_t>(milliseconds, 1ull << 40) * 1ms;
}

// Returns the finding for an error of a Session.
Finding finding_of(const Status& error);

}  // namespace shoal::tester
