#include "actors/api/writes/webhook/client/response_text.hpp"

#include "actors/net/http/failure_texts.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::webhook {
namespace {

constexpr size_t shown_bytes_max = 2048;

std::string lower_first(std::string text) {
  if (!text.empty() && text[0] >= 'A' && text[0] <= 'Z') text[0] += 'a' - 'A';
  return text;
}

// The part after a prefix; empty if the text does not begin with it.
std::string after(const std::string& text, std::string_view prefix) {
  return text.starts_with(prefix) ? lower_first(text.substr(prefix.size())) : "";
}

std::string_view meaning(int status) {
  switch (status) {
    case 400:
      return "the server rejected our request for an unknown reason";
    case 401:
      return "the server has asked for the client to provide credentials";
    case 404:
      return "the server could not find the requested resource";
    case 405:
      return "the server does not allow this method on the requested resource";
    case 409:
      return "the server reported a conflict";
    case 422:
      return "the server rejected our request due to an error in our request";
    case 429:
      return "the server has received too many requests and has asked us to try again later";
    case 503:
      return "the server is currently unable to handle the request";
    case 504:
      return "the server was unable to return a response in the time allotted, but may still be "
             "processing the request";
    default:
      return {};
  }
}

std::string in_quotes(std::string_view text) {
  json::Writer out;
  out.text(text);
  return out.take();
}

}  // namespace

std::string explain(const Status& failure, const Destination& destination) {
  const std::string& why = failure.message();
  if (failure.code() == Code::timeout) return "context deadline exceeded";
  if (failure.code() == Code::unauthorized) {
    if (why.starts_with(http::wrong_server_name_text))
      return "tls: failed to verify certificate: x509: certificate is not valid for " +
             destination.server_name;
    return "tls: failed to verify certificate: x509: certificate signed by unknown authority";
  }
  const bool ipv6 = destination.host.find(':') != std::string::npos;
  const std::string address = (ipv6 ? "[" + destination.host + "]" : destination.host) + ":" +
                              std::to_string(destination.port);
  if (const auto reason = after(why, http::connect_failed_text); !reason.empty())
    return "dial tcp " + address + ": connect: " + reason;
  if (why.starts_with(http::lookup_failed_text))
    return "dial tcp: lookup " + destination.host + ": no such host";
  if (why == http::server_closed_text) return "EOF";
  return why;
}

std::string explain(const http::Response& response) {
  const auto status = json::parse(response.body.view());
  if (status.ok() && status->find("kind") && status->find("kind")->text_or_empty() == "Status")
    if (const auto* message = status->find("message")) return std::string(message->text_or_empty());
  std::string text(response.body.view().substr(0, shown_bytes_max));
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  if (text.empty()) text = "unknown";
  if (response.status == 403) return text;
  if (const auto known = meaning(response.status); !known.empty()) return std::string(known);
  if (response.status >= 500)
    return "an error on the server (" + in_quotes(text) +
           ") has prevented the request from succeeding";
  return "the server responded with the status code " + std::to_string(response.status) +
         " but did not return more information";
}

}  // namespace shoal::webhook
