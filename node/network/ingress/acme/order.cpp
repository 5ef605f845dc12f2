#include "node/network/ingress/acme/order.hpp"

#include <algorithm>
#include <charconv>

#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/jwt.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::acme {
namespace {

using json::Members;
using json::Value;

constexpr size_t bad_nonces_max = 20;
constexpr size_t detail_bytes_max = 512;
constexpr Duration poll_every = 1s, pause_max = 24h;

// Has only the members that RFC 7638 hashes, in its order.
Result<Value> web_key(const tls::PrivateKey& key) {
  SHOAL_ASSIGN(const auto text, tls::json_web_key(key.public_key()));
  const auto whole = json::parse_or_null(text);
  Value required;
  for (const auto* name : {"crv", "e", "kty", "n", "x", "y"})
    if (whole.find(name)) required.set(name, at(whole, name));
  return required;
}

Status failure(const std::string& what, const Value& problem = {}) {
  const auto detail = json::repair_utf8(text_at(problem, "detail").substr(0, detail_bytes_max));
  return {Code::unavailable, detail.empty() ? what : what + ": " + detail};
}

}  // namespace

Result<std::string> thumbprint(const tls::PrivateKey& account_key) {
  SHOAL_ASSIGN(const auto key, web_key(account_key));
  const auto hash = sha256(json::print(key));
  return encode_base64url(std::string(hash.begin(), hash.end()));
}

Order::Order(Account account, std::vector<std::string> hosts, tls::PrivateKey key)
    : account_(std::move(account)), hosts_(std::move(hosts)), key_(std::move(key)) {}

// A null payload reads the resource.
Result<Order::Request> Order::post(const std::string& url, const Value& payload) {
  needs_nonce_ = nonce_.empty();
  if (needs_nonce_) return Request{"HEAD", text_at(directory_, "newNonce")};
  SHOAL_ASSIGN(const auto algorithm, tls::jwt_algorithm(account_.key.public_key()));
  SHOAL_ASSIGN(const auto key, web_key(account_.key));
  Value header(Members{{"alg", algorithm}, {"nonce", nonce_}, {"url", url}});
  step_ == Step::account ? header.set("jwk", key) : header.set("kid", account_url_);
  SHOAL_ASSIGN(const auto parts, tls::sign_jws(account_.key, json::print(header),
                                               payload.is_null() ? "" : json::print(payload)));
  const size_t first = parts.find('.'), last = parts.rfind('.');
  return Request{"POST", url,
                 json::print(Members{{"protected", parts.substr(0, first)},
                                     {"payload", parts.substr(first + 1, last - first - 1)},
                                     {"signature", parts.substr(last + 1)}})};
}

// Returns its DER in base64url.
Result<std::string> Order::signing_request() const {
  const auto shortest = std::ranges::min(hosts_, {}, [](const auto& host) { return host.size(); });
  SHOAL_ASSIGN(auto text,
               tls::make_signing_request(key_, {.common_name = shortest, .names = {hosts_}}));
  text.erase(text.find("-----END")).erase(0, text.find('\n'));
  std::erase_if(text, [](char c) { return c == '\n' || c == '='; });
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

Result<Order::Request> Order::next_request() {
  json::Array list;
  switch (step_) {
    case Step::directory:
      SHOAL_TRY(signing_request());
      return Request{"GET", account_.directory};
    case Step::account:  // also finds an existing account
      if (!account_.email.empty()) list.emplace_back("mailto:" + account_.email);
      return post(text_at(directory_, "newAccount"),
                  Members{{"termsOfServiceAgreed", true}, {"contact", list}});
    case Step::place:
      for (const auto& host : hosts_) list.emplace_back(Members{{"type", "dns"}, {"value", host}});
      return post(text_at(directory_, "newOrder"), Members{{"identifiers", list}});
    case Step::authorization:
      return post(std::string(list_at(order_, "authorizations")[authorized_].text_or_empty()), {});
    case Step::challenge:
      return post(challenge_url_, Value::object());
    case Step::poll:
      return post(order_url_, {});
    case Step::finalize: {
      SHOAL_ASSIGN(const auto request, signing_request());
      return post(text_at(order_, "finalize"), Members{{"csr", request}});
    }
    default:
      return post(text_at(order_, "certificate"), {});
  }
}

Status Order::receive(const http::Response& response) {
  nonce_ = response.headers.find("replay-nonce");
  const auto retry_after = response.headers.find("retry-after");
  uint32_t seconds = 0;
  std::from_chars(retry_after.begin(), retry_after.end(), seconds);
  pause_ = std::min<Duration>(std::chrono::seconds(seconds), pause_max);
  const auto body = json::parse_or_null(response.body.view());
  if (response.status / 100 != 2) {
    if (text_at(body, "type").ends_with(":badNonce") && ++bad_nonces_ <= bad_nonces_max) return {};
    return failure("the server answered with status " + std::to_string(response.status), body);
  }
  if (needs_nonce_) return nonce_.empty() ? failure("the server sent no nonce") : Status();
  bad_nonces_ = 0;
  return advance(response, body);
}

Status Order::advance(const http::Response& response, const Value& body) {
  switch (step_) {
    case Step::directory:
      directory_ = body;
      step_ = Step::account;
      return body.find("newOrder") ? Status() : failure("the URL is not an ACME directory");
    case Step::account:
      account_url_ = response.headers.find("location");
      step_ = Step::place;
      return {};
    case Step::place:
      order_url_ = response.headers.find("location");
      return read_order(body);
    case Step::authorization:
      return read_authorization(body);
    case Step::challenge:
      step_ = Step::authorization;
      return {};
    case Step::download:
      return read_certificate(std::string(response.body.view()));
    default:
      return read_order(body);
  }
}

Status Order::read_order(const Value& order) {
  order_ = order;
  const auto status = text_at(order, "status");
  if (status == "valid") {
    step_ = Step::download;
  } else if (status == "ready") {
    step_ = Step::finalize;
  } else if (status == "pending" || status == "processing") {
    const bool unproven =
        status == "pending" && authorized_ < list_at(order, "authorizations").size();
    step_ = unproven ? Step::authorization : Step::poll;
    // Before the first challenge, all nodes need time to tell HAProxy the hosts and the account.
    pause_ = std::max<Duration>(pause_, unproven ? 2s : poll_every);
  } else {
    return failure("the order has failed", at(order, "error"));
  }
  return {};
}

Status Order::read_authorization(const Value& authorization) {
  const auto status = text_at(authorization, "status");
  if (status == "valid") {
    if (++authorized_ == list_at(order_, "authorizations").size()) step_ = Step::poll;
    return {};
  }
  for (const auto& challenge : list_at(authorization, "challenges")) {
    if (text_at(challenge, "type") != "http-01") continue;
    if (status != "pending") return failure("the challenge has failed", at(challenge, "error"));
    const auto url = text_at(challenge, "url");
    const bool is_new = challenge_url_ != url;
    challenge_url_ = url;
    if (is_new && text_at(challenge, "status") == "pending")
      step_ = Step::challenge;
    else
      pause_ = std::max(pause_, poll_every);
    return {};
  }
  return failure("the server offers no HTTP-01 challenge");
}

Status Order::read_certificate(std::string pem) {
  SHOAL_ASSIGN(const auto leaf, tls::Certificate::from_pem(pem));
  if (leaf.public_key() != key_.public_key()) return failure("the certificate is for another key");
  certificate_ = {std::move(pem), key_.to_pem()};
  return {};
}

}  // namespace shoal::acme
