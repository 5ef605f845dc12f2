#pragma once
// Call and Answer represent a request and its response as plain values. They separate the HTTP
// server from the functions that decide.

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/request/negotiate.hpp"
#include "actors/api/access/request/target.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/status.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::http {
struct Request;
}

namespace shoal::api {

class AuditTrail;
struct Impersonation;

struct Call {
  std::string method;
  std::string url;  // path and query as sent, to forward the request
  Target target;
  Query query;
  schema::KindPtr kind;                              // the kind that the path names
  const schema::Subresource* subresource = nullptr;  // set if the path names one
  ResponseFormat response_format;
  std::string content_type;
  std::string user_agent;
  Bytes body;
  Caller caller;
  // Set while the permission of the caller to act as somebody else is not checked yet.
  std::shared_ptr<const Impersonation> acts_as;
  std::shared_ptr<AuditTrail> audit;  // null: the request is not audited
  TraceId trace;
  bool upgrades = false;  // the client wants to switch to another protocol, such as WebSocket
  // Set only if the request may have to be forwarded: it has no kind, or it is a connection.
  std::shared_ptr<const http::Request> request;
};

struct Answer {
  int status = 200;
  std::string content_type = "application/json";
  std::string cache_control = "no-cache, private";
  std::string body;
  std::vector<Bytes> rest;                                   // the body continues with these
  std::vector<std::string> warnings;                         // Warning: 299 headers
  std::vector<std::pair<std::string, std::string>> headers;  // other headers
};

// Returns an answer with this Status, in the format that the client accepts.
Answer status_answer(const Status& status, const ResponseFormat& response_format);

}  // namespace shoal::api
