#include "node/network/api_address/rules/packets.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::network {
namespace {

using namespace std::string_view_literals;

constexpr auto arp_for_ipv4 = "\x00\x01\x08\x00\x06\x04\x00"sv;  // up to the operation's last byte
constexpr auto probe_mark = "\0shol"sv, node_mark = "shoal"sv, notice_mark = "shoal\x01"sv;
constexpr size_t arp_bytes = 28, header_bytes_min = 20, notice_header_bytes = 12, change_bytes = 13;
constexpr uint8_t tcp_protocol = 6, tcp_fin = 1, tcp_syn = 2, tcp_rst = 4, tcp_ack = 16;

uint32_t number_at(std::string_view bytes, size_t at, size_t size) {
  uint32_t value = 0;
  for (const uint8_t byte : bytes.substr(at, size)) value = value << 8 | byte;
  return value;
}

Mac mac_at(std::string_view bytes, size_t at) {
  Mac mac{};
  std::ranges::copy(bytes.substr(at, mac.size()), mac.begin());
  return mac;
}

void put_number(std::string& out, uint32_t value, size_t size) {
  while (size-- > 0) out += static_cast<char>(value >> (8 * size));
}

void put_mac(std::string& out, const Mac& mac) {
  out.append(mac.begin(), mac.end());
}

// Sets the checksum of RFC 1071 at `at`. It covers `size` bytes from `begin`, and `sum`.
void set_checksum(std::string& packet, size_t at, size_t begin, size_t size, uint32_t sum) {
  packet[at] = packet[at + 1] = 0;
  for (size_t i = 0; i < size; ++i) sum += number_at(packet, begin + i, 1) << (i % 2 ? 0 : 8);
  while (sum >> 16) sum = (sum & 0xffff) + (sum >> 16);
  packet[at] = static_cast<char>(~sum >> 8);
  packet[at + 1] = static_cast<char>(~sum);
}

size_t ip_header_bytes(std::string_view packet) {
  return 4 * (number_at(packet, 0, 1) & 0xf);
}

}  // namespace

std::string print_mac(const Mac& mac) {
  return fmt::format("{:02x}", fmt::join(mac, ":"));
}

std::string encode_arp(const ArpPacket& packet) {
  std::string out(arp_for_ipv4);
  put_number(out, packet.request ? 1 : 2, 1);
  put_mac(out, packet.sender_mac);
  put_number(out, packet.sender_ip, 4);
  if (packet.probe_sender == ProbeSender::none)
    put_mac(out, packet.target_mac);
  else
    put_number(out.append(probe_mark), static_cast<uint8_t>(packet.probe_sender), 1);
  put_number(out, packet.target_ip, 4);
  return packet.from_node ? out.append(node_mark) : out;
}

std::optional<ArpPacket> parse_arp(std::string_view bytes) {
  if (bytes.size() < arp_bytes || !bytes.starts_with(arp_for_ipv4)) return std::nullopt;
  if (bytes[7] != 1 && bytes[7] != 2) return std::nullopt;
  ArpPacket packet{.request = bytes[7] == 1,
                   .sender_mac = mac_at(bytes, 8),
                   .sender_ip = number_at(bytes, 14, 4),
                   .target_ip = number_at(bytes, 24, 4),
                   .from_node = bytes.substr(arp_bytes).starts_with(node_mark)};
  const uint32_t state = number_at(bytes, 23, 1);
  if (!packet.request)
    packet.target_mac = mac_at(bytes, 18);
  else if (bytes.substr(18).starts_with(probe_mark) && state <= uint32_t(ProbeSender::owner))
    packet.probe_sender = static_cast<ProbeSender>(state);
  return packet;
}

std::optional<TcpSegment> parse_segment(std::string_view bytes) {
  if (bytes.size() < header_bytes_min || number_at(bytes, 0, 1) >> 4 != 4) return std::nullopt;
  const size_t tcp = ip_header_bytes(bytes);
  const bool fragment = number_at(bytes, 6, 2) & 0x3fff;
  if (bytes[9] != tcp_protocol || fragment || tcp < header_bytes_min ||
      bytes.size() < tcp + header_bytes_min)
    return std::nullopt;
  const uint32_t flags = number_at(bytes, tcp + 13, 1);
  return TcpSegment{{number_at(bytes, 12, 4), uint16_t(number_at(bytes, tcp, 2))},
                    {number_at(bytes, 16, 4), uint16_t(number_at(bytes, tcp + 2, 2))},
                    (flags & (tcp_syn | tcp_ack | tcp_rst | tcp_fin)) == tcp_syn,
                    (flags & (tcp_fin | tcp_rst)) != 0};
}

std::optional<std::string> with_tcp_checksum(std::string_view bytes) {
  if (!parse_segment(bytes)) return std::nullopt;
  const size_t tcp = ip_header_bytes(bytes), total = number_at(bytes, 2, 2);
  if (total > bytes.size() || total < tcp + header_bytes_min) return std::nullopt;
  std::string packet(bytes.substr(0, total));
  uint32_t pseudo_header = tcp_protocol + (total - tcp);
  for (size_t at = 12; at < 20; at += 2) pseudo_header += number_at(packet, at, 2);
  set_checksum(packet, tcp + 16, tcp, total - tcp, pseudo_header);
  return packet;
}

std::string encode_stray_ack(Address server, Address client) {
  // 40 bytes, which must not be fragmented; a TTL of 64.
  std::string packet("\x45\x00\x00\x28\x00\x00\x40\x00\x40\x06\x00\x00"sv);
  put_number(packet, server.ip, 4);
  put_number(packet, client.ip, 4);
  set_checksum(packet, 10, 0, header_bytes_min, 0);
  put_number(packet, server.port, 2);
  put_number(packet, client.port, 2);
  packet.append(8, '\0');                               // the sequence numbers
  packet.append("\x50\x10\x04\x00\x00\x00\x00\x00"sv);  // ACK, and a window of 1,024
  return *with_tcp_checksum(packet);
}

std::vector<std::string> encode_notice(const ClientNotice& notice) {
  std::vector<std::string> frames;
  size_t next = 0;
  do {
    const size_t count = std::min(notice_changes_max, notice.changes.size() - next);
    std::string& out = frames.emplace_back(notice_mark);
    put_number(out, notice.address, 4);
    put_number(out, notice.replace && next == 0, 1);
    put_number(out, count, 1);
    for (const size_t end = next + count; next < end; ++next) {
      const ClientChange& change = notice.changes[next];
      put_number(out, change.open, 1);
      put_number(out, change.client.ip, 4);
      put_number(out, change.client.port, 2);
      put_mac(out, change.next_hop);
    }
  } while (next < notice.changes.size());
  return frames;
}

std::optional<ClientNotice> parse_notice(std::string_view bytes) {
  if (bytes.size() < notice_header_bytes || !bytes.starts_with(notice_mark)) return std::nullopt;
  const size_t end = notice_header_bytes + number_at(bytes, 11, 1) * change_bytes;
  if (bytes.size() < end) return std::nullopt;
  ClientNotice notice{number_at(bytes, 6, 4), bytes[10] != 0};
  for (size_t at = notice_header_bytes; at < end; at += change_bytes)
    notice.changes.push_back({bytes[at] != 0,
                              {number_at(bytes, at + 1, 4), uint16_t(number_at(bytes, at + 5, 2))},
                              mac_at(bytes, at + 7)});
  return notice;
}

void ApiClients::apply(const ClientChange& change) {
  if (const auto known = ages_.extract(change.client)) by_age_.erase(known.mapped());
  if (!change.open) return;
  // Anybody who reaches the API address can fill the list.
  if (ages_.size() == api_clients_max)
    ages_.erase(by_age_.extract(by_age_.begin()).mapped().client);
  by_age_[++opened_] = change;
  ages_[change.client] = opened_;
}

void ApiClients::apply(const ClientNotice& notice) {
  if (notice.replace) *this = {};
  for (const auto& change : notice.changes) apply(change);
}

std::vector<ClientChange> ApiClients::all() const {
  std::vector<ClientChange> open;
  for (const auto& [age, change] : by_age_) open.push_back(change);
  return open;
}

}  // namespace shoal::network
