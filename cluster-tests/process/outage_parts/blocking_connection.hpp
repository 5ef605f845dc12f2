#pragma once
// BlockingConnection is one connection of the outage writer, with or without TLS. Every operation
// has a deadline. Times are nanoseconds of CLOCK_MONOTONIC. Not thread safe.

#include <cstdint>
#include <memory>
#include <string>

struct ssl_ctx_st;
struct ssl_st;

namespace shoal::outage_parts {

int64_t mono_ns();

struct Target {
  std::string host;
  uint16_t port = 0;
};

struct TlsFiles {  // paths of PEM files; empty for plain TCP
  std::string ca, certificate, key;
};

class BlockingConnection {
 public:
  // Throws std::runtime_error when the files cannot be used.
  explicit BlockingConnection(const TlsFiles& tls_files);
  ~BlockingConnection();
  BlockingConnection(const BlockingConnection&) = delete;

  // connect() and exchange() close the connection and return false on an error or a timeout.
  bool connect(const Target& target, int64_t deadline_ns);
  // Sends a request and reads one HTTP/1.1 response: its status, and all its bytes.
  bool exchange(const std::string& request, int64_t deadline_ns, int& status, std::string& answer);

  bool is_open() const { return fd_ >= 0; }
  void close();

 private:
  bool wait(short events, int64_t deadline_ns);
  bool open_socket(const Target& target, int64_t deadline_ns);
  bool handshake(int64_t deadline_ns);
  bool write_all(const std::string& bytes, int64_t deadline_ns);
  // Appends the received data to `bytes`.
  bool read_more(std::string& bytes, int64_t deadline_ns);
  // Waits until an unfinished OpenSSL operation can continue.
  bool wait_for_tls(int result, int64_t deadline_ns);

  ssl_ctx_st* context_ = nullptr;
  ssl_st* tls_ = nullptr;
  int fd_ = -1;
};

}  // namespace shoal::outage_parts
