#pragma once
// Status: an expected error as a value. It contains the same information as Kubernetes'
// metav1.Status, so the API server can return it directly. code_mapping() maps a code to its HTTP
// status and Kubernetes reason. Copying is cheap, because copies share the message and details.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace shoal {

enum class Code : uint8_t {
  ok,
  bad_request,             // 400 BadRequest: malformed input
  unauthorized,            // 401 Unauthorized
  forbidden,               // 403 Forbidden
  not_found,               // 404 NotFound
  method_not_allowed,      // 405 MethodNotAllowed
  not_acceptable,          // 406 NotAcceptable
  already_exists,          // 409 AlreadyExists
  conflict,                // 409 Conflict: a precondition was not met
  gone,                    // 410 Gone
  expired,                 // 410 Expired: this version is no longer in the history
  too_large,               // 413 RequestEntityTooLarge
  unsupported_media_type,  // 415 UnsupportedMediaType
  invalid,                 // 422 Invalid: well formed, but refused by validation; see causes
  too_many_requests,       // 429 TooManyRequests
  internal,                // 500 InternalError
  unavailable,             // 503 ServiceUnavailable: no leader, shutting down; safe to retry
  timeout,                 // 504 Timeout: the result is unknown
};

struct CodeMapping {
  int http;
  std::string_view reason;  // Kubernetes' StatusReason
};
CodeMapping code_mapping(Code code);

// An error of one field, as in StatusDetails.causes.
struct Cause {
  std::string reason;   // for example FieldValueRequired
  std::string message;  // for example Required value
  std::string field;    // for example spec.replicas
  bool operator==(const Cause&) const = default;
};

// The object that the error is about, as in metav1.StatusDetails. Empty strings are omitted.
struct StatusDetails {
  std::string name;
  std::string group;
  std::string kind;  // Kubernetes writes the resource here (pods), not the kind
  std::string uid;
  std::vector<Cause> causes;
  int32_t retry_after_s = 0;
  bool operator==(const StatusDetails&) const = default;
};

class [[nodiscard]] Status {
 public:
  Status() = default;  // ok
  Status(Code code, std::string message);
  Status(Code code, std::string message, StatusDetails details);

  bool ok() const { return code_ == Code::ok; }
  explicit operator bool() const { return ok(); }
  Code code() const { return code_; }
  const std::string& message() const;
  // Returns empty details if the status has none.
  const StatusDetails& details() const;
  bool has_details() const;
  std::string to_string() const;  // for example "NotFound: pods \"x\" not found"
  bool operator==(const Status& other) const;

 private:
  struct Explanation;

  Code code_ = Code::ok;  // a move leaves it unchanged, which Result relies on
  std::shared_ptr<const Explanation> explanation_;
};

}  // namespace shoal
