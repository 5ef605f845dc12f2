#include "actors/api/writes/webhook/destination.hpp"

#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"

namespace shoal::webhook {
namespace {

using api::testing::call;

// Returns HOST:PORT of the server, or the error.
std::string server_of(const Address& address, const objects::View& view, uint64_t choice = 0) {
  const auto found = destination_of(address, view, choice);
  return found.ok() ? found->host + ":" + std::to_string(found->port) : found.status().message();
}

TEST(Destination, a_url_names_the_server) {
  api::testing::Log log;
  Address address;
  address.url = "https://[::1]:8443/a/b";
  const auto found = destination_of(address, log.view(), 0);
  ASSERT_TRUE(found.ok());
  EXPECT_EQ(*found, (Destination{"::1", 8443, "::1", "[::1]:8443", "/a/b"}));
  address.url = "https://hooks.example.com";
  EXPECT_EQ(server_of(address, log.view()), "hooks.example.com:443");
  address.url = "https://a//x/./y/../z/?timeout=10s";
  EXPECT_EQ(destination_of(address, log.view(), 0)->path, "/x/z?timeout=10s");
  for (const char* wrong : {"http://a", "https://", "https://a:b/", "https://a:99999/"}) {
    address.url = wrong;
    EXPECT_EQ(server_of(address, log.view()), "the URL is not valid") << wrong;
  }
}

TEST(Destination, a_service_is_reached_through_its_ready_endpoints) {
  api::testing::Log log;
  Address address{"https://hooks.default.svc:443/", "", "default", "hooks", 443};
  EXPECT_EQ(server_of(address, log.view()), "service \"hooks\" not found");
  log.write(call("POST", "/api/v1/namespaces/default/services",
                 R"({"metadata":{"name":"hooks"},"spec":{"ports":[{"name":"a","port":80},
                     {"name":"tls","port":443}]}})"));
  EXPECT_EQ(server_of(address, log.view()), "no endpoints available for service \"hooks\"");
  log.write(call("POST", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
                 R"({"metadata":{"name":"s","labels":{"kubernetes.io/service-name":"hooks"}},
                     "addressType":"IPv4","ports":[{"name":"a","port":8080},{"name":"tls","port":8443}],
                     "endpoints":[{"addresses":["10.0.0.1"]},{"addresses":["10.0.0.2"]},
                                  {"addresses":["10.0.0.3"],"conditions":{"ready":false}}]})"));
  EXPECT_EQ(server_of(address, log.view(), 0), "10.0.0.1:8443");
  EXPECT_EQ(server_of(address, log.view(), 1), "10.0.0.2:8443");
  EXPECT_EQ(server_of(address, log.view(), 2), "10.0.0.1:8443");
  EXPECT_EQ(destination_of(address, log.view(), 0)->server_name, "hooks.default.svc");
  address.service_port = 444;
  EXPECT_EQ(server_of(address, log.view()), "no service port 444 found for service \"hooks\"");
}

}  // namespace
}  // namespace shoal::webhook
