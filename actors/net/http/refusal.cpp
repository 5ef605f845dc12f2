#include "actors/net/http/refusal.hpp"

namespace shoal::http {
namespace {

std::string_view reason_of(int status) {
  switch (status) {
    case 401:
      return "Unauthorized";
    case 408:
      return "Timeout";
    case 413:
      return "RequestEntityTooLarge";
    case 415:
      return "UnsupportedMediaType";
    case 429:
      return "TooManyRequests";
    default:
      return status >= 500 ? "InternalError" : "BadRequest";
  }
}

}  // namespace

Response refusal(int status, std::string_view why) {
  std::string safe;
  for (char c : why) {
    if (c >= 0x20 && c < 0x7f && c != '"' && c != '\\') safe += c;
  }
  std::string json =
      R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":")" + safe +
      R"(","reason":")" + std::string(reason_of(status)) + R"(","code":)" + std::to_string(status) +
      "}\n";
  Response response{status, {{"content-type", "application/json"}}, Bytes::copy(json)};
  if (status == 429) response.headers.add("retry-after", "1");
  return response;
}

std::string too_large(size_t body_bytes_max) {
  return "Request entity too large: limit is " + std::to_string(body_bytes_max);
}

}  // namespace shoal::http
