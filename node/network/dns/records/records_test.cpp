// The encoding is also tested with dig, in cluster-tests/process/network_test.py.

#include <gtest/gtest.h>

#include <sstream>

#include "actors/controllers/testing/story.hpp"
#include "node/network/dns/records/records.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::dns {
namespace {

std::string text_of(const Record& record) {
  const auto byte = [&](size_t at) -> uint32_t { return uint8_t(record.value[at]); };
  if (record.type == Type::a)
    return print_ipv4(byte(0) << 24 | byte(1) << 16 | byte(2) << 8 | byte(3));
  std::string name = record.value.substr(record.type == Type::srv ? 7 : 1);
  std::ranges::replace_if(name, [](char c) { return c < ' '; }, '.');
  return record.type == Type::srv ? name + " port " + std::to_string(byte(4) << 8 | byte(5)) : name;
}

std::string text_of(const std::optional<Resolution>& resolution) {
  if (!resolution) return "forward\n";
  const auto& answer = resolution->answer;
  if (answer.code != Rcode::ok)
    return answer.code == Rcode::no_such_name ? "NXDOMAIN\n" : "SERVFAIL\n";
  std::string text;
  for (const auto& record : answer.records) text += text_of(record) + "\n";
  for (const auto& record : answer.additional) text += "additional: " + text_of(record) + "\n";
  if (!resolution->external_name.empty()) text += "forward " + resolution->external_name + "\n";
  return text.empty() ? "no records of this type\n" : text;
}

TEST(ZoneRecords, has_the_names_of_services_and_pods) {
  const std::map<std::string, Type> types{
      {"A", Type::a}, {"AAAA", Type::aaaa}, {"SRV", Type::srv}, {"PTR", Type::ptr}};
  controllers::testing::StoryRunner stage{std::span<const controllers::ControllerRow>()};
  network::ServiceIndex index;
  const Domains domains{"cluster.local"};
  Zone zone(1, domains);
  const auto run = [&](const golden::Block& block) {
    const std::string& command = block.text;
    std::string verb, type, name;
    std::istringstream(command) >> verb >> type >> name;
    if (verb != "ask") return stage.run(command);
    auto& model = stage.world().model();
    for (const auto& id : index.update(model.view(), model.store().window()))
      zone.replace(id, index.find(id) ? records_of(*index.find(id), domains) : std::set<Record>());
    const auto query = parse_query(print_query(name, types.at(type))).value();
    return text_of(zone.resolve(query.name, query.type));
  };
  EXPECT_EQ(golden::check_file("testdata/names.txt", run), "");
}

TEST(ZoneRecords, answers_in_both_domains_and_names_addresses_in_the_first) {
  auto service = std::make_shared<core::Service>();
  service->metadata.name = service->metadata.namespace_ = "a";
  service->spec.clusterIP = "10.96.0.5";
  const Domains domains{"k8s.corp.example", "cluster.local"};
  Zone zone(1, domains);
  zone.replace("a/a", records_of({service}, domains));
  for (const auto& domain : domains) {
    EXPECT_EQ(text_of(zone.resolve("a.a.svc." + domain, Type::a)), "10.96.0.5\n");
    EXPECT_EQ(text_of(zone.resolve("1-2-3-4.a.pod." + domain, Type::a)), "1.2.3.4\n");
    EXPECT_EQ(text_of(zone.resolve("a.pod." + domain, Type::a)), "no records of this type\n");
    EXPECT_EQ(zone.resolve("b." + domain, Type::a)->answer.authority.at(0).name, domain);
  }
  EXPECT_EQ(text_of(zone.resolve("5.0.96.10.in-addr.arpa", Type::ptr)),
            "a.a.svc.k8s.corp.example.\n");
  EXPECT_EQ(text_of(zone.resolve("xk8s.corp.example", Type::a)), "forward\n");
}

// Without the limit, this test would build a billion records and time out.
TEST(ZoneRecords, limits_the_work_for_records_that_repeat) {
  auto service = std::make_shared<core::Service>();
  service->metadata.name = service->metadata.namespace_ = "a";
  network::Slice slice;
  slice.endpoints.assign(1000, {1, true});
  for (uint16_t port = 1; port <= 10'000; ++port) slice.ports.push_back({"", "tcp", port});
  network::IndexedService entry{service};
  for (int i = 0; i < 100; ++i) entry.slices[std::to_string(i)] = slice;
  bool reached_limit = false;
  EXPECT_EQ(records_of(entry, {"cluster.local"}, &reached_limit).size(), 10'003u);
  EXPECT_TRUE(reached_limit);
}

TEST(ZoneRecords, limits_the_records_of_a_service) {
  auto service = std::make_shared<core::Service>();
  service->metadata.name = service->metadata.namespace_ = "a";
  network::IndexedService entry{service};
  auto& slice = entry.slices["a"];
  for (uint32_t ip = 1; ip <= 1000; ++ip) slice.endpoints.push_back({ip, true});
  const Domains domains{"cluster.local"};
  Zone zone(1, domains);
  EXPECT_LT(records_of(entry, domains).size(), service_records_max);
  for (uint16_t port = 1; port <= 120; ++port) slice.ports.push_back({"", "tcp", port});
  auto records = records_of(entry, domains);
  EXPECT_GE(records.size(), service_records_max);
  zone.replace("a/a", std::move(records));
  EXPECT_LT(zone.resolve("a.a.svc.cluster.local", Type::srv)->answer.records.size(), 100'000u);
  EXPECT_EQ(zone.resolve("a.a.svc.cluster.local", Type::a)->answer.records.size(), 1000u);
}

}  // namespace
}  // namespace shoal::dns
