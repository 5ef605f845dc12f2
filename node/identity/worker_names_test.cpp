#include "node/identity/worker_names.hpp"

#include <gtest/gtest.h>

#include "actors/api/writes/registry/service_ranges.hpp"
#include "node/identity/credentials.hpp"

namespace shoal::identity {
namespace {

// Returns the names after the one that every worker gets.
std::string names_for(const std::string& name, const std::string& host) {
  const cluster::Member worker{.name = name, .pin = "key", .host = host, .worker = true};
  const cluster::Members members{
      {name, worker},
      {"n2",
       {.name = "n2", .host = "10.0.0.2", .api = "10.0.1.2:6443", .pod_cidr = "10.244.2.0/24"}},
      {"w2", {.name = "w2", .host = "10.0.0.3", .worker = true}}};
  options::Options replica;
  replica.name = "n1";
  replica.advertise = "10.0.0.1";
  replica.tls_dns_names = {"API"};
  replica.tls_addresses = {"10.0.0.100"};
  const auto names =
      worker_names(worker, members, server_names(replica), {api::default_service_range});
  EXPECT_EQ(names.dns.at(0), worker_server_name("key"));
  std::string text;
  for (size_t i = 1; i < names.dns.size(); ++i) text += names.dns[i] + " ";
  for (const auto& ip : names.ips) text += ip;
  return text;
}

TEST(WorkerNames, are_only_those_that_lead_to_nothing_else) {
  EXPECT_EQ(names_for("w1", "10.0.0.9"), "w1 10.0.0.9");
  for (const char* name : {"kubernetes", "localhost", "api", internal_server_name, "*"})
    EXPECT_EQ(names_for(name, "10.0.0.9"), "10.0.0.9") << name;
  for (const char* host : {"127.0.0.1", "127.9.9.9", "0.0.0.0", "10.0.0.1", "10.0.0.2", "10.0.1.2",
                           "10.0.0.3", "10.0.0.100", "10.96.0.1", "10.96.7.7", "10.244.2.5", "::1",
                           "::ffff:10.0.0.1", "255.255.255.255", "n1"})
    EXPECT_EQ(names_for("w1", host), "w1 ") << host;
}

TEST(WorkerNames, differ_for_a_successor_with_another_key) {
  EXPECT_NE(worker_server_name("key"), worker_server_name("other key"));
}

TEST(WorkerNames, of_the_largest_cluster_fit_into_the_certificate_of_a_replica) {
  cluster::Members members{{"odd", {.host = "no address", .worker = true}}};
  for (uint32_t i = 0; i < cluster::members_max; ++i)
    members["w" + std::to_string(i)] = {.host = print_ipv4(10u << 24 | i), .worker = i > 0};
  options::Options replica;
  replica.name = "n1";
  replica.tls_addresses = worker_addresses(members);
  EXPECT_EQ(replica.tls_addresses.size(), cluster::members_max - 1);
  const WallTime now{1'800'000'000s};
  EXPECT_TRUE(server_certificate(*tls::Authority::create("ca", now), replica, now).ok());
}

}  // namespace
}  // namespace shoal::identity
