#include "tools/machines/install/member_search.hpp"

#include <fmt/format.h>
#include <netdb.h>

#include <map>

namespace shoal::install {
namespace {

// A member answers only a few strangers in each second, and many machines may be waiting.
constexpr Duration search_round_gap = 1s;

// Why each address has not accepted the token, by HOST:PORT.
using Refusals = std::map<std::string, Status>;

std::optional<cluster::Welcome> ask_each_member(const std::vector<PeerAddress>& members,
                                                const cluster::JoinToken& token,
                                                Refusals& refusals) {
  for (const PeerAddress& member : members) {
    const auto addresses = resolve_member(member);
    if (!addresses.ok()) {
      refusals[member.host] = addresses.status();
      continue;
    }
    for (const PeerAddress& at : *addresses) {
      auto welcome = cluster::ask_before_joining(at, token, system_clock());
      if (welcome.ok()) return std::move(*welcome);
      refusals[fmt::format("{}:{}", at.host, at.port)] = welcome.status();
    }
  }
  return std::nullopt;
}

}  // namespace

Result<std::vector<PeerAddress>> resolve_member(const PeerAddress& member) {
  addrinfo hints = {}, *found = nullptr;
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  if (const int error = getaddrinfo(member.host.c_str(), nullptr, &hints, &found); error != 0)
    return Status(Code::unavailable,
                  fmt::format("cannot resolve {}: {}", member.host, gai_strerror(error)));
  std::vector<PeerAddress> addresses;
  for (const addrinfo* each = found; each; each = each->ai_next) {
    const auto* address = reinterpret_cast<const sockaddr_in*>(each->ai_addr);
    addresses.push_back({"", print_ipv4(ntohl(address->sin_addr.s_addr)), member.port});
  }
  freeaddrinfo(found);
  return addresses;
}

Result<cluster::Welcome> await_member(const std::vector<PeerAddress>& members,
                                      const cluster::JoinToken& token, Duration timeout,
                                      const ProgressCallback& say) {
  std::optional<cluster::Welcome> welcome;
  std::string reasons;
  const bool in_time = client::poll_until(timeout, search_round_gap, [&] {
    Refusals refusals;
    welcome = ask_each_member(members, token, refusals);
    if (welcome) return true;
    const std::string before = std::exchange(reasons, "");
    bool is_final = true;
    for (const auto& [address, why] : refusals) {
      reasons += fmt::format("\n  {}: {}", address, why.message());
      is_final &= why.code() != Code::unavailable;
    }
    if (!is_final && reasons != before) say("waiting for a member:" + reasons);
    return is_final;
  });
  if (welcome) return std::move(*welcome);
  if (in_time) return Status(Code::forbidden, "no member accepts the token:" + reasons);
  return Status(Code::timeout,
                fmt::format("no member has accepted the token within {}s. Check that a node runs "
                            "there, and that no firewall blocks the port:{}",
                            timeout / 1s, reasons));
}

}  // namespace shoal::install
