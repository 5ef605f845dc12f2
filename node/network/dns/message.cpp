#include "node/network/dns/message.hpp"

#include <algorithm>
#include <map>

namespace shoal::dns {
namespace {

constexpr size_t header_bytes = 12, label_bytes_max = 63, name_bytes_max = 253;
constexpr size_t edns_bytes_max = 1232;  // avoids fragmentation
constexpr uint16_t class_internet = 1;
constexpr uint32_t ttl_s = 5;
constexpr uint16_t flag_response = 0x8000, opcode_bits = 0x7800, flag_authoritative = 0x400,
                   flag_truncated = 0x200, flag_recursion_desired = 0x100,
                   flag_recursion_available = 0x80, rcode_bits = 0xf;
constexpr uint8_t pointer_bits = 0xc0;

// After an error, `ok` is false and all reads return zeros.
struct Reader {
  std::string_view rest;
  bool ok = true;

  std::string_view bytes(size_t count) {
    ok = ok && count <= rest.size();
    if (!ok) return {};
    const auto taken = rest.substr(0, count);
    rest.remove_prefix(count);
    return taken;
  }
  uint16_t number(size_t size = 2) {
    uint16_t value = 0;
    for (const uint8_t byte : bytes(size)) value = static_cast<uint16_t>(value << 8 | byte);
    return value;
  }
  // The name of a question comes first, so it cannot be compressed.
  std::string question_name() {
    std::string name;
    while (const size_t length = number(1)) {
      if (!name.empty()) name += '.';
      // A dot inside a label must not act as a separator.
      for (const char c : bytes(length))
        name += c == '.' ? '?' : c >= 'A' && c <= 'Z' ? char(c + 32) : c;
      ok = ok && length <= label_bytes_max && name.size() <= name_bytes_max;
    }
    return name;
  }
  void skip_name() {
    while (const size_t length = number(1)) {
      if (length >= pointer_bits) return void(bytes(1));
      bytes(length);
    }
  }
};

struct Header {
  explicit Header(Reader& in)
      : id(in.number()),
        flags(in.number()),
        questions(in.number()),
        answers(in.number()),
        authorities(in.number()),
        additionals(in.number()) {}
  uint16_t id, flags, questions, answers, authorities, additionals;
};

struct RawRecord {
  explicit RawRecord(Reader& in) {
    in.skip_name();
    type = Type{in.number()};
    class_ = in.number();
    ttl = in.bytes(4);
    value = in.bytes(in.number());
  }
  Type type;
  uint16_t class_;
  std::string_view ttl, value;
};

std::string encode_record(const Query& query, const Record& record) {
  return (record.name == query.name ? encode_16(pointer_bits << 8 | header_bytes)
                                    : encode_name(record.name)) +
         encode_16(size_t(record.type)) + encode_16(class_internet) + encode_32(ttl_s) +
         encode_16(record.value.size()) + record.value;
}

std::string encode_options(const Query& query, uint32_t code) {
  if (!query.edns) return {};
  return encode_name("") + encode_16(size_t(Type::opt)) + encode_16(edns_bytes_max) +
         encode_32(code >> 4 << 24 | (query.wants_signatures ? 0x8000 : 0)) + encode_16(0);
}

// Reads a name of `message`, and returns it encoded without compression.
std::string expanded_name(Reader& in, std::string_view message) {
  std::string name;
  Reader elsewhere;
  Reader* from = &in;
  for (size_t steps = 0; steps <= name_bytes_max && name.size() <= name_bytes_max + 1; ++steps) {
    const size_t length = from->number(1);
    if (!from->ok) break;
    if (length == 0) return name + '\0';
    if (length <= label_bytes_max) {
      name += char(length) + std::string(from->bytes(length));
      continue;
    }
    const size_t offset = (length & label_bytes_max) << 8 | from->number(1);
    if (length < pointer_bits || !from->ok || offset >= message.size()) break;
    elsewhere = {message.substr(offset)};
    from = &elsewhere;
  }
  in.ok = false;
  return {};
}

// Copies records from one message into another. Their names are compressed anew, because they may
// point into records that are left out.
class RecordCopier {
 public:
  RecordCopier(const Query& query, std::string_view source) : query_(query), source_(source) {
    append_name(std::string_view(query.question).substr(0, query.question.size() - 4));
    body = query.question;
  }

  // Returns false if the client does not want the record.
  bool copy(Reader& in) {
    const std::string name = expanded_name(in, source_);
    const Type type{in.number()};
    const auto class_and_ttl = in.bytes(6);
    Reader value{in.bytes(in.number())};
    const bool is_proof = type == Type::rrsig || type == Type::nsec || type == Type::nsec3;
    if (!in.ok || (is_proof && !query_.wants_signatures && type != query_.type)) return false;
    append_name(name);
    body += encode_16(size_t(type)) + std::string(class_and_ttl) + encode_16(0);
    const size_t start = body.size();
    if (type == Type::mx) body += value.bytes(2);
    for (int left = compressed_names_in(type); left > 0; --left)
      append_name(expanded_name(value, source_));
    body += value.rest;
    body.replace(start - 2, 2, encode_16(body.size() - start));
    return in.ok = value.ok;
  }

  std::string body;  // the message without its header

 private:
  // RFC 3597 allows compression only in the types of RFC 1035.
  static int compressed_names_in(Type type) {
    constexpr int by_type[] = {0, 0, 1, 1, 1, 1, 2, 1, 1, 1, 0, 0, 1, 0, 2, 1};
    return size_t(type) < std::size(by_type) ? by_type[size_t(type)] : 0;
  }

  void append_name(std::string_view name) {
    for (; name.size() > 1; name.remove_prefix(1 + name[0])) {
      if (const auto known = offsets_.find(name); known != offsets_.end())
        return void(body += encode_16(pointer_bits << 8 | known->second));
      if (const size_t offset = header_bytes + body.size(); offset < 1 << 14)
        offsets_.emplace(name, offset);
      body += name.substr(0, 1 + name[0]);
    }
    body += '\0';
  }

  const Query& query_;
  const std::string_view source_;
  std::map<std::string, size_t, std::less<>> offsets_;
};

}  // namespace

std::optional<Query> parse_query(std::string_view message) {
  Reader in{message};
  const Header header(in);
  if (!in.ok || (header.flags & flag_response)) return std::nullopt;
  Query query{header.id, header.flags};
  query.name = in.question_name();
  query.type = Type{in.number()};
  if (in.number() != class_internet || query.type == Type::axfr || query.type == Type::ixfr)
    query.error = Rcode::refused;
  in.ok = in.ok && header.questions == 1;
  if (in.ok)
    query.question = message.substr(header_bytes, message.size() - header_bytes - in.rest.size());
  for (int left = header.answers + header.authorities + header.additionals; left > 0 && in.ok;
       --left) {
    const RawRecord record(in);
    if (!in.ok || record.type != Type::opt) continue;
    query.edns = true;
    query.wants_signatures = record.ttl[2] & 0x80;
    query.udp_bytes_max = std::clamp<size_t>(record.class_, 512, edns_bytes_max);
    if (record.ttl[1] != 0) query.error = Rcode::bad_version;
  }
  if (!in.ok) query.error = Rcode::format_error;
  if (header.flags & opcode_bits) query.error = Rcode::not_implemented;
  return query;
}

std::string print_response(const Query& query, const Answer& answer, size_t bytes_max) {
  const auto code = static_cast<uint32_t>(answer.code);
  const std::string options = encode_options(query, code);
  std::string body = query.question;
  auto add = [&](const std::vector<Record>& records) {
    size_t count = 0;
    for (; count < records.size(); ++count) {
      const auto bytes = encode_record(query, records[count]);
      if (header_bytes + body.size() + bytes.size() + options.size() > bytes_max) break;
      body += bytes;
    }
    return count;
  };
  const size_t records = add(answer.records), authority = add(answer.authority),
               additional = add(answer.additional);
  size_t flags = flag_response | flag_recursion_available | (code & rcode_bits) |
                 (query.flags & (opcode_bits | flag_recursion_desired));
  if (answer.code == Rcode::ok || answer.code == Rcode::no_such_name) flags |= flag_authoritative;
  if (records < answer.records.size()) flags |= flag_truncated;
  return encode_16(query.id) + encode_16(flags) + encode_16(!query.question.empty()) +
         encode_16(records) + encode_16(authority) + encode_16(additional + query.edns) + body +
         options;
}

std::string print_query(std::string_view name, Type type) {
  return encode_16(0) + encode_16(flag_recursion_desired) + encode_16(1) + std::string(6, '\0') +
         encode_name(name) + encode_16(size_t(type)) + encode_16(class_internet);
}

std::string relay_response(const Query& query, std::string_view message, size_t bytes_max) {
  Reader in{message};
  const Header header(in);
  in.skip_name();
  in.bytes(4);
  const std::string options = encode_options(query, 0);
  size_t flags = flag_response | flag_recursion_available | (header.flags & rcode_bits) |
                 (query.flags & flag_recursion_desired);
  RecordCopier out(query, message);
  size_t answers = 0, authorities = 0;
  for (int at = 0; at < header.answers + header.authorities && in.ok; ++at) {
    const size_t before = out.body.size();
    if (!out.copy(in)) continue;
    if (header_bytes + out.body.size() + options.size() > bytes_max) {
      out.body.resize(before);
      if (at < header.answers || answers == 0) flags |= flag_truncated;
      break;
    }
    ++(at < header.answers ? answers : authorities);
  }
  if (!in.ok || header.questions != 1) return {};
  return encode_16(query.id) + encode_16(flags) + encode_16(1) + encode_16(answers) +
         encode_16(authorities) + encode_16(query.edns) + out.body + options;
}

Rcode code_of(std::string_view response) {
  Reader in{response};
  return static_cast<Rcode>(Header(in).flags & rcode_bits);
}

std::vector<std::string> addresses_in(std::string_view response, Type type) {
  Reader in{response};
  const Header header(in);
  in.skip_name();
  in.bytes(4);
  std::vector<std::string> addresses;
  for (int left = header.answers; left > 0 && in.ok; --left)
    if (const RawRecord record(in);
        record.type == type && record.value.size() == (type == Type::a ? 4 : 16))
      addresses.emplace_back(record.value);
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
           return !label.empty() && label.size() <= label_bytes_max;
         });
}

bool is_within(std::string_view name, std::string_view domain) {
  return name.ends_with(domain) &&
         (name.size() == domain.size() || name[name.size() - domain.size() - 1] == '.');
}

std::string escaped_name(std::string_view bytes) {
  Reader in{bytes};
  std::string name;
  while (const size_t length = in.number(1)) {
    for (const uint8_t c : in.bytes(length)) {
      const bool plain = c == '-' || (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
      name += plain ? std::string(1, char(c)) : "\\" + std::to_string(1000 + c).substr(1);
    }
    name += '.';
  }
  return name.empty() ? "." : name;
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
