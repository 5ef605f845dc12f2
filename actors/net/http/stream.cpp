#include "actors/net/http/stream.hpp"

#include <algorithm>
#include <map>

#include "actors/net/http/cork.hpp"
#include "actors/net/http/refusal.hpp"
#include "schema/base/text.hpp"

namespace shoal::http {
namespace {

constexpr size_t small_response_bytes_max = 16 * 1024;  // is sent even if the buffers are full

thread_local Cork* cork_of_thread = nullptr;

std::optional<size_t> announced_size(const Headers& headers) {
  return parse_integer<size_t>(headers.find("content-length"));
}

}  // namespace

Cork::Cork() : outer_(std::exchange(cork_of_thread, this)) {}

Cork::~Cork() {
  cork_of_thread = outer_;
  std::map<std::shared_ptr<IoLoop>, std::vector<std::shared_ptr<Stream>>> by_loop;
  for (const auto& stream : streams_) by_loop[stream->loop_].push_back(stream);
  for (auto& [loop, streams] : by_loop)
    loop->post([ready = std::move(streams)] {
      for (const auto& stream : ready) stream->on_woken();
    });
}

Stream::Stream(const ConnectionContext& context, StreamHost* host, const Request& request)
    : loop_(context.loop),
      host_(host),
      buffer_bytes_(context.limits.stream_buffer_bytes),
      of_connection_(context.buffer),
      of_user_(context.user_buffer),
      gzip_(accepts_gzip(request.headers.find("accept-encoding"))),
      get_request_(request.method == "GET"),
      head_request_(request.method == "HEAD") {}

std::shared_ptr<Exchange> Stream::caller_end() {
  return {this, [self = shared_from_this()](Exchange*) { self->abandon(); }};
}

void Stream::wake() {
  if (loop_->here()) {
    if (host_) host_->on_ready(*this);
    return;
  }
  {
    Lock lock(mutex_);
    if (woken_ || closed_) return;
    woken_ = true;
  }
  if (cork_of_thread) return cork_of_thread->streams_.push_back(shared_from_this());
  loop_->post([self = shared_from_this()] { self->on_woken(); });
}

void Stream::on_woken() {
  {
    Lock lock(mutex_);
    woken_ = false;
  }
  if (host_) host_->on_ready(*this);
}

void Stream::pack(Response& response) const {
  if (!gzip_ || response.body_size() < gzip_bytes_min) return;
  if (response.headers.has("content-encoding")) return;
  response.rest.insert(response.rest.begin(), std::exchange(response.body, {}));
  auto packed = gzip(response.rest);
  if (!packed) return;  // send the uncompressed body instead
  response.rest = std::move(packed).value();
  response.headers.add("content-encoding", "gzip");
  response.headers.add("vary", "Accept-Encoding");
}

void Stream::push(Bytes chunk) {
  buffered_ += chunk.size();
  of_connection_->bytes += chunk.size();
  of_user_->bytes += chunk.size();
  if (!chunk.empty()) chunks_.push_back(std::move(chunk));
}

void Stream::count_out(size_t bytes) {
  buffered_ -= bytes;
  of_connection_->bytes -= bytes;
  of_user_->bytes -= bytes;
}

void Stream::drop_chunks() {
  chunks_.clear();
  count_out(buffered_);
}

void Stream::respond(Response response) {
  if (shared_buffer_full() && !head_request_ && response.body_size() > small_response_bytes_max) {
    if (!get_request_) return abort();
    response = refusal(429, "this client has too many unread responses; try again");
  }
  pack(response);
  bool bodiless = head_request_ || response.status == 204 || response.status == 304;
  {
    Lock lock(mutex_);
    if (state_ != State::unanswered || closed_) return;
    state_ = State::finished;
    const size_t size = response.body_size();
    head_ = Head{response.status, std::move(response.headers), size, bodiless};
    if (!bodiless) {
      push(std::move(response.body));
      for (Bytes& piece : response.rest) push(std::move(piece));
    }
  }
  wake();
}

void Stream::compress() {
  if (gzip_ && !head_request_) compressor_ = std::make_unique<GzipCompressor>();
}

bool Stream::write_compressed(std::string_view plain, bool last) {
  auto packed = compressor_->add(plain, last);
  if (!packed.ok()) {
    abort();
    return false;
  }
  if (packed->empty()) return true;
  {
    Lock lock(mutex_);
    if (state_ != State::started || closed_) return false;
    for (Bytes& buffer : *packed) push(std::move(buffer));
  }
  wake();
  return true;
}

void Stream::start(int status, Headers headers) {
  if (compressor_) {
    headers.add("content-encoding", "gzip");
    headers.add("vary", "Accept-Encoding");
  }
  const auto size = status == 101 ? std::nullopt : announced_size(headers);
  {
    Lock lock(mutex_);
    if (state_ != State::unanswered || closed_) return;
    state_ = State::started;
    bool bodiless = head_request_ || status == 204 || status == 304;
    head_ = Head{status, std::move(headers), size, bodiless};
  }
  wake();
}

bool Stream::write(Bytes chunk) {
  {
    Lock lock(mutex_);
    if (state_ != State::started || closed_) return false;
    // A single chunk may exceed the limit if nothing else is buffered. Otherwise it could never be
    // sent.
    if (buffered_ > 0 && buffered_ + chunk.size() > buffer_bytes_) {
      refused_ = true;
      return false;
    }
    if (chunk.empty() && shared_buffer_full()) {
      refused_ = true;
      of_connection_->awaited = true;
      return false;
    }
    if (chunk.empty() || head_request_) return true;
    if (!compressor_) push(std::move(chunk));
  }
  // NOLINTNEXTLINE(bugprone-use-after-move): the chunk has moved only if there is no compressor.
  if (compressor_) return write_compressed(chunk.view(), false);
  wake();
  return true;
}

void Stream::finish() {
  if (compressor_) write_compressed({}, true);
  compressor_ = nullptr;
  {
    Lock lock(mutex_);
    if (state_ != State::started || closed_) return;
    state_ = State::finished;
  }
  wake();
}

void Stream::abort() {
  {
    Lock lock(mutex_);
    if (closed_) return;
    state_ = State::aborted;
    drop_chunks();
  }
  wake();
}

void Stream::abandon() {
  bool unanswered = false;
  bool open = false;
  {
    Lock lock(mutex_);
    unanswered = state_ == State::unanswered;
    open = state_ == State::started;
  }
  if (unanswered) respond(Response{500, {}, Bytes::copy("the request was dropped\n")});
  if (open) abort();
}

size_t Stream::buffered() const {
  Lock lock(mutex_);
  return buffered_;
}

bool Stream::closed() const {
  Lock lock(mutex_);
  return closed_;
}

void Stream::on_close(std::function<void()> callback) {
  {
    Lock lock(mutex_);
    if (!closed_) {
      on_close_.push_back(std::move(callback));
      return;
    }
  }
  callback();
}

void Stream::on_drained(std::function<void()> callback) {
  Lock lock(mutex_);
  if (!closed_) on_drained_ = std::move(callback);
}

void Stream::on_input(std::function<void(std::string_view)> callback) {
  Lock lock(mutex_);
  if (!closed_) on_input_ = std::move(callback);
}

void Stream::hold_input(bool held) {
  if (input_held_.exchange(held) && !held) wake();
}

std::optional<Stream::Head> Stream::take_head() {
  Lock lock(mutex_);
  return std::exchange(head_, std::nullopt);
}

Bytes Stream::take(size_t bytes_max) {
  Bytes taken;
  {
    Lock lock(mutex_);
    if (chunks_.empty()) return taken;
    Bytes& front = chunks_.front();
    size_t size = std::min(bytes_max, front.size());
    taken = front.slice(0, size);
    if (size == front.size()) {
      chunks_.pop_front();
    } else {
      front = front.slice(size, front.size() - size);
    }
    count_out(size);
  }
  report_drained();
  return taken;
}

void Stream::report_drained() {
  const Lock lock(mutex_);
  if (!refused_ || buffered_ > buffer_bytes_ / 2) return;
  refused_ = false;
  if (!on_drained_) return;
  // Called later, because the protocol is still running.
  loop_->post([self = shared_from_this(), drained = on_drained_] {
    if (!run_contained(drained).ok()) self->abort();
  });
}

bool Stream::at_end() const {
  Lock lock(mutex_);
  return state_ == State::finished && chunks_.empty();
}

bool Stream::aborted() const {
  Lock lock(mutex_);
  return state_ == State::aborted;
}

void Stream::receive(std::string_view bytes) {
  Lock lock(mutex_);
  const auto callback = on_input_;
  lock.unlock();
  if (callback) callback(bytes);
}

void Stream::close() {
  host_ = nullptr;
  std::vector<std::function<void()>> callbacks;
  // Destroyed after the lock is released, because they may own state of the caller.
  std::function<void(std::string_view)> input;
  std::function<void()> drained;
  {
    Lock lock(mutex_);
    if (closed_) return;
    closed_ = true;
    drop_chunks();
    callbacks.swap(on_close_);
    drained.swap(on_drained_);
    input.swap(on_input_);
  }
  for (auto& callback : callbacks) (void)run_contained(callback);
}

}  // namespace shoal::http
