#include "actors/cluster/membership/tokens.hpp"

#include <sstream>

#include "actors/cluster/rules/document_writer.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/model/values/time.hpp"

namespace shoal::cluster {
namespace {

constexpr size_t token_id_length = 8;
constexpr size_t token_secret_length = 40;

struct NewToken {
  JoinToken secret;
  StoredToken stored;
};

Result<NewToken> new_token(const ClusterContext& cluster, Duration lifetime, JoinRole role) {
  const auto state = cluster.snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(cluster));
  if (valid_tokens(state, validity).size() >= join_tokens_max)
    return Status(Code::conflict, "there are too many join tokens; use `shoal token revoke`");
  const JoinToken token{cluster.setup.identity.secrets.cluster, tls::random_token(token_id_length),
                        tls::random_token(token_secret_length), validity.issuer};
  return NewToken{token,
                  {tls::sha256_hex(token.secret), validity.now + lifetime, validity.issuer, role}};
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
  commit_token(cluster, plan_token(token.secret.id, token.stored), log_success, std::move(answer),
               std::move(reply));
}

void describe_token(json::Writer& out, const std::string& id, const StoredToken& token) {
  member(out, "id", id);
  member(out, "role", join_role_name(token.role));
  member(out, "expires", api::Time::from_unix_ns(to_unix_ns(token.expires)).to_string());
}

Status create_token(const ClusterContextPtr& cluster, const std::string& role_text, int64_t seconds,
                    const Reply<Bytes>& reply) {
  const auto role = parse_join_role(role_text);
  if (!role) return {Code::bad_request, "the role of a token is node, edge or witness"};
  if (seconds < 1 || seconds > join_token_life_max / std::chrono::seconds(1))
    return {Code::bad_request, "the lifetime of a token must be between 1s and 365d"};
  SHOAL_ASSIGN(const auto token, new_token(*cluster, std::chrono::seconds(seconds), *role));
  json::Writer out;
  out.begin_object();
  member(out, "token", print_token(token.secret));
  describe_token(out, token.secret.id, token.stored);
  member(out, "join", cluster->setup.self.host + ":" + std::to_string(cluster->setup.self.port));
  out.end_object();
  store_token(cluster, token, Bytes::copy(out.view()), reply);
  return {};
}

Status list_tokens(const ClusterContext& cluster, const Reply<Bytes>& reply) {
  const auto state = cluster.snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(cluster));
  json::Writer out;
  out.begin_array();
  for (const auto& [id, token] : valid_tokens(state, validity)) {
    out.begin_object();
    describe_token(out, id, token);
    out.end_object();
  }
  out.end_array();
  reply.answer(Bytes::copy(out.view()));
  return {};
}

// Returns an error, or takes care of the reply.
Status start_token_request(const ClusterContextPtr& cluster, const std::string& request,
                           const Reply<Bytes>& reply) {
  std::istringstream words(request);
  std::string verb, subject;
  int64_t seconds = 0;
  words >> verb >> subject >> seconds;
  if (verb == "create") return create_token(cluster, subject, seconds, reply);
  if (verb == "list") return list_tokens(*cluster, reply);
  if (verb != "revoke") return {Code::bad_request, "expected create, list or revoke"};
  SHOAL_ASSIGN(auto transaction, plan_revocation(cluster->snapshot(), subject));
  const auto log_success = [subject] { log_info("join_token_revoked", {{"id", subject}}); };
  commit_token(cluster, std::move(transaction), log_success, Bytes(), reply);
  return {};
}

}  // namespace

Result<JoinKey> join_key_of(const ClusterContext& cluster) {
  const auto& setup = cluster.setup;
  return JoinKey::of(setup.data_key ? setup.data_key() : setup.identity.secrets.data_key);
}

Result<TokenValidity> token_validity(const ClusterContext& cluster) {
  SHOAL_ASSIGN(const auto key, join_key_of(cluster));
  return TokenValidity{key.issuer(), cluster.setup.clock->wall()};
}

void make_token(const ClusterContextPtr& cluster, Duration lifetime, JoinRole role,
                Reply<std::string> reply) {
  const auto token = new_token(*cluster, lifetime, role);
  if (!token.ok()) return reply.answer(token.status());
  store_token(cluster, *token, print_token(token->secret), std::move(reply));
}

void serve_tokens(const ClusterContextPtr& cluster, const Bytes& request, Reply<Bytes> reply) {
  if (cluster->witness())
    return reply.answer(Status(Code::conflict, "a witness has no tokens; ask another node"));
  cluster->setup.catch_up(Reply<Done>(
      [cluster, text = std::string(request.view()), reply](const Result<Done>& current) {
        const Status status =
            current.ok() ? start_token_request(cluster, text, reply) : current.status();
        if (!status.ok()) reply.answer(status);
      }));
}

}  // namespace shoal::cluster
