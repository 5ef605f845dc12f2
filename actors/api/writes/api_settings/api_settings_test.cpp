#include "actors/api/writes/api_settings/api_settings.hpp"

#include <gtest/gtest.h>

#include "schema/kinds/core/core.hpp"

namespace shoal::api {
namespace {

std::string hosts_for(const std::map<std::string, std::string>& entries) {
  core::ConfigMap config;
  for (const auto& [key, value] : entries) config.data[key] = value;
  const auto settings = parse_api_settings(config);
  if (!settings.ok())
    return settings.status().message().substr(0, settings.status().message().find(':'));
  std::string hosts = "=";
  for (const auto& host : settings->hosts()) hosts += " " + host;
  return hosts;
}

TEST(ApiSettings, the_address_comes_before_the_names) {
  EXPECT_EQ(hosts_for({}), "=");
  EXPECT_EQ(hosts_for({{"names", "API.example.com, 192.0.2.1\nk8s"}, {"address", "10.0.0.9\n"}}),
            "= 10.0.0.9 api.example.com 192.0.2.1 k8s");
}

TEST(ApiSettings, an_error_names_its_key) {
  for (const char* address : {"", "example.com", "10.0.0.9/24", "127.0.0.1", "224.0.0.1", "::1"})
    EXPECT_EQ(hosts_for({{"address", address}}), "address") << address;
  for (const char* name : {"10.0.0.256", "a..b", "-a", "a:6443", "*.a", "a\"b"}) {
    EXPECT_EQ(hosts_for({{"names", name}}), "names") << name;
    EXPECT_EQ(api_settings_json(name).status().code(), Code::bad_request) << name;
  }
  EXPECT_EQ(hosts_for({{"adress", "10.0.0.9"}}), "adress");
  std::string many;
  for (size_t i = 0; i < api_names_max; ++i) many += "a,";
  EXPECT_EQ(hosts_for({{"names", many}})[0], '=');
  EXPECT_EQ(hosts_for({{"names", many + "a"}}), "names");
}

}  // namespace
}  // namespace shoal::api
