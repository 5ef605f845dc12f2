#pragma once
// The checks for /livez, /readyz and /healthz, individually or all together, with the output format
// of Kubernetes. Has no state; as thread safe as the checks.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/rest/call.hpp"
#include "schema/actor/reply.hpp"

namespace shoal::api {

struct HealthCheck {
  std::string name;
  // Must answer within a limited time and may be called from any thread. The error message is shown
  // to every client, so it must not contain anything confidential.
  std::function<void(Reply<Done>)> ask;
  bool ready_only = false;  // not a part of /livez
};

// `path` is the path of the request, such as /readyz or /readyz/leader. ?verbose and ?exclude= work
// as in Kubernetes. Each endpoint has the additional check `ping`. If checks fail, the status is
// 503 for readiness and 500 for liveness, and the answer contains the reasons. `done` is called
// once, when the last check has answered.
void answer_health(const std::vector<HealthCheck>& checks, std::string_view path,
                   const Query& query, std::function<void(Answer)> done);

}  // namespace shoal::api
