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

// One reconcile, from the request to the decision. Its ids are 0.
struct Call {
  external::Reconcile request;
  std::vector<std::pair<external::Read, external::Objects>> reads = {};
  external::Decision decision = {};
  std::optional<external::Read> other_read = {};  // a replay's read that the original lacks
};

struct Launch {
  project::Program program;
  Duration answer_timeout{};            // for the start, and for each reconcile
  bool verbose = false;                 // passes the program's output on to stderr
  MonoTime deadline = MonoTime::max();  // of the test; no wait goes beyond it
  std::vector<std::string> environment = {};
};

// After an error, the session is of no further use. Code::timeout: the program hangs.
// Code::unavailable: it has ended. Code::too_many_requests: the time of the test is up.
// Other codes: it has sent an invalid message.
class Session {
 public:
  // Does not wait for the program.
  static Result<std::unique_ptr<Session>> start(const Launch& launch);
  ~Session();

  // Waits for the program, and makes it the active process. The other functions do this if needed.
  Result<external::Description> greet();

  using Answer = std::variant<external::Read, external::Decision>;
  Result<Answer> begin(external::Reconcile request);
  Result<Answer> resume(external::Objects objects);  // answers a Read
  // Ends a reconcile that waits for objects.
  Status abandon();
  // Repeats a call. A read that the call did not make fails.
  Result<Call> replay(const Call& call);

  Result<external::Reviewed> review(external::Review request);

  pid_t pid() const { return process_->pid(); }
  Status send(const external::ToProgram& message);
  // Sends the message, and returns all answers up to the actor's `actorIdle` or `actorEnded`.
  Result<std::vector<external::FromProgram>> run_actor(const external::ToProgram& message,
                                                       uint64_t id, const std::string& path);

 private:
  explicit Session(Launch launch) : launch_(std::move(launch)) {}
  Result<Answer> ask(const external::ToProgram& message);
  Result<external::FromProgram> receive();
  Status failed_in(const std::string& work, const Status& status);
  Status explained(const Status& error);
  void keep_output(int fd);

  Launch launch_;
  std::unique_ptr<project::Process> process_;
  std::optional<external::Description> description_;
  uint64_t id_ = 0;  // of the open reconcile
  MonoTime deadline_{};
  Mutex mutex_;
  std::string output_ GUARDED_BY(mutex_);  // the end of it
  std::jthread reader_;
};

// Returns the finding for an error of a Session.
Finding finding_of(const Status& error);

}  // namespace shoal::tester
