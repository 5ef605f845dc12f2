// The encoding is also tested with dig, in cluster-tests/process/network_test.py.

#include <gtest/gtest.h>

#include "node/dns/fair_queue.hpp"
#include "node/dns/forwarding.hpp"
#include "node/dns/message.hpp"
#include "node/dns/zone.hpp"

namespace shoal::dns {
namespace {

using namespace std::string_literals;

TEST(FairQueue, gives_one_client_all_the_room_that_others_leave) {
  FairQueue<size_t> queue;
  for (size_t i = 0; i < queue.items_max; ++i) ASSERT_TRUE(queue.push({"a", 1}, i));
  EXPECT_TRUE(queue.paused().empty());
  for (size_t i = 0; i < queue.items_max; ++i) ASSERT_EQ(queue.pop(), i);
  EXPECT_TRUE(queue.empty());
}

TEST(FairQueue, drops_only_queries_of_the_client_that_floods) {
  FairQueue<char> queue;
  for (size_t i = 0; i < queue.items_max; ++i) queue.push({"a", 2}, 'x');
  for (const char each : {'a', 'b'}) EXPECT_FALSE(queue.push({"a", 1}, each));
  EXPECT_FALSE(queue.push({"a", 3}, 'c'));
  for (size_t i = 0; i < queue.items_max; ++i) queue.push({"a", 2}, 'x');
  EXPECT_EQ(queue.paused(), std::set<uint32_t>{2});
  std::string served;
  while (!queue.paused().empty()) served += queue.pop();
  EXPECT_EQ(served.substr(0, 6), "axcbxx");
  EXPECT_NEAR(served.size(), queue.items_max / 2, 3);
}

TEST(FairQueue, pauses_no_client_with_few_queries) {
  FairQueue<int> queue;
  for (uint32_t client = 0; client < 2 * queue.items_max; ++client)
    ASSERT_EQ(queue.push({"a", client}, 0), client < queue.items_max);
  EXPECT_TRUE(queue.paused().empty());
}

TEST(FairQueue, gives_a_namespace_one_share_however_many_pods_it_has) {
  FairQueue<char> queue;
  for (int i = 0; i < 1000; ++i) queue.push({"small", 1}, 's');
  for (uint32_t i = 0; i < 2 * queue.items_max; ++i) queue.push({"large", 2 + i % 200}, 'l');
  EXPECT_EQ(queue.paused().size(), 200u);
  EXPECT_FALSE(queue.paused().contains(1));
  std::string served;
  for (int i = 0; i < 2000; ++i) served += queue.pop();
  EXPECT_EQ(std::ranges::count(served, 's'), 1000);
}

TEST(PendingWork, leaves_half_to_other_namespaces) {
  PendingWork pending;
  std::vector<Client> begun;
  const auto purpose_of = [](const Client& client) { return std::to_string(client.ip); };
  for (uint32_t i = 0; i < pending.total_max; ++i)
    if (const Client client{"large", i / 200}; pending.begin(client, purpose_of(client)))
      begun.push_back(client);
  EXPECT_EQ(begun.size(), pending.total_max / 2);
  EXPECT_EQ(begun[pending.of_purpose_max].ip, 1u);
  EXPECT_TRUE(pending.begin(begun.emplace_back(Client{"small", 99}), "99"));
  for (const Client& client : begun) pending.end(client, purpose_of(client));
  EXPECT_TRUE(pending.empty());
}

TEST(PendingWork, a_dead_server_leaves_room_for_the_other_queries_of_its_namespace) {
  PendingWork pending;
  for (uint32_t i = 0; i < pending.total_max; ++i) pending.begin({"large", i}, "dead.example");
  EXPECT_FALSE(pending.begin({"large", 0}, "dead.example"));
  EXPECT_TRUE(pending.begin({"large", 0}, "upstream"));
}

TEST(ResolvConf, names_at_most_three_servers) {
  EXPECT_EQ(name_servers_in("#nameserver 9\nnameserver\nnameserver 1;x\nsearch a\nnameserver\t::2\n"
                            "nameserver 3\nnameserver 4"),
            (std::vector<std::string>{"1", "::2", "3"}));
}

TEST(Zone, copies_only_the_selected_records_of_a_large_name) {
  const std::string name = "a.a.svc.cluster.local";
  std::set<Record> records;
  for (uint32_t i = 0; i < 1000; ++i) {
    records.insert({name, Type::a, encode_32(i)});
    records.insert({name, Type::srv, encode_32(0) + encode_16(i) + encode_name(name)});
  }
  Zone zone(1, {"cluster.local"});
  zone.replace("a/a", records);
  const auto addresses = zone.resolve(name, Type::a, {2, 1999})->answer.records;
  EXPECT_TRUE(addresses == (std::vector<Record>{{name, Type::a, encode_32(999)},
                                                {name, Type::a, encode_32(0)}}));
  const Answer services = zone.resolve(name, Type::srv, {3})->answer;
  EXPECT_EQ(services.records.size(), 3u);
  EXPECT_EQ(services.additional.size(), 3u);
  zone.replace("a/a", {});
  EXPECT_EQ(zone.resolve(name, Type::a)->answer.code, Rcode::no_such_name);
}

TEST(AnswerBudget, leaves_half_to_other_namespaces_and_is_renewed_each_second) {
  AnswerBudget budget;
  int64_t records = 0;
  for (; budget.allows({"a", 1}, 7); records += 1000) budget.spend({"a", 1}, 1000);
  EXPECT_EQ(records, AnswerBudget::records_per_second_max / 2);
  EXPECT_FALSE(budget.allows({"a", 2}, 7));
  EXPECT_TRUE(budget.allows({"b", 3}, 7));
  EXPECT_TRUE(budget.allows({"a", 1}, 8));
}

TEST(Unbound, gets_only_valid_servers_and_never_asks_the_root_servers) {
  const auto texts = unbound_configurations(
      {{"corp", {"169.254.20.10", "x", "::1%\"", "192.0.2.1@8600", "fe80::1%eth0"}}},
      "169.254.20.10");
  ASSERT_EQ(texts.size(), 3u);
  EXPECT_TRUE(texts[2].ends_with("\"corp.\"\n  forward-addr: \"fe80::1%eth0\"\n"));
  EXPECT_EQ(texts[0].substr(texts[0].find("forward-zone")), R"(forward-zone:
  name: "."
  forward-addr: 0.0.0.0
forward-zone:
  name: "corp."
  forward-addr: "192.0.2.1@8600"
  forward-addr: "fe80::1%eth0"
)");
}

TEST(Names, keep_every_byte_when_they_are_escaped) {
  EXPECT_EQ(escaped_name("\x05"
                         "A.b \xff\x02"
                         "_x\0\0\1"s),
            R"(A\046b\032\255.\095x.)");
  EXPECT_EQ(escaped_name("\0"s), ".");
}

std::string record(const std::string& name, Type type, const std::string& value) {
  return name + encode_16(size_t(type)) + encode_16(1) + encode_32(30) + encode_16(value.size()) +
         value;
}

// A response for www.example with these answers. They begin at offset 29.
std::string response(const std::vector<std::string>& records) {
  std::string message = print_query("www.example", Type::a);
  message.replace(2, 2, encode_16(0x8180)).replace(6, 2, encode_16(records.size()));
  for (const auto& each : records) message += each;
  return message;
}

std::string pointer(size_t offset) {
  return encode_16(0xc000 | offset);
}

const Query www = *parse_query(print_query("www.example", Type::a));

TEST(Relay, leaves_out_signatures_and_keeps_the_names_after_them) {
  const auto signature = record(pointer(12), Type::rrsig, "12345");
  const auto alias = record(pointer(12), Type::cname, "\3cdn" + pointer(16));
  const auto full =
      response({signature, alias, record(pointer(41 + signature.size()), Type::a, "abcd")});
  EXPECT_EQ(relay_response(www, full, 512),
            response({alias, record(pointer(41), Type::a, "abcd")}));
  Query validating = www;
  validating.wants_signatures = true;
  EXPECT_EQ(relay_response(validating, full, 512), full);
}

TEST(Relay, tells_the_client_to_use_tcp_for_a_long_answer) {
  const auto full = response(std::vector(40, record(pointer(12), Type::a, "abcd")));
  const auto cut = relay_response(www, full, 512);
  EXPECT_EQ(addresses_in(cut, Type::a).size(), 30u);
  EXPECT_EQ(cut.substr(2, 2), encode_16(0x8380));
  EXPECT_EQ(relay_response(www, full, message_bytes_max), full);
}

TEST(Relay, refuses_loops_of_pointers_and_short_messages) {
  EXPECT_EQ(relay_response(www, response({record(pointer(29), Type::a, "abcd")}), 512), "");
  EXPECT_EQ(relay_response(www, response({record(pointer(12), Type::cname, "\3cd")}), 512), "");
  EXPECT_EQ(relay_response(www, "", 512), "");
}

}  // namespace
}  // namespace shoal::dns
