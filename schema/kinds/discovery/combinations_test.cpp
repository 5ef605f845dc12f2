// Tests the limits for the product of ports and addresses.
#include <gtest/gtest.h>

#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/discovery/validation.hpp"

namespace shoal {
namespace {

template <class T>
bool has_too_many_combinations(void (*validate)(const T&, const std::string&, FieldErrors&),
                               const T& object) {
  FieldErrors errors;
  validate(object, "", errors);
  return !errors.empty() && errors[0].message.find("combinations") != std::string::npos;
}

TEST(Combinations, of_a_service_include_the_addresses_of_its_load_balancer) {
  core::Service service;
  service.spec.ports.resize(64);
  service.spec.externalIPs.resize(64);
  EXPECT_FALSE(has_too_many_combinations(validate_service, service));
  service.status.loadBalancer.ingress.resize(1);
  EXPECT_TRUE(has_too_many_combinations(validate_service, service));
}

TEST(Combinations, of_a_service_leave_room_for_endpoints) {
  core::Service service;
  service.spec.type = "LoadBalancer";
  service.spec.sessionAffinity = "ClientIP";
  service.spec.ports.resize(555);
  EXPECT_FALSE(has_too_many_combinations(validate_service, service));
  service.spec.ports.resize(556);
  EXPECT_TRUE(has_too_many_combinations(validate_service, service));
}

TEST(Combinations, of_endpoints_are_those_of_all_subsets) {
  core::Endpoints endpoints;
  endpoints.subsets.resize(2);
  for (auto& subset : endpoints.subsets) {
    subset.ports.resize(500);
    subset.addresses.resize(500);
  }
  EXPECT_FALSE(has_too_many_combinations(validate_endpoints, endpoints));
  endpoints.subsets[0].notReadyAddresses.resize(1);
  EXPECT_TRUE(has_too_many_combinations(validate_endpoints, endpoints));
}

TEST(Combinations, of_a_slice_are_limited) {
  discovery::EndpointSlice slice;
  slice.ports.resize(500);
  slice.endpoints.resize(1000);
  EXPECT_FALSE(has_too_many_combinations(validate_endpoint_slice, slice));
  slice.ports.resize(501);
  EXPECT_TRUE(has_too_many_combinations(validate_endpoint_slice, slice));
}

}  // namespace
}  // namespace shoal
