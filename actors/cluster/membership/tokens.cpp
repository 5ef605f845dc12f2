#include "actors/cluster/membership/tokens.hpp"

#include <sstream>

#include "actors/cluster/rules/document_writer.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/model/values/time.hpp"

namespace shoal::cluster {
namespace {

constexpr size_t token_id_length = 8;
constexpr size_t token_secret_length = 40;

struct NewToken {
  JoinToken secret;
  StoredToken stored;
};

Result<NewToken> new_token(const Core& core, Duration lifetime, JoinRole role) {
  const auto state = core.snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(core));
  if (valid_tokens(state, validity).size() >= join_tokens_max)
    return Status(Code::conflict, "there are too many join tokens; use `shoal token revoke`");
  const JoinToken token{core.setup.identity.secrets.cluster, tls::random_token(token_id_length),
                        tls::random_token(token_secret_length), validity.issuer};
  return NewToken{token,
                  {tls::sha256_hex(token.secret), validity.now + lifetime, validity.issuer, role}};
}

// Answers with `value` when the transaction is committed, and then logs `event`.
template <class T>
void commit_token(const CorePtr& core, log::Transaction transaction, std::string event, T value,
                  Reply<T> reply) {
  core->propose(std::move(transaction), write_timeout,
                [core, event, value, reply](Result<store::Outcome> outcome) {
                  if (!outcome.ok()) return reply.answer(outcome.status());
                  if (!outcome->committed()) return reply.answer(store::to_status(*outcome));
                  core->setup.log(event);
                  reply.answer(value);
                });
}

template <class T>
void store_token(const CorePtr& core, const NewToken& token, T answer, Reply<T> reply) {
  commit_token(core, plan_token(token.secret.id, token.stored),
               "event=join_token_created id=" + token.secret.id +
                   " role=" + std::string(join_role_name(token.stored.role)),
               std::move(answer), std::move(reply));
}

void describe_token(json::Writer& out, const std::string& id, const StoredToken& token) {
  member(out, "id", id);
  member(out, "role", join_role_name(token.role));
  member(out, "expires", api::Time::from_unix_ns(to_unix_ns(token.expires)).to_string());
}

Status create_token(const CorePtr& core, const std::string& role_text, int64_t seconds,
                    const Reply<Bytes>& reply) {
  const auto role = parse_join_role(role_text);
  if (!role) return {Code::bad_request, "the role of a token is node, edge or witness"};
  if (seconds < 1 || seconds > join_token_life_max / std::chrono::seconds(1))
    return {Code::bad_request, "the lifetime of a token must be between 1s and 365d"};
  SHOAL_ASSIGN(const auto token, new_token(*core, std::chrono::seconds(seconds), *role));
  json::Writer out;
  out.begin_object();
  member(out, "token", print_token(token.secret));
  describe_token(out, token.secret.id, token.stored);
  member(out, "join", core->setup.self.host + ":" + std::to_string(core->setup.self.port));
  out.end_object();
  store_token(core, token, Bytes::copy(out.view()), reply);
  return {};
}

Status list_tokens(const Core& core, const Reply<Bytes>& reply) {
  const auto state = core.snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(core));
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
Status start_token_request(const CorePtr& core, const std::string& request,
                           const Reply<Bytes>& reply) {
  std::istringstream words(request);
  std::string verb, subject;
  int64_t seconds = 0;
  words >> verb >> subject >> seconds;
  if (verb == "create") return create_token(core, subject, seconds, reply);
  if (verb == "list") return list_tokens(*core, reply);
  if (verb != "revoke") return {Code::bad_request, "expected create, list or revoke"};
  SHOAL_ASSIGN(auto transaction, plan_revocation(core->snapshot(), subject));
  commit_token(core, std::move(transaction), "event=join_token_revoked id=" + subject, Bytes(),
               reply);
  return {};
}

}  // namespace

Result<JoinKey> join_key_of(const Core& core) {
  const auto& setup = core.setup;
  return JoinKey::of(setup.data_key ? setup.data_key() : setup.identity.secrets.data_key);
}

Result<TokenValidity> token_validity(const Core& core) {
  SHOAL_ASSIGN(const auto key, join_key_of(core));
  return TokenValidity{key.issuer(), core.setup.clock->wall()};
}

void make_token(const CorePtr& core, Duration lifetime, JoinRole role, Reply<std::string> reply) {
  const auto token = new_token(*core, lifetime, role);
  if (!token.ok()) return reply.answer(token.status());
  store_token(core, *token, print_token(token->secret), std::move(reply));
}

void serve_tokens(const CorePtr& core, const Bytes& request, Reply<Bytes> reply) {
  if (core->witness())
    return reply.answer(Status(Code::conflict, "a witness has no tokens; ask another node"));
  core->setup.catch_up(Reply<Done>([core, text = std::string(request.view()),
                                    reply](const Result<Done>& current) {
    const Status status = current.ok() ? start_token_request(core, text, reply) : current.status();
    if (!status.ok()) reply.answer(status);
  }));
}

}  // namespace shoal::cluster
