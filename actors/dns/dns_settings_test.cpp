#include "actors/dns/dns_settings.hpp"

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::dns {
namespace {

// Each line of a block is "KEY VALUE".
std::string describe(const golden::Block& block) {
  core::ConfigMap map;
  for (const auto& line : block.lines)
    map.data[line.substr(0, line.find(' '))] = line.substr(line.find(' ') + 1);
  auto settings = parse_settings(map);
  if (!settings.ok()) return settings.status().message() + "\n";
  std::string text = "domain " + settings->domain + "\n";
  settings->stub_domains["."] = settings->upstreams;
  for (const auto& [domain, servers] : settings->stub_domains)
    for (const auto& server : servers) text += domain + " -> " + server + "\n";
  return text;
}

TEST(DnsSettings, are_read_or_refused) {
  EXPECT_EQ(golden::check_file("testdata/settings.txt", describe), "");
}

}  // namespace
}  // namespace shoal::dns
