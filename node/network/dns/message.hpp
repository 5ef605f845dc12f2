#pragma once
// The parts of the DNS message format (RFC 1035, RFC 6891) that the cluster's name server needs.
// The C library's libresolv parses messages and compresses names. The functions that read a message
// accept any bytes. Names have no final dot. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::dns {

inline constexpr size_t message_bytes_max = 65535;

enum class Type : uint16_t {
  a = 1,
  ns = 2,
  cname = 5,
  soa = 6,
  ptr = 12,
  mx = 15,
  txt = 16,
  aaaa = 28,
  srv = 33,
  opt = 41,
  rrsig = 46,
  nsec = 47,
  nsec3 = 50,
  ixfr = 251,
  axfr = 252,
  any = 255
};
enum class Rcode : uint8_t {
  ok,
  format_error,
  server_failure,
  no_such_name,
  not_implemented,
  refused,
  bad_version = 16
};

struct Query {
  uint16_t id = 0;
  uint8_t opcode = 0;
  bool wants_recursion = false;
  std::string question;  // the question section as it was sent; empty if the query is malformed
  std::string name;      // in lower case
  Type type = Type::a;
  bool edns = false;
  bool wants_signatures = false;  // the bit DO of DNSSEC
  size_t udp_bytes_max = 512;     // of the response
  Rcode error = Rcode::ok;        // if not ok, the response has this code
};

struct Record {
  std::string name;
  Type type = Type::a;
  std::string value;  // RDATA, without compression
  auto operator<=>(const Record&) const = default;
};

struct Answer {
  Rcode code = Rcode::ok;
  std::vector<Record> records, authority, additional;
};

// Returns nothing for messages that must not be answered: responses, and those without a header.
std::optional<Query> parse_query(std::string_view message);
// Leaves out the records that do not fit into `bytes_max`, and then tells the client to use TCP.
// `bytes_max` is at least 512.
std::string print_response(const Query& query, const Answer& answer, size_t bytes_max);

std::string print_query(std::string_view name, Type type);  // with the ID 0
// Turns the message in which a resolver has answered a query into the response for the client.
// Returns an empty string if that message is malformed.
std::string relay_response(const Query& query, std::string_view message, size_t bytes_max);
Rcode code_of(std::string_view response);
// Returns the values of the A or AAAA records in the answer section.
std::vector<std::string> addresses_in(std::string_view response, Type type);

// Whether the name and its labels have lengths that DNS allows. encode_name() requires it.
bool is_name(std::string_view name);
bool is_within(std::string_view name, std::string_view domain);  // also if they are equal
// These two require `bytes` to begin with a valid encoded name, without compression.
std::string escaped_name(std::string_view bytes);  // as in a zone file, so no byte is lost
std::string decode_name(std::string_view bytes);   // a dot inside a label becomes '?'
std::string encode_name(std::string_view name);
std::string encode_16(size_t number);
std::string encode_32(uint32_t number);
std::vector<std::string> labels_of(std::string_view name);

}  // namespace shoal::dns
