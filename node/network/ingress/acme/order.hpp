#pragma once
// Order gets one certificate from an ACME server (RFC 8555) with HTTP-01 challenges. It has no
// socket and no clock: the caller sends each request, passes on the response, and limits the total
// time. Responses may have any content. Not thread safe.

#include "actors/net/http/message.hpp"
#include "actors/net/tls/certificate.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::acme {

struct Account {
  std::string directory;  // a URL
  std::string email;      // may be empty
  tls::PrivateKey key;
};

// The answer to a challenge is its token, a dot and this text (RFC 7638). Nodes can therefore
// answer without knowing the orders. The answer is useless without the key of the account.
Result<std::string> thumbprint(const tls::PrivateKey& account_key);

class Order {
 public:
  struct Request {
    std::string method, url, body;
  };

  Order(Account account, std::vector<std::string> hosts, tls::PrivateKey key);

  // An error of these functions ends the order.
  Result<Request> next_request();
  Status receive(const http::Response& response);

  // How long to wait before the next request, or after an error before the next order.
  Duration pause() const { return pause_; }
  // Whether the order has been placed, so that a failure counts against the server's rate limits.
  bool is_placed() const { return step_ > Step::place; }
  // Set when the order is complete.
  const std::optional<tls::KeyPair>& certificate() const { return certificate_; }

 private:
  enum class Step : uint8_t {
    directory,
    account,
    place,
    authorization,
    challenge,
    poll,
    finalize,
    download
  };
  Result<Request> post(const std::string& url, const json::Value& payload);
  Result<std::string> signing_request() const;
  Status advance(const http::Response& response, const json::Value& body);
  Status read_order(const json::Value& order);
  Status read_authorization(const json::Value& authorization);
  Status read_certificate(std::string pem);

  Account account_;
  std::vector<std::string> hosts_;
  tls::PrivateKey key_;
  Step step_ = Step::directory;
  json::Value directory_, order_;
  std::string nonce_, account_url_, order_url_, challenge_url_;
  size_t authorized_ = 0;  // how many authorizations are known to be valid
  size_t bad_nonces_ = 0;  // in a row
  bool needs_nonce_ = false;
  Duration pause_{};
  std::optional<tls::KeyPair> certificate_;
};

}  // namespace shoal::acme
