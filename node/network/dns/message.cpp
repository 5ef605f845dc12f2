#include "node/network/dns/message.hpp"

#include <arpa/inet.h>
#include <arpa/nameser.h>

#include <algorithm>

#include "schema/base/text.hpp"

namespace shoal::dns {
namespace {

constexpr size_t name_bytes_max = 253;
constexpr size_t edns_bytes_max = 1232;  // avoids fragmentation
constexpr uint32_t ttl_s = 5;
// A query needs one for EDNS and one for a signature. Without a limit, thousands of names could
// each lead the parser through thousands of compression pointers.
constexpr int query_additional_records_max = 8;

using EncodedName = uint8_t[NS_MAXCDNAME];

const uint8_t* octets(std::string_view bytes) {
  return reinterpret_cast<const uint8_t*>(bytes.data());
}

std::string_view value_of(const ns_rr& record) {
  return {reinterpret_cast<const char*>(record.rdata), record.rdlength};
}

// The fields that a short message lacks are zero.
HEADER header_of(std::string_view message) {
  HEADER header{};
  message.copy(reinterpret_cast<char*>(&header), sizeof header);
  return header;
}

// Returns nothing unless the message consists of its sections, and has exactly one question.
std::optional<ns_msg> open_message(std::string_view message) {
  ns_msg parser;
  if (ns_initparse(octets(message), int(message.size()), &parser) < 0) return std::nullopt;
  if (ns_msg_count(parser, ns_s_qd) != 1) return std::nullopt;
  return parser;
}

// Fills in what follows the header. Returns the code with which the query must be refused, or ok.
Rcode read_sections(std::string_view message, Query& query) {
  auto parser = open_message(message);
  if (!parser || ns_msg_count(*parser, ns_s_ar) > query_additional_records_max)
    return Rcode::format_error;

  // The name of the question comes first, so it cannot be compressed. ns_name_ntop() checks that.
  const std::string_view body = message.substr(NS_HFIXEDSZ);
  ns_rr record;
  if (ns_parserr(&*parser, ns_s_qd, 0, &record) < 0 || escaped_name(body).empty())
    return Rcode::format_error;
  query.question = body.substr(0, ns_skiprr(octets(body), ns_msg_end(*parser), ns_s_qd, 1));
  query.name = to_lower(decode_name(body));
  query.type = Type{record.type};
  const bool is_transfer = query.type == Type::axfr || query.type == Type::ixfr;
  Rcode code = record.rr_class != ns_c_in || is_transfer ? Rcode::refused : Rcode::ok;

  for (int index = 0; index < ns_msg_count(*parser, ns_s_ar); ++index) {
    if (ns_parserr(&*parser, ns_s_ar, index, &record) < 0) return Rcode::format_error;
    if (Type{record.type} != Type::opt) continue;
    // EDNS keeps the size in the class, and its version and flags in the TTL.
    query.edns = true;
    query.wants_signatures = record.ttl & NS_OPT_DNSSEC_OK;
    query.udp_bytes_max = std::clamp<size_t>(record.rr_class, NS_PACKETSZ, edns_bytes_max);
    if (uint8_t(record.ttl >> 16) != 0) code = Rcode::bad_version;
  }
  return code;
}

// Writes the response to a query. Records must come in the order of their sections. The first one
// that does not fit is left out, and so are all later ones.
class ResponseWriter {
 public:
  ResponseWriter(const Query& query, Rcode code, size_t bytes_max) : query_(query), code_(code) {
    if (query.edns) {
      const uint32_t flags = query.wants_signatures ? NS_OPT_DNSSEC_OK : 0;
      options_ = encode_name("") + encode_16(ns_t_opt) + encode_16(edns_bytes_max) +
                 encode_32(uint32_t(code) >> 4 << 24 | flags) + encode_16(0);
    }
    buffer_.reserve(bytes_max);
    buffer_.resize(bytes_max - options_.size());
    names_[0] = octets(buffer_);
    if (!query.question.empty()) {
      append_name(octets(query.question));
      append(std::string_view(query.question).substr(query.question.size() - NS_QFIXEDSZ));
    }
    complete_bytes_ = used_bytes_;
  }
  ResponseWriter(const ResponseWriter&) = delete;

  bool is_full() const { return is_full_; }

  // The value of the record is what is appended until end_record().
  void begin_record(const uint8_t* name, Type type, uint16_t record_class, uint32_t ttl) {
    append_name(name);
    append(encode_16(size_t(type)) + encode_16(record_class) + encode_32(ttl) + encode_16(0));
    value_offset_ = used_bytes_;
  }

  void append(std::string_view bytes) {
    is_full_ |= bytes.size() > buffer_.size() - used_bytes_;
    if (!is_full_) used_bytes_ += bytes.copy(&buffer_[used_bytes_], bytes.size());
  }

  void append_name(const uint8_t* name) {
    if (is_full_) return;
    const int size = ns_name_pack(name, reinterpret_cast<uint8_t*>(&buffer_[used_bytes_]),
                                  int(buffer_.size() - used_bytes_), names_, std::end(names_));
    is_full_ = size < 0;
    if (!is_full_) used_bytes_ += size;
  }

  void end_record(ns_sect section) {
    if (is_full_) {
      // The client needs all answers. Without any, it needs the authority to cache that fact.
      is_truncated_ |= section == ns_s_an || counts_[ns_s_an] == 0;
      return;
    }
    encode_16(used_bytes_ - value_offset_).copy(&buffer_[value_offset_ - NS_INT16SZ], NS_INT16SZ);
    complete_bytes_ = used_bytes_;
    ++counts_[section];
  }

  std::string finish(bool is_authoritative) && {
    HEADER header{};
    header.id = htons(query_.id);
    header.qr = header.ra = 1;
    header.opcode = query_.opcode;
    header.aa = is_authoritative;
    header.tc = is_truncated_;
    header.rd = query_.wants_recursion;
    header.rcode = uint8_t(code_) & 0xf;  // the other bits are in options_
    header.qdcount = htons(!query_.question.empty());
    header.ancount = htons(counts_[ns_s_an]);
    header.nscount = htons(counts_[ns_s_ns]);
    header.arcount = htons(counts_[ns_s_ar] + query_.edns);
    buffer_.replace(0, sizeof header, reinterpret_cast<const char*>(&header), sizeof header);
    buffer_.resize(complete_bytes_);
    return std::move(buffer_) + options_;
  }

 private:
  const Query& query_;
  const Rcode code_;
  std::string options_;  // the record of EDNS, which ends the message
  std::string buffer_;   // for everything before it; never moves, because names_ points into it
  size_t used_bytes_ = NS_HFIXEDSZ;
  size_t complete_bytes_ = 0;  // up to the end of the last record that has fitted
  size_t value_offset_ = 0;    // of the current record
  // The start of the message, and then the names that later ones may point to. The library searches
  // them one by one, so there are only a few.
  const uint8_t* names_[32] = {};
  uint16_t counts_[ns_s_max] = {};
  bool is_full_ = false, is_truncated_ = false;
};

// RFC 3597 allows compression only in the types of RFC 1035.
int compressed_names_in(Type type) {
  constexpr int by_type[] = {0, 0, 1, 1, 1, 1, 2, 1, 1, 1, 0, 0, 1, 0, 2, 1};
  return size_t(type) < std::size(by_type) ? by_type[size_t(type)] : 0;
}

// Compresses the names of the record anew, because they may point into records that are left out.
// Returns false if the record is malformed.
bool copy_record(const ns_msg& source, const ns_rr& record, ResponseWriter& out) {
  const Type type{record.type};
  EncodedName name;
  if (ns_name_pton(record.name, name, sizeof name) < 0) return false;
  out.begin_record(name, type, record.rr_class, record.ttl);

  std::string_view value = value_of(record);
  const auto preference = value.substr(0, type == Type::mx ? NS_INT16SZ : 0);
  out.append(preference);
  value.remove_prefix(preference.size());
  for (int left = compressed_names_in(type); left > 0; --left) {
    const int size =
        ns_name_unpack(ns_msg_base(source), ns_msg_end(source), octets(value), name, sizeof name);
    if (size < 0 || size_t(size) > value.size()) return false;
    out.append_name(name);
    value.remove_prefix(size);
  }
  out.append(value);
  return true;
}

}  // namespace

std::optional<Query> parse_query(std::string_view message) {
  const HEADER header = header_of(message);
  if (message.size() < NS_HFIXEDSZ || header.qr) return std::nullopt;
  Query query{ntohs(header.id), uint8_t(header.opcode), bool(header.rd)};
  query.error = read_sections(message, query);
  if (query.opcode != ns_o_query) query.error = Rcode::not_implemented;
  return query;
}

std::string print_response(const Query& query, const Answer& answer, size_t bytes_max) {
  ResponseWriter out(query, answer.code, bytes_max);
  const auto add = [&](ns_sect section, const std::vector<Record>& records) {
    for (const Record& record : records) {
      if (out.is_full()) return;
      // Only the question has the exact bytes of the client's name.
      const std::string other_name = record.name == query.name ? "" : encode_name(record.name);
      out.begin_record(octets(other_name.empty() ? query.question : other_name), record.type,
                       ns_c_in, ttl_s);
      out.append(record.value);
      out.end_record(section);
    }
  };
  add(ns_s_an, answer.records);
  add(ns_s_ns, answer.authority);
  add(ns_s_ar, answer.additional);
  return std::move(out).finish(answer.code == Rcode::ok || answer.code == Rcode::no_such_name);
}

std::string print_query(std::string_view name, Type type) {
  HEADER header{};
  header.rd = 1;
  header.qdcount = htons(1);
  return std::string(reinterpret_cast<const char*>(&header), sizeof header) + encode_name(name) +
         encode_16(size_t(type)) + encode_16(ns_c_in);
}

std::string relay_response(const Query& query, std::string_view message, size_t bytes_max) {
  auto parser = open_message(message);
  if (!parser) return {};
  ResponseWriter out(query, code_of(message), bytes_max);
  for (const ns_sect section : {ns_s_an, ns_s_ns}) {
    for (int index = 0; index < ns_msg_count(*parser, section) && !out.is_full(); ++index) {
      ns_rr record;
      if (ns_parserr(&*parser, section, index, &record) < 0) return {};
      const Type type{record.type};
      const bool is_proof = type == Type::rrsig || type == Type::nsec || type == Type::nsec3;
      if (is_proof && !query.wants_signatures && type != query.type) continue;
      if (!copy_record(*parser, record, out)) return {};
      out.end_record(section);
    }
  }
  return std::move(out).finish(/*is_authoritative=*/false);
}

Rcode code_of(std::string_view response) {
  return static_cast<Rcode>(header_of(response).rcode);
}

std::vector<std::string> addresses_in(std::string_view response, Type type) {
  const size_t address_bytes = type == Type::a ? NS_INADDRSZ : NS_IN6ADDRSZ;
  std::vector<std::string> addresses;
  auto parser = open_message(response);
  ns_rr record;
  for (int index = 0; parser && ns_parserr(&*parser, ns_s_an, index, &record) == 0; ++index)
    if (Type{record.type} == type && record.rdlength == address_bytes)
      addresses.emplace_back(value_of(record));
  return addresses;
}

std::vector<std::string> labels_of(std::string_view name) {
  std::vector<std::string> labels;
  for (size_t at = 0; at < name.size(); at += labels.back().size() + 1)
    labels.emplace_back(name.substr(at, name.find('.', at) - at));
  return labels;
}

bool is_name(std::string_view name) {
  return name.size() <= name_bytes_max &&
         std::ranges::all_of(labels_of(name), [](const auto& label) {
           return !label.empty() && label.size() <= NS_MAXLABEL;
         });
}

bool is_within(std::string_view name, std::string_view domain) {
  return name.ends_with(domain) &&
         (name.size() == domain.size() || name[name.size() - domain.size() - 1] == '.');
}

std::string escaped_name(std::string_view bytes) {
  char text[NS_MAXDNAME];
  return ns_name_ntop(octets(bytes), text, sizeof text) < 0 ? "" : text;
}

std::string decode_name(std::string_view bytes) {
  std::string name;
  for (size_t at = 0; bytes[at] != 0; at += 1 + bytes[at]) {
    if (at > 0) name += '.';
    std::ranges::replace_copy(bytes.substr(at + 1, bytes[at]), std::back_inserter(name), '.', '?');
  }
  return name;
}

std::string encode_name(std::string_view name) {
  std::string out;
  for (const auto& label : labels_of(name)) out += static_cast<char>(label.size()) + label;
  return out + '\0';
}

std::string encode_16(size_t number) {
  return {static_cast<char>(number >> 8), static_cast<char>(number)};
}

std::string encode_32(uint32_t number) {
  return encode_16(number >> 16) + encode_16(number);
}

}  // namespace shoal::dns
