#pragma once
// IncomingRequest collects the body of a request that is not complete yet. Its memory counts
// against the limits of the connection, of its user and of the whole server.
// Used only on the I/O thread of the connection, whose context must outlive it.

#include <string>

#include "actors/net/http/protocol.hpp"

namespace shoal::http {

class IncomingRequest {
 public:
  explicit IncomingRequest(ConnectionContext& context) : context_(context) {}
  IncomingRequest(const IncomingRequest&) = delete;
  ~IncomingRequest() { clear(); }

  // Counts memory that the caller keeps. Returns false if a limit is reached.
  [[nodiscard]] bool reserve(size_t bytes);
  // Returns 0, or the status with which the request must be refused because of a limit.
  [[nodiscard]] int append(std::string_view piece);
  const std::string& body() const { return body_; }
  void clear();  // also frees the memory

 private:
  size_t shared_part(size_t total, size_t bytes) const;

  ConnectionContext& context_;
  std::string body_;
  size_t reserved_ = 0;
};

}  // namespace shoal::http
