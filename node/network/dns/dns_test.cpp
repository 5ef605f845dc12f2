// The encoding is also tested with dig, in cluster-tests/process/network_test.py.

#include <gtest/gtest.h>

#include "node/network/dns/forwarding.hpp"
#include "node/network/dns/message.hpp"
#include "node/network/dns/pending_work.hpp"
#include "node/network/dns/zone.hpp"

namespace shoal::dns {
namespace {

using namespace std::string_literals;

TEST(PendingWork, one_client_leaves_room_for_others) {
  PendingWork pending;
  size_t begun = 0;
  while (pending.begin(1, "upstream")) ++begun;
  EXPECT_EQ(begun, pending.of_client_and_purpose_max);
  EXPECT_TRUE(pending.begin(2, "upstream"));
  pending.end(2, "upstream");
  for (; begun > 0; --begun) pending.end(1, "upstream");
  EXPECT_TRUE(pending.empty());
}

TEST(PendingWork, a_dead_server_leaves_room_for_other_queries) {
  PendingWork pending;
  size_t begun = 0;
  for (const char* purpose : {"dead.example", "upstream"}) {
    EXPECT_TRUE(pending.begin(0, purpose));
    for (uint32_t client = 1; pending.begin(client, purpose); ++client) ++begun;
  }
  EXPECT_EQ(begun + 2, pending.total_max);
  EXPECT_FALSE(pending.begin(0, "connections"));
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
            R"(A\.b\032\255._x)");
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

TEST(Queries, keep_the_case_of_the_question_in_the_response) {
  const std::string message = print_query("wWw.Example", Type::a);
  const Query query = *parse_query(message);
  EXPECT_EQ(query.name, "www.example");
  const Answer answer{.records = {{"www.example", Type::a, "abcd"}}};
  const std::string printed = print_response(query, answer, 512);
  EXPECT_TRUE(printed.substr(12).starts_with(message.substr(12) + pointer(12)));
}

TEST(Queries, may_have_the_longest_name_and_any_bytes_in_a_label) {
  const std::string label(63, 'x');
  const std::string longest = label + "." + label + "." + label + "." + label.substr(2);
  EXPECT_EQ(parse_query(print_query(longest, Type::a))->name, longest);
  EXPECT_EQ(parse_query(print_query(longest + "x", Type::a))->error, Rcode::format_error);
  EXPECT_EQ(parse_query(print_query("a-\0.b"s, Type::a).replace(14, 1, "."))->name, "a?\0.b"s);
}

TEST(Queries, are_malformed_if_the_question_is_compressed) {
  const std::string header = print_query("", Type::a).substr(0, 12);
  const std::string question = "\1a" + pointer(6) + encode_16(1) + encode_16(1);
  EXPECT_EQ(parse_query(header + question)->error, Rcode::format_error);
}

TEST(Queries, have_at_most_eight_additional_records) {
  const auto error_with = [](size_t count) {
    std::string message = print_query("www.example", Type::a).replace(10, 2, encode_16(count));
    for (size_t i = 0; i < count; ++i) message += record(pointer(12), Type::a, "abcd");
    return parse_query(message)->error;
  };
  EXPECT_EQ(error_with(8), Rcode::ok);
  EXPECT_EQ(error_with(9), Rcode::format_error);
}

TEST(Responses, keep_room_for_edns_when_they_are_truncated) {
  Query query = www;
  query.edns = query.wants_signatures = true;
  const Answer answer{.records = std::vector(40, Record{query.name, Type::a, "abcd"})};
  std::string printed = print_response(query, answer, 512);
  EXPECT_EQ(addresses_in(printed, Type::a).size(), 29u);
  EXPECT_EQ(printed.substr(2, 2), encode_16(0x8780));

  const Query echoed = *parse_query(printed.replace(2, 2, encode_16(0)));
  EXPECT_TRUE(echoed.wants_signatures);
  EXPECT_EQ(echoed.udp_bytes_max, 1232u);
}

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
