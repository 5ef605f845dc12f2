#include "actors/cluster/membership/tokens.hpp"

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::cluster {
namespace {

struct NewToken {
  JoinToken secret;
  StoredToken stored;
};

Result<TokenValidity> validity_of_new_token(const ClusterContext& cluster) {
  SHOAL_TRY(cluster.setup.comparison->check_clock());
  const auto state = cluster.snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(cluster));
  if (valid_tokens(state, validity).size() >= join_tokens_max)
    return Status(Code::conflict, "there are too many join tokens; use `shoal token revoke`");
  return validity;
}

Result<NewToken> new_token(const ClusterContext& cluster, Duration lifetime, JoinRole role) {
  SHOAL_ASSIGN(const auto validity, validity_of_new_token(cluster));
  const JoinToken token{cluster.setup.identity.secrets.cluster, tls::random_token(token_id_length),
                        tls::random_token(token_secret_length), validity.issuer,
                        role == JoinRole::witness};
  return NewToken{token,
                  {sha256_hex(token.secret), validity.now + lifetime, validity.issuer, role}};
}

// Answers with `value` when the transaction is committed, after it has called `log_success`.
template <class T>
void commit_token(const ClusterContextPtr& cluster, log::Transaction transaction,
                  std::function<void()> log_success, T value, Reply<T> reply) {
  cluster->propose(std::move(transaction), write_timeout,
                   [log_success, value, reply](Result<store::Outcome> outcome) {
                     if (!outcome.ok()) return reply.answer(outcome.status());
                     if (!outcome->committed()) return reply.answer(store::to_status(*outcome));
                     log_success();
                     reply.answer(value);
                   });
}

template <class T>
void store_token(const ClusterContextPtr& cluster, const NewToken& token, T answer,
                 Reply<T> reply) {
  const auto log_success = [id = token.secret.id, role = token.stored.role] {
    log_info("join_token_created", {{"id", id}, {"role", join_role_name(role)}});
  };
  commit_token(cluster, plan_token(cluster->snapshot(), token.secret.id, token.stored), log_success,
               std::move(answer), std::move(reply));
}

// These return an error, or take care of the reply.
Status start_token_request(const ClusterContextPtr& cluster, const CreateToken& request) {
  if (request.lifetime_s < 1 || request.lifetime_s > join_token_life_max / std::chrono::seconds(1))
    return {Code::bad_request, "the lifetime of a token must be between 1s and 365d"};
  if (!request.pin.empty() &&
      (request.pin.size() != 2 * pin_bytes ||
       request.pin.find_first_not_of("0123456789abcdef") != std::string::npos))
    return {Code::bad_request, "the pin of a key has 64 lower-case hexadecimal digits"};
  SHOAL_ASSIGN(auto token,
               new_token(*cluster, std::chrono::seconds(request.lifetime_s), request.role));
  token.stored.pin = request.pin;
  const Member& self = cluster->setup.self;
  const CreatedToken created{print_token(token.secret),
                             {token.secret.id, token.stored.role, token.stored.expires},
                             self.address().host + ":" + std::to_string(self.port)};
  store_token(cluster, token, created, request.reply);
  return {};
}

// The seed is not stored, so the token ends with the join key that it has endorsed.
Status start_token_request(const ClusterContextPtr& cluster, const ImportToken& request) {
  SHOAL_ASSIGN(const auto prepared, parse_prepared(request.prepared));
  SHOAL_ASSIGN(const auto validity, validity_of_new_token(*cluster));
  if (prepared.expires <= validity.now)
    return {Code::expired, "the token " + prepared.id + " has expired"};
  const WallTime expires = std::min<WallTime>(prepared.expires, validity.now + join_token_life_max);
  NewToken token{{}, {prepared.hash, expires, validity.issuer, prepared.role}};
  token.secret.id = prepared.id;
  SHOAL_ASSIGN(token.stored.endorsement,
               endorse(prepared, cluster->setup.identity.secrets.cluster, validity.issuer));
  store_token(cluster, token, ListedToken{prepared.id, prepared.role, expires}, request.reply);
  return {};
}

Status start_token_request(const ClusterContextPtr& cluster, const ListTokens& request) {
  const auto state = cluster->snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(*cluster));
  std::vector<ListedToken> listed;
  for (const auto& [id, token] : valid_tokens(state, validity))
    listed.push_back({id, token.role, token.expires});
  request.reply.answer(std::move(listed));
  return {};
}

Status start_token_request(const ClusterContextPtr& cluster, const RevokeToken& request) {
  SHOAL_ASSIGN(auto transaction, plan_revocation(cluster->snapshot(), request.id));
  const auto log_success = [id = request.id] { log_info("join_token_revoked", {{"id", id}}); };
  commit_token(cluster, std::move(transaction), log_success, Done{}, request.reply);
  return {};
}

template <class Request>
void serve_when_current(const ClusterContextPtr& cluster, const Request& request) {
  if (cluster->witness())
    return request.reply.answer(
        Status(Code::conflict, "a witness has no tokens; ask another node"));
  cluster->setup.catch_up(Reply<Done>([cluster, request](const Result<Done>& current) {
    const Status status = current.ok() ? start_token_request(cluster, request) : current.status();
    if (!status.ok()) request.reply.answer(status);
  }));
}

}  // namespace

Result<JoinKey> join_key_of(const ClusterContext& cluster) {
  const auto& setup = cluster.setup;
  return JoinKey::of(setup.data_key ? setup.data_key() : setup.identity.secrets.data_key);
}

Result<TokenValidity> token_validity(const ClusterContext& cluster) {
  SHOAL_ASSIGN(const auto key, join_key_of(cluster));
  return TokenValidity{key.issuer(), cluster.setup.comparison->wall()};
}

void make_token(const ClusterContextPtr& cluster, Duration lifetime, JoinRole role,
                Reply<std::string> reply) {
  const auto token = new_token(*cluster, lifetime, role);
  if (!token.ok()) return reply.answer(token.status());
  store_token(cluster, *token, print_token(token->secret), std::move(reply));
}

void serve_tokens(const ClusterContextPtr& cluster, const CreateToken& request) {
  serve_when_current(cluster, request);
}

void serve_tokens(const ClusterContextPtr& cluster, const ImportToken& request) {
  serve_when_current(cluster, request);
}

void serve_tokens(const ClusterContextPtr& cluster, const ListTokens& request) {
  serve_when_current(cluster, request);
}

void serve_tokens(const ClusterContextPtr& cluster, const RevokeToken& request) {
  serve_when_current(cluster, request);
}

}  // namespace shoal::cluster
