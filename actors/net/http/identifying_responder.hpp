#pragma once
// IdentifyingResponder is a responder whose clients have credentials. The server asks it who uses a
// connection, so that neither anonymous clients nor one user can lock others out (see
// ServerLimits). The answer grants no permission: handle() must authenticate every request.

#include <functional>
#include <string>

#include "actors/net/http/exchange.hpp"

namespace shoal::http {

class IdentifyingResponder : public Responder {
 public:
  // Gets the name of the user, or an empty string if the request has no valid credentials.
  using Identified = std::function<void(std::string user)>;
  // Called on an I/O thread for each request of a connection, until one has valid credentials. The
  // request has no body yet, and the connection reads no more until `done` is called, on any
  // thread. Must not block.
  virtual void identify(const Request& head, Identified done) = 0;
};

}  // namespace shoal::http
