#pragma once
// H1Parser parses one HTTP/1.x message: a request on the server, a response in the client. It uses
// the parser of Boost.Beast. Sizes are limited; there is no socket.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/net/http/message.hpp"
#include "schema/base/result.hpp"

namespace shoal::http {

struct H1Head {
  std::string method;  // for requests
  std::string target;
  int status = 0;  // for responses
  bool http1_0 = false;
  bool keep_alive = false;
  bool has_body = false;  // chunked, or a length above zero
  std::optional<uint64_t> content_length;
  Headers headers;
};

class H1Parser {
 public:
  enum class Kind : uint8_t { request, response };
  struct Limits {
    size_t header_bytes;
    size_t body_bytes;
  };
  H1Parser(Kind kind, Limits limits, std::function<void(std::string_view)> on_body);
  ~H1Parser();

  // Returns how many bytes were consumed. Pass the rest again, followed by more input. Parsing
  // stops after the header and after the message. The error is too_large, with header_too_large(),
  // if the header exceeds its limit.
  Result<size_t> put(std::string_view bytes);
  bool head_done() const;
  bool done() const;
  bool header_too_large() const;
  bool started() const;  // at least one byte of the message was read
  H1Head& head();
  // Call this before the first put() for a response to HEAD, which never has a body.
  void expect_no_body();
  // Call this when the connection has ended. Returns ok if that ends the message (a response
  // without a length).
  Status end_of_input();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::http
