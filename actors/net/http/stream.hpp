#pragma once
// Stream implements Exchange. It connects the caller, on any thread, with the protocol on the I/O
// thread. The caller fills a bounded queue, and the protocol sends from it as fast as the client
// reads.
//
// The streams of an HTTP/2 connection share a limit, and so do those of a user. Beyond either,
// write() refuses empty chunks, so that long responses pause, and respond() drops large responses:
// a GET is answered with status 429, and other requests, which may have had an effect, are reset.

#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "actors/net/http/exchange.hpp"
#include "actors/net/http/gzip.hpp"
#include "actors/net/http/protocol.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {

class Stream;

// The protocol that a stream belongs to. Called on its I/O thread.
class StreamHost {
 public:
  virtual ~StreamHost() = default;
  // There is a header, a chunk, an end or an abort to send.
  virtual void on_ready(Stream& stream) = 0;
};

class Stream final : public Exchange, public std::enable_shared_from_this<Stream> {
 public:
  Stream(const ConnectionContext& context, StreamHost* host, const Request& request);

  // Returns the object for the caller. If it is dropped without an answer, the stream answers with
  // status 500 or is reset.
  std::shared_ptr<Exchange> caller_end();

  void respond(Response response) override;
  void compress() override;
  void start(int status, Headers headers) override;
  bool write(Bytes chunk) override;
  void finish() override;
  void abort() override;
  size_t buffered() const override;
  bool closed() const override;
  void on_close(std::function<void()> callback) override;
  void on_drained(std::function<void()> callback) override;
  void on_input(std::function<void(std::string_view)> callback) override;
  void hold_input(bool held) override;

  // The following functions are for the protocol, on the I/O thread only.
  struct Head {
    int status = 0;
    Headers headers;
    std::optional<size_t> size;  // known if the body is complete
    bool bodiless = false;       // HEAD, 204, 304
  };
  std::optional<Head> take_head();  // returned once
  Bytes take(size_t bytes_max);     // empty if nothing waits
  bool at_end() const;              // finished, and everything was taken
  bool aborted() const;
  void report_drained();                 // if a write was refused, and the stream has room now
  void receive(std::string_view bytes);  // passes on input after an upgrade
  bool input_held() const { return input_held_; }
  void close();    // calls the on_close callbacks and forgets the host
  int32_t id = 0;  // the stream's id in HTTP/2

 private:
  friend class Cork;
  enum class State : uint8_t { unanswered, started, finished, aborted };
  void wake();
  void on_woken();
  void abandon();
  bool shared_buffer_full() const { return of_connection_->full() || of_user_->full(); }
  void push(Bytes chunk) REQUIRES(mutex_);  // these three need the lock
  void count_out(size_t bytes) REQUIRES(mutex_);
  void drop_chunks() REQUIRES(mutex_);
  void pack(Response& response) const;
  bool write_compressed(std::string_view plain, bool last);

  const std::shared_ptr<IoLoop> loop_;
  StreamHost* host_;  // used on the I/O thread only; null once closed
  const size_t buffer_bytes_;
  const std::shared_ptr<SharedBuffer> of_connection_, of_user_;
  const bool gzip_;
  const bool get_request_;
  const bool head_request_;
  std::atomic<bool> input_held_ = false;
  std::unique_ptr<GzipCompressor> compressor_;  // used by the caller only

  mutable Mutex mutex_;
  State state_ GUARDED_BY(mutex_) = State::unanswered;
  bool closed_ GUARDED_BY(mutex_) = false;
  bool woken_ GUARDED_BY(mutex_) = false;
  bool refused_ GUARDED_BY(mutex_) = false;  // a write was refused, so on_drained must be called
  std::optional<Head> head_ GUARDED_BY(mutex_);
  std::deque<Bytes> chunks_ GUARDED_BY(mutex_);
  size_t buffered_ GUARDED_BY(mutex_) = 0;
  std::vector<std::function<void()>> on_close_ GUARDED_BY(mutex_);
  std::function<void()> on_drained_ GUARDED_BY(mutex_);
  std::function<void(std::string_view)> on_input_ GUARDED_BY(mutex_);
};

}  // namespace shoal::http
