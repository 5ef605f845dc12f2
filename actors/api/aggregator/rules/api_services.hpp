#pragma once
// Finds the server of an APIService, and computes its condition Available. Pure.

#include <map>

#include "actors/api/writes/webhook/destination.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::aggregator {

using apiregistration::APIService;

// The remote APIServices by name, and the local ones that need a condition. Get it with
// View::derived().
struct ApiServices {
  static constexpr std::string_view sources[] = {"apiregistration.k8s.io/apiservices/"};
  static ApiServices derive(const objects::View& view);

  std::map<std::string, objects::Typed<APIService>> remote;  // those that name a Service
  std::vector<objects::Typed<APIService>> unmarked_local;    // others that lack their condition
};

struct Availability {
  bool available = false;
  std::string reason, message;
};
Availability local_availability();
Availability passed_check();
Availability failed_check(const APIService& api, std::string_view why);
// Explains why find_server() failed.
Availability missing_server(const APIService& api, const objects::View& view);

// Returns a ready endpoint of a remote APIService; `choice` selects one of several. The path is
// that of the discovery document.
Result<webhook::Destination> find_server(const APIService& api, const objects::View& view,
                                         uint64_t choice);

bool is_available(const APIService& api);
// Adds an update of the status to the plan, unless the condition is up to date.
void plan_condition(const APIService& api, const Availability& found, WallTime now,
                    objects::Plan& plan);

}  // namespace shoal::aggregator
