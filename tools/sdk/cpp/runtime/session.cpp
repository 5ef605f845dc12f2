#include "tools/sdk/cpp/runtime/session.hpp"

#include <poll.h>

#include <algorithm>
#include <system_error>
#include <thread>

#include "actors/controllers/sdk/call.hpp"
#include "schema/base/files.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/mail/mail.hpp"
#include "tools/sdk/cpp/runtime/probes.hpp"

namespace shoal::sdk {
namespace {

constexpr long review_threads_max = 256;
constexpr size_t received_bytes_max = 64 << 20;  // of a message from shoald
constexpr size_t token_bytes_max = 16384;

}  // namespace

Session::Session(const Program& program, ReconcilePool& pool, Channel& channel, bool local)
    : program_(program),
      pool_(pool),
      channel_(channel),
      local_(local),
      splitter_(received_bytes_max),
      heard_(std::chrono::steady_clock::now()),
      period_(std::make_shared<ActivePeriod>(send_queue_)) {}

Session::~Session() {
  note_progress(false);
  send_queue_->close();
  stand_by();
}

SessionEnd Session::run(const std::string& replica, std::string token_file, Duration silence_max) {
  token_file_ = std::move(token_file);
  send_queue_->answer(external::Hello{external::protocol_version, replica, "c++/" SHOAL_SDK_VERSION,
                                      reviews_->added_to(describe(program_.controller))});
  while (end_.why.empty()) {
    note_progress(welcomed_);
    // A goodbye may still be unread when a write fails.
    const Status flushed = flush();
    const bool blocked = !unsent_.empty();
    pollfd waits[] = {{channel_.socket(), static_cast<short>(POLLIN | (blocked ? POLLOUT : 0)), 0},
                      {send_queue_->signal(), static_cast<short>(blocked ? 0 : POLLIN), 0}};
    if (flushed.ok()) poll(waits, 2, 1000);
    // A debugger can stop this thread after the read, and the node is not silent in that time.
    const MonoTime read_at = std::chrono::steady_clock::now();
    const Status received = receive();
    if (!end_.why.empty()) break;
    if (!flushed.ok() || !received.ok())
      end_.why = (received.ok() ? flushed : received).message();
    else if (!local_ && read_at - heard_ > silence_max)
      end_.why = "the node has been silent for " + std::to_string(silence_max / 1s) + " s";
  }
  return end_;
}

Status Session::flush() {
  if (unsent_.empty()) unsent_ = send_queue_->take();
  while (sent_ < unsent_.size()) {
    SHOAL_ASSIGN(const size_t count, channel_.write(std::string_view(unsent_).substr(sent_)));
    if (count == 0) return {};
    sent_ += count;
  }
  unsent_.clear();
  sent_ = 0;
  return {};
}

Status Session::receive() {
  // Larger than a TLS record, so that OpenSSL keeps no bytes that poll() would not see.
  char buffer[64 << 10];
  SHOAL_ASSIGN(const size_t count, channel_.read(buffer, sizeof buffer));
  if (count > 0) heard_ = std::chrono::steady_clock::now();
  splitter_.feed({buffer, count});
  while (end_.why.empty()) {
    SHOAL_ASSIGN(const std::optional<Bytes> bytes, splitter_.next());
    if (!bytes) break;
    // A newer shoald may send messages that this program does not know.
    auto message = mail::decode<external::ToProgram>(*bytes);
    if (message.ok()) std::visit([this](auto& each) { on(each); }, *message);
  }
  return {};
}

void Session::stand_by() {
  period_->end();
  for (const auto& [id, actor] : actors_)
    if (const auto running = actor.lock()) running->abandon();
  actors_.clear();
}

void Session::tell(const std::string& text) const {
  if (!local_) print_line(program_.controller.name + ": " + text);
}

// A breakpoint also stops this thread, so the message must leave before the next reconcile starts.
void Session::report_debugger() {
  const std::string status = local_ ? "" : read_file("/proc/self/status");
  if (status.empty() || status.find("\nTracerPid:\t0\n") != status.npos) return;
  send_queue_->answer(external::Debugging{});
  (void)flush();  // run() sees a failure again
}

void Session::on(external::Welcome& welcome) {
  if (welcome.message_bytes_max > 0) send_queue_->limit_messages(welcome.message_bytes_max);
  welcomed_ = true;
  if (!welcome.renews_tokens) token_file_.clear();
  end_.servers = std::move(welcome.servers);
  tell("connected to the node " + welcome.node);
}

void Session::on(external::Lead& lead) {
  stand_by();
  period_ = std::make_shared<ActivePeriod>(send_queue_);
  report_debugger();
  tell("active in epoch " + std::to_string(lead.epoch));
}

void Session::on(external::StandBy&) {
  stand_by();
  tell("standing by");
}

void Session::on(external::Reconcile& reconcile) {
  const uint64_t id = reconcile.id;
  if (std::string error = pool_.add(std::move(reconcile), period_); !error.empty())
    send_queue_->answer(external::Decision{id, std::move(error)});
}

void Session::on(external::Objects& objects) {
  period_->answer(std::move(objects));
}

void Session::on(uint64_t& ping) {
  send_queue_->answer(ping);
  report_debugger();
  if (token_file_.empty()) return;
  const auto token = read_whole_file(token_file_);
  if (!token.ok() || token->size() > token_bytes_max || trim(*token) == sent_token_) return;
  sent_token_ = trim(*token);
  send_queue_->answer(external::RenewToken{sent_token_});
}

// A request of the API waits for the answer, so a review does not queue behind reconciles.
void Session::on(external::Review& review) {
  const auto fail = [id = review.id, queue = send_queue_](const std::string& why) {
    queue->answer(external::Reviewed{.id = id, .error = why});
  };
  if (reviews_.use_count() > review_threads_max) return fail("too many reviews have not returned");
  try {
    std::thread([reviews = reviews_, queue = send_queue_, asked = std::move(review), fail] {
      const external::Reviewed answer = reviews->answer(asked);
      if (!answer.error.empty()) print_line("a review failed: " + answer.error);
      if (!queue->send(answer)) fail("the answer is larger than shoald accepts in a message");
    }).detach();
  } catch (const std::system_error& error) {
    fail(std::string("cannot start a thread: ") + error.what());
  }
}

void Session::on(external::Goodbye& goodbye) {
  end_.why = goodbye.reason + ": " + goodbye.message;
  end_.retry = goodbye.retry;
}

void Session::on(external::StartActor& start) {
  if (actors_.size() > 2 * actors_swept_) {
    std::erase_if(actors_, [](const auto& each) { return each.second.expired(); });
    actors_swept_ = actors_.size();
  }
  const auto& types = program_.controller.actor_types;
  const auto type = std::ranges::find(types, start.type);
  if (type == types.end())
    return send_queue_->answer(
        external::ActorEnded{start.id, "this program has no actors of the type " + start.type});
  try {
    actors_[start.id] =
        ActorThread::start(program_.actors[type - types.begin()], start, send_queue_);
  } catch (const std::system_error& error) {
    send_queue_->answer(
        external::ActorEnded{start.id, std::string("cannot start a thread: ") + error.what()});
  }
}

void Session::on(external::ConfigureActor& config) {
  if (const auto actor = find_actor(config.id)) actor->configure(std::move(config));
}

void Session::on(external::ActorMessage& message) {
  if (const auto actor = find_actor(message.id)) actor->deliver(std::move(message));
}

void Session::on(external::StepActor& step) {
  if (const auto actor = find_actor(step.id)) actor->step(step.now_unix_ms);
}

// An actor that has already ended has sent its answer.
void Session::on(external::StopActor& stop) {
  if (const auto actor = find_actor(stop.id)) actor->stop();
}

std::shared_ptr<ActorThread> Session::find_actor(uint64_t id) const {
  const auto found = actors_.find(id);
  return found == actors_.end() ? nullptr : found->second.lock();
}

}  // namespace shoal::sdk
