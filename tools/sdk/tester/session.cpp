// Speaks the protocol of external controllers (docs/reference/controller-protocol.md).

#include "tools/sdk/tester/session.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cstdio>

#include "actors/controllers/external/framing.hpp"
#include "schema/base/fd.hpp"
#include "schema/codec/mail/mail.hpp"
#include "tools/sdk/project/describe.hpp"

namespace shoal::tester {
namespace {

constexpr size_t output_bytes_max = 2000;
constexpr size_t actor_answers_max = 10'000;  // in one step
constexpr int output_poll_ms = 10;

bool same_read(const external::Read& a, const external::Read& b) {
  return std::tie(a.kind.api_version, a.kind.kind, a.namespace_, a.name, a.label_selector) ==
         std::tie(b.kind.api_version, b.kind.kind, b.namespace_, b.name, b.label_selector);
}

external::Objects refused_read() {
  external::Objects objects;
  objects.error = "the test does not answer this read";
  return objects;
}

bool ends_work_of_actor(const external::FromProgram& message, uint64_t id) {
  if (const auto* idle = std::get_if<external::ActorIdle>(&message)) return idle->id == id;
  if (const auto* ended = std::get_if<external::ActorEnded>(&message)) return ended->id == id;
  return false;
}

}  // namespace

Result<std::unique_ptr<Session>> Session::start(const Launch& launch) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return Status(Code::internal, "cannot create a pipe");
  Fd read_end(ends[0]);
  const Fd write_end(ends[1]);

  std::unique_ptr<Session> session(new Session(launch));
  SHOAL_ASSIGN(session->process_,
               project::Process::start(launch.program, {.session = true,
                                                        .environment = launch.environment,
                                                        .stdout_fd = write_end.get(),
                                                        .stderr_fd = write_end.get()}));
  session->reader_ =
      std::jthread([self = session.get(), pipe = std::move(read_end)](std::stop_token stop) {
        self->read_output(stop, pipe.get());
      });
  return session;
}

// The process ends first, so that the reader still passes on its last output.
Session::~Session() {
  process_.reset();
}

// A child of the program may keep the pipe open, so the loop does not rely on the end of the pipe.
void Session::read_output(std::stop_token stop, int pipe) {
  pollfd input{.fd = pipe, .events = POLLIN};
  do {
    const int ready = ::poll(&input, 1, output_poll_ms);
    if (input.revents & POLLIN)
      keep_output(pipe);
    else if (ready > 0)
      return;  // all writers have closed the pipe
  } while (!stop.stop_requested());
}

void Session::keep_output(int fd) {
  char buffer[1 << 16];
  const ssize_t count = ::read(fd, buffer, sizeof buffer);
  if (count <= 0) return;
  if (launch_.verbose) std::fwrite(buffer, 1, size_t(count), stderr);
  const Lock lock(mutex_);
  output_.append(buffer, size_t(count));
  if (output_.size() > output_bytes_max) output_.erase(0, output_.size() - output_bytes_max);
}

Status Session::stop_with(const Status& error) {
  process_->stop({});
  reader_ = {};  // waits until the thread has read the last output
  if (error.code() == Code::timeout && system_clock().mono() >= launch_.deadline)
    return {Code::too_many_requests, "The time is up while the test waits for the program"};
  const Lock lock(mutex_);
  return {error.code(), with_output(error.message(), output_)};
}

Status Session::failed_in(const std::string& work, const Status& status) {
  if (status.code() == Code::timeout) {
    const double seconds = double(launch_.answer_timeout / 1ms) / 1000;
    return stop_with(
        {Code::timeout, fmt::format("The program has not finished {} in {:g} s", work, seconds)});
  }
  if (status.code() == Code::unavailable) {
    const std::string end = process_->ended(1s).value_or("closed its session");
    return stop_with({Code::unavailable, "The program " + end + " during " + work});
  }
  return stop_with({Code::invalid, "The program has sent a bad message: " + status.message()});
}

Result<external::Description> Session::greet() {
  if (description_) return *description_;

  const Duration timeout =
      std::min<Duration>(launch_.answer_timeout, launch_.deadline - system_clock().mono());
  auto hello = project::read_hello(*process_, launch_.program, timeout);
  if (!hello.ok()) {
    Code code = hello.status().code();
    if (code != Code::timeout) code = process_->ended() ? Code::unavailable : Code::invalid;
    return stop_with({code, hello.status().message()});
  }

  // The first reconcile notices if the program has ended meanwhile.
  (void)send(external::Welcome{external::protocol_version, "n1", {}, external::message_bytes_max});
  (void)send(external::Lead{1});
  description_ = std::move(hello->description);
  return *description_;
}

Status Session::send(const external::ToProgram& message) {
  return process_->send(mail::encode(message).bytes.view(), launch_.answer_timeout);
}

void Session::start_timeout() {
  deadline_ = system_clock().mono() + launch_.answer_timeout;
}

Result<external::FromProgram> Session::receive() {
  const Duration left = std::min(deadline_, launch_.deadline) - system_clock().mono();
  if (left <= 0s) return Status(Code::timeout, "");
  SHOAL_ASSIGN(const auto bytes, process_->receive(left));
  return mail::decode<external::FromProgram>(bytes);
}

Result<std::vector<external::FromProgram>> Session::run_actor(const external::ToProgram& message,
                                                              uint64_t id,
                                                              const std::string& path) {
  const std::string work = "a handler of the actor " + path;
  start_timeout();
  if (const Status sent = send(message); !sent.ok()) return failed_in(work, sent);

  std::vector<external::FromProgram> answers;
  while (answers.size() < actor_answers_max) {
    auto answer = receive();
    if (!answer.ok()) return failed_in(work, answer.status());
    answers.push_back(std::move(*answer));
    if (ends_work_of_actor(answers.back(), id)) return answers;
  }
  return failed_in(work, {Code::invalid, "an actor sends without end"});
}

// Sends a message of the open reconcile, and waits for its next read or its decision.
Result<Session::Answer> Session::ask(const external::ToProgram& message) {
  const std::string work = "a reconcile";
  if (const Status sent = send(message); !sent.ok()) return failed_in(work, sent);

  for (;;) {
    auto answer = receive();
    if (!answer.ok()) return failed_in(work, answer.status());
    auto* read = std::get_if<external::Read>(&*answer);
    auto* decision = std::get_if<external::Decision>(&*answer);
    if (!read && !decision) continue;

    uint64_t& answered_id = read ? read->reconcile : decision->reconcile;
    if (answered_id != id_)
      return failed_in(work, {Code::invalid, "it answers a reconcile that is not open"});
    answered_id = 0;
    return read ? Answer(std::move(*read)) : Answer(std::move(*decision));
  }
}

Result<external::Reviewed> Session::review(external::Review request) {
  const std::string work = "a call for conversion, defaults or validation";
  ++id_;
  request.id = id_;
  start_timeout();
  if (const Status sent = send(std::move(request)); !sent.ok()) return failed_in(work, sent);

  for (;;) {
    auto answer = receive();
    if (!answer.ok()) return failed_in(work, answer.status());
    auto* reviewed = std::get_if<external::Reviewed>(&*answer);
    if (reviewed && reviewed->id == id_) return std::move(*reviewed);
  }
}

Result<Session::Answer> Session::begin(external::Reconcile request) {
  if (!description_) SHOAL_TRY(greet());
  ++id_;
  request.id = id_;
  start_timeout();
  return ask(std::move(request));
}

Result<Session::Answer> Session::resume(external::Objects objects) {
  objects.reconcile = id_;
  return ask(std::move(objects));
}

Status Session::abandon() {
  for (;;) {
    SHOAL_ASSIGN(const Answer answer, resume(refused_read()));
    if (std::holds_alternative<external::Decision>(answer)) return {};
  }
}

Result<Call> Session::replay(const Call& call) {
  Call again{.request = call.request, .reads = call.reads};
  SHOAL_ASSIGN(Answer answer, begin(call.request));
  while (const auto* read = std::get_if<external::Read>(&answer)) {
    external::Objects objects = refused_read();
    for (const AnsweredRead& recorded : call.reads)
      if (same_read(recorded.read, *read)) objects = recorded.objects;
    if (objects.error == refused_read().error) again.other_read = *read;
    SHOAL_ASSIGN(answer, resume(std::move(objects)));
  }
  again.decision = std::get<external::Decision>(std::move(answer));
  return again;
}

Finding finding_of(const Status& error) {
  switch (error.code()) {
    case Code::timeout:
      return {Mistake::hang, error.message()};
    case Code::unavailable:
      return {Mistake::crash, error.message()};
    case Code::too_many_requests:
      return {Mistake::out_of_time, error.message()};
    default:
      return {Mistake::nonsense, error.message()};
  }
}

}  // namespace shoal::tester
