#include "tools/sdk/tester/session.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cstdio>

#include "actors/controllers/external/framing.hpp"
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

}  // namespace

Result<std::unique_ptr<Session>> Session::start(const Launch& launch) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return Status(Code::internal, "cannot create a pipe");
  std::unique_ptr<Session> session(new Session(launch));
  auto process = project::Process::start(launch.program, {.session = true,
                                                          .environment = launch.environment,
                                                          .stdout_fd = ends[1],
                                                          .stderr_fd = ends[1]});
  ::close(ends[1]);
  // A child of the program may keep the pipe open, so the thread does not rely on its end.
  session->reader_ = std::jthread([self = session.get(), fd = ends[0]](std::stop_token stop) {
    pollfd input{fd, POLLIN, 0};
    do {
      if (::poll(&input, 1, output_poll_ms) > 0 && !(input.revents & POLLIN)) break;
      if (input.revents & POLLIN) self->keep_output(fd);
    } while (!stop.stop_requested());
    ::close(fd);
  });
  if (!process.ok()) return process.status();
  session->process_ = std::move(*process);
  return session;
}

Session::~Session() {
  process_.reset();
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

// Stops the program, and adds the end of its output to the error.
Status Session::explained(const Status& error) {
  process_->stop({});
  reader_ = {};
  if (error.code() == Code::timeout && system_clock().mono() >= launch_.deadline)
    return {Code::too_many_requests, "The time is up while the test waits for the program"};
  const Lock lock(mutex_);
  return {error.code(), with_output(error.message(), output_)};
}

Result<external::Description> Session::greet() {
  if (description_) return *description_;
  auto hello = project::read_hello(
      *process_, launch_.program,
      std::min<Duration>(launch_.answer_timeout, launch_.deadline - system_clock().mono()));
  if (!hello.ok()) {
    const bool silent = hello.status().code() == Code::timeout;
    const Code code = silent              ? Code::timeout
                      : process_->ended() ? Code::unavailable
                                          : Code::invalid;
    return explained({code, hello.status().message()});
  }
  const external::Welcome welcome{
      external::protocol_version, "n1", {}, external::message_bytes_max};
  // The first reconcile notices if the program has ended meanwhile.
  for (const auto& message : {external::ToProgram(welcome), external::ToProgram(external::Lead{1})})
    (void)send(message);
  description_ = std::move(hello->description);
  return *description_;
}

Status Session::send(const external::ToProgram& message) {
  return process_->send(mail::encode(message).bytes.view(), launch_.answer_timeout);
}

Result<external::FromProgram> Session::receive() {
  const Duration left = std::min(deadline_, launch_.deadline) - system_clock().mono();
  auto bytes = left > 0s ? process_->receive(left) : Status(Code::timeout, "");
  return bytes.ok() ? mail::decode<external::FromProgram>(*bytes) : bytes.status();
}

Result<std::vector<external::FromProgram>> Session::run_actor(const external::ToProgram& message,
                                                              uint64_t id,
                                                              const std::string& path) {
  deadline_ = system_clock().mono() + launch_.answer_timeout;
  std::vector<external::FromProgram> answers;
  Status status = send(message);
  while (status.ok() && answers.size() < actor_answers_max) {
    auto got = receive();
    status = got.status();
    if (!got.ok()) break;
    answers.push_back(*got);
    const auto* idle = std::get_if<external::ActorIdle>(&*got);
    const auto* ended = std::get_if<external::ActorEnded>(&*got);
    if ((idle && idle->id == id) || (ended && ended->id == id)) return answers;
  }
  return failed_in("a handler of the actor " + path,
                   status.ok() ? Status(Code::invalid, "an actor sends without end") : status);
}

Result<Session::Answer> Session::ask(const external::ToProgram& message) {
  Status status = send(message);
  while (status.ok()) {
    auto got = receive();
    status = got.status();
    if (!got.ok()) break;
    auto* read = std::get_if<external::Read>(&*got);
    auto* decision = std::get_if<external::Decision>(&*got);
    if (!read && !decision) continue;
    if (std::exchange(read ? read->reconcile : decision->reconcile, 0) == id_)
      return read ? Answer(std::move(*read)) : Answer(std::move(*decision));
    status = {Code::invalid, "it answers a reconcile that is not open"};
  }
  return failed_in("a reconcile", status);
}

Result<external::Reviewed> Session::review(external::Review request) {
  request.id = ++id_;
  deadline_ = system_clock().mono() + launch_.answer_timeout;
  Status status = send(std::move(request));
  while (status.ok()) {
    auto got = receive();
    status = got.status();
    auto* reviewed = got.ok() ? std::get_if<external::Reviewed>(&*got) : nullptr;
    if (reviewed && reviewed->id == id_) return std::move(*reviewed);
  }
  return failed_in("a call for conversion, defaults or validation", status);
}

Status Session::failed_in(const std::string& work, const Status& status) {
  if (status.code() == Code::timeout)
    return explained({Code::timeout, fmt::format("The program has not finished {} in {:g} s", work,
                                                 double(launch_.answer_timeout / 1ms) / 1000)});
  if (status.code() == Code::unavailable)
    return explained(
        {Code::unavailable,
         "The program " + process_->ended(1s).value_or("closed its session") + " during " + work});
  return explained({Code::invalid, "The program has sent a bad message: " + status.message()});
}

Result<Session::Answer> Session::begin(external::Reconcile request) {
  if (!description_) SHOAL_TRY(greet());
  request.id = ++id_;
  deadline_ = system_clock().mono() + launch_.answer_timeout;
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
  Call again{call.request, call.reads};
  SHOAL_ASSIGN(Answer answer, begin(call.request));
  while (const auto* read = std::get_if<external::Read>(&answer)) {
    external::Objects objects = refused_read();
    for (const auto& [recorded, result] : call.reads)
      if (same_read(recorded, *read)) objects = result;
    if (objects.error == refused_read().error) again.other_read = *read;
    SHOAL_ASSIGN(answer, resume(std::move(objects)));
  }
  again.decision = std::get<external::Decision>(std::move(answer));
  return again;
}

Finding finding_of(const Status& error) {
  return {error.code() == Code::timeout             ? Mistake::hang
          : error.code() == Code::unavailable       ? Mistake::crash
          : error.code() == Code::too_many_requests ? Mistake::out_of_time
                                                    : Mistake::nonsense,
          error.message()};
}

}  // namespace shoal::tester
