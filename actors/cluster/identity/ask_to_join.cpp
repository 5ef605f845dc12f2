#include "actors/cluster/identity/ask_to_join.hpp"

#include <future>
#include <thread>

#include "actors/cluster/identity/join_key.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

// First delay before a retry; it then doubles.
constexpr Duration try_again_first = std::chrono::milliseconds(100);
constexpr Duration try_again_max = std::chrono::seconds(1);  // longest delay before a retry
constexpr Duration one_try_max = std::chrono::seconds(5);

Result<Bytes> one_try(Links& links, const PeerAddress& peer, const KeyPin& pin,
                      const Bytes& request) {
  auto answer = std::make_shared<std::promise<Result<Bytes>>>();
  auto future = answer->get_future();
  links.join(peer, pin, request, one_try_max,
             [answer](Result<Bytes> result) { answer->set_value(std::move(result)); });
  if (future.wait_for(one_try_max + std::chrono::seconds(1)) != std::future_status::ready)
    return Status(Code::unavailable, "no answer in time");
  return future.get();
}

// Returns the member at this address, or one that a witness or a worker there names. The node there
// is not trusted yet, so the question does not contain the secret.
Result<MemberAddress> find_certified(Links& links, const PeerAddress& at, const JoinToken& token,
                                     const Bytes& question, bool follow_witness) {
  SHOAL_ASSIGN(const auto answer, one_try(links, at, "", question));
  SHOAL_ASSIGN(const auto introduction, decode_introduction(answer));
  if (is_certified(introduction, token)) return MemberAddress{at, {introduction.pin}};
  Result<MemberAddress> found =
      Status(Code::forbidden, "the node at " + at.host + ":" + std::to_string(at.port) +
                                  " cannot prove that it belongs to the cluster of the join token");
  if (!follow_witness) return found;
  for (const PeerAddress& other : introduction.others) {
    found = find_certified(links, other, token, question, false);
    if (found.status().code() != Code::unavailable) break;
  }
  return found;
}

// A refusal does not end the wait for a prepared token, because the cluster may still import it.
Result<MemberAddress> find_member_for(Links& links, const PeerAddress& at, const JoinToken& token,
                                      const Member& self, WallTime now) {
  if (token.prepared_until && *token.prepared_until <= now)
    return Status(Code::forbidden,
                  "the join token has expired, or the clock of this machine is wrong");
  const Bytes question = encode(JoinRequest{token.id, "", self, {}, true});
  auto found = find_certified(links, at, token, question, true);
  if (found.ok() || !token.prepared_until || found.status().code() == Code::unavailable)
    return found;
  return Status(Code::unavailable, found.status().message() +
                                       ". A prepared token works only after `shoal init --tokens` "
                                       "or `shoal token import`");
}

// The key at an address may belong to any of several members, so all of them are tried.
Result<Bytes> try_address(Links& links, const MemberAddress& address, const Bytes& request) {
  Status last(Code::unavailable, "the key of the node at this address is unknown");
  for (const KeyPin& pin : address.pins) {
    auto answer = one_try(links, address.at, pin, request);
    // Only if the key does not match, the next one can help.
    if (answer.ok() || answer.status().code() != Code::not_found) return answer;
    last = answer.status();
  }
  return last;
}

// A refusal is returned only if no other member accepts the node.
Result<Bytes> try_addresses(Links& links, const std::vector<MemberAddress>& addresses,
                            const Bytes& request) {
  Status refused, away;
  for (const MemberAddress& address : addresses) {
    auto answer = try_address(links, address, request);
    if (answer.ok()) return answer;
    (answer.status().code() == Code::unavailable ? away : refused) = answer.status();
  }
  return away.ok() ? refused : away;
}

}  // namespace

Result<std::unique_ptr<link::RealLinks>> make_join_links(const NodeName& name,
                                                         const std::string& cluster,
                                                         const link::NodeKey& key,
                                                         const std::string& source) {
  link::LinkOptions link;
  link.join_source = source;
  link.name = name;
  link.cluster = cluster;
  link.key = key;
  LinkCallbacks callbacks;
  callbacks.on_frame = [](const NodeName&, Frame) {};
  callbacks.on_up = [](const NodeName&, LinkClass) {};
  callbacks.on_down = [](const NodeName&, LinkClass, LinkDown, const std::string&) {};
  callbacks.is_pinned = [](const KeyPin&) { return NodeName(); };
  return link::make_links(std::move(link), std::move(callbacks));
}

Result<Welcome> ask_before_joining(const PeerAddress& at, const JoinToken& token,
                                   const Clock& clock) {
  SHOAL_ASSIGN(const auto key, link::make_node_key());
  const Member self{.name = "newcomer", .id = MemberId{1}, .pin = key.pin};
  SHOAL_ASSIGN(const auto links, make_join_links(self.name, token.cluster, key));
  SHOAL_ASSIGN(const auto member, find_member_for(*links, at, token, self, clock.wall()));
  // Anybody could have passed the first answer on. This one comes from the certified key.
  const Bytes question = encode(JoinRequest{token.id, token.secret, self, {}, true});
  SHOAL_ASSIGN(const auto answer, try_address(*links, member, question));
  SHOAL_ASSIGN(auto told, decode_introduction(answer));
  Welcome welcome{member.at, token.prepared_until ? told.cluster : token.cluster};
  if (told.tells_settings) welcome.settings = std::move(told.settings);
  return welcome;
}

Result<JoinAnswer> ask_to_join(const JoinOptions& options, const link::NodeKey& key,
                               const Clock& clock) {
  SHOAL_ASSIGN(auto links, make_join_links(options.self.name, options.token.cluster, key));
  JoinRequest reported{options.token.id, options.token.secret, options.self, {}};
  reported.member.pin = key.pin;
  const Bytes request = encode(reported);
  if (request.size() > join_token_max)
    return Status(Code::too_large, "this node's name and addresses are too long to join with");
  auto addresses = options.addresses;
  const auto attempt = [&]() -> Result<Bytes> {
    for (MemberAddress& address : addresses) {
      if (!address.pins.empty()) continue;
      SHOAL_ASSIGN(address, find_member_for(*links, address.at, options.token, reported.member,
                                            clock.wall()));
    }
    auto answer = try_addresses(*links, addresses, request);
    if (answer.status().code() != Code::forbidden) return answer;
    // A worker must connect from the address that it advertises. On a machine with several
    // addresses, the kernel may have chosen another one.
    SHOAL_ASSIGN(const auto bound,
                 make_join_links(options.self.name, options.token.cluster, key, options.self.host));
    auto again = try_addresses(*bound, addresses, request);
    if (again.ok()) return again;
    // Perhaps a router translates all of its addresses.
    JoinRequest hidden = reported;
    hidden.member.behind_nat = true;
    if (auto last = try_addresses(*links, addresses, encode(hidden)); last.ok()) return last;
    if (again.status().code() != Code::unavailable) return again;
    return Status(Code::unavailable, answer.status().message() + " (from " + options.self.host +
                                         ": " + again.status().message() + ")");
  };
  const MonoTime until = clock.mono() + options.timeout;
  std::string last;
  for (Duration pause = try_again_first;;
       pause = next_backoff(try_again_first, try_again_max, pause)) {
    auto answer = attempt();
    if (answer.ok()) return decode_join_answer(*answer);
    if (answer.status().code() != Code::unavailable) return answer.status();
    if (clock.mono() >= until) return answer.status();
    if (last != answer.status().message()) {
      last = answer.status().message();
      log_warning("join_waiting", {{"reason", last}});
    }
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace shoal::cluster
