#pragma once
// The variable `authorizer` of admission expressions, and the values that its functions return:
//   authorizer.group('apps').resource('deployments').namespace('a').check('get').allowed()
// Pure.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "schema/cel/value.hpp"

namespace shoal::cel {

// The cost of check() in Kubernetes. It permits two checks in one expression.
inline constexpr int64_t access_check_cost = 350'000;

struct AccessQuestion {
  std::string account_namespace, account;  // a service account; empty: the user of the request
  std::string path;                        // empty: the question is about a resource
  std::string group, resource, subresource, namespace_, name, field_selector, label_selector;
  std::string verb;
  bool operator==(const AccessQuestion&) const = default;
};

struct AccessAnswer {
  bool allowed = false;
  std::string reason;
  bool operator==(const AccessAnswer&) const = default;
};

struct AccessSource {
  std::function<AccessAnswer(const AccessQuestion&)> decide;
  AccessQuestion request_resource;  // authorizer.requestResource
};

// A question that is being built.
struct Access {
  // Each value is the letter that stands for this type in Function::types.
  enum class Stage : char { authorizer = 'A', path = 'P', group = 'G', resource = 'R' };
  Stage stage = Stage::authorizer;
  std::shared_ptr<const AccessSource> source;
  AccessQuestion question;
  bool operator==(const Access&) const = default;
};

Value authorizer_of(AccessSource source);
// Returns the field of an Access, or an error.
Value access_field(const Access& access, const std::string& name);

}  // namespace shoal::cel
