#include "actors/cluster/rules/join_token.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/cluster/rules/cluster.capnp.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {
namespace {

constexpr std::string_view token_head = "shoal-join-1", prepared_token_head = "shoal-join-2";
constexpr std::string_view prepared_head = "shoal-prepared-1";
constexpr std::string_view witness_ending = ".witness";
constexpr size_t issuer_digits = 64;
constexpr std::string_view join_role_names[] = {"node", "worker", "witness"};

bool is_word(std::string_view text) {
  auto plain = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'); };
  return !text.empty() && text.size() <= 128 && std::all_of(text.begin(), text.end(), plain);
}

std::optional<WallTime> parse_expiry(std::string_view seconds) {
  const auto number = parse_integer<uint32_t>(seconds);
  if (!number) return std::nullopt;
  return WallTime(std::chrono::seconds(*number));
}

Result<StoredToken> if_valid(const store::ObjectPtr& object, const TokenValidity& validity) {
  if (!object) return token_refused();
  auto token = decode_stored_token(store::body_of(*object));
  if (!token.ok() || token->expires <= validity.now || token->issuer != validity.issuer)
    return token_refused();
  return token;
}

log::Precondition require_unchanged(const store::Snapshot& state, const std::string& key) {
  if (const auto object = state.get(key))
    return log::precondition::AtRevision{key, object->revision};
  return log::precondition::Absent{key};
}

void delete_token(log::Transaction& transaction, const store::ObjectPtr& object) {
  transaction.preconditions.push_back(log::precondition::AtRevision{object->key, object->revision});
  transaction.writes.push_back({.key = object->key, .uid = object->uid});
}

}  // namespace

std::string_view join_role_name(JoinRole role) {
  return join_role_names[static_cast<size_t>(role)];
}

std::optional<JoinRole> parse_join_role(std::string_view name) {
  const auto* found = std::ranges::find(join_role_names, name);
  if (found == std::end(join_role_names)) return std::nullopt;
  return static_cast<JoinRole>(found - join_role_names);
}

std::string print_token(const JoinToken& token) {
  const auto& until = token.prepared_until;
  std::string out(until ? prepared_token_head : token_head);
  const std::string first = until ? std::to_string(unix_seconds(*until)) : token.cluster;
  for (const auto& part : {first, token.id, token.secret, token.issuer}) out += "." + part;
  if (token.for_witness) out += witness_ending;
  return out;
}

Result<JoinToken> parse_token(std::string_view text) {
  const Status malformed(Code::bad_request,
                         "this is not a join token of shoal; `shoal token create` prints one");
  if (text.size() > join_token_max) return malformed;
  text = trim(text);
  const bool for_witness = text.ends_with(witness_ending);
  if (for_witness) text.remove_suffix(witness_ending.size());
  const auto parts = split_at(text, '.');
  if (parts.size() != 5 || parts[4].size() != issuer_digits ||
      !std::all_of(parts.begin() + 1, parts.end(), is_word))
    return malformed;
  const auto until = parts[0] == prepared_token_head ? parse_expiry(parts[1]) : std::nullopt;
  if (parts[0] != token_head && !until) return malformed;
  return JoinToken{std::string(until ? "" : parts[1]),
                   std::string(parts[2]),
                   std::string(parts[3]),
                   std::string(parts[4]),
                   for_witness,
                   until};
}

std::string print_prepared(const PreparedToken& token) {
  return fmt::format("{}.{}.{}.{}.{}.{}", prepared_head, unix_seconds(token.expires), token.id,
                     token.hash, join_role_name(token.role), token.seed);
}

Result<PreparedToken> parse_prepared(std::string_view line) {
  const Status malformed(Code::bad_request,
                         "this is not a file of tokens; `shoal token prepare FILE` writes one");
  const auto parts = split_at(trim(line), '.');
  if (parts.size() != 6 || parts[0] != prepared_head ||
      !std::all_of(parts.begin() + 1, parts.end(), is_word))
    return malformed;
  const auto expires = parse_expiry(parts[1]);
  const auto role = parse_join_role(parts[4]);
  if (!expires || !role || parts[5].size() != prepared_seed_length) return malformed;
  return PreparedToken{*expires, std::string(parts[2]), std::string(parts[3]), *role,
                       std::string(parts[5])};
}

std::string token_key(std::string_view id) {
  return std::string(tokens_prefix) + std::string(id);
}

Bytes encode(const StoredToken& token) {
  return mail::encode(token).bytes;
}

Result<StoredToken> decode_stored_token(const Bytes& bytes) {
  return mail::decode<StoredToken>(bytes);
}

Status token_refused() {
  return {Code::unauthorized,
          "the join token is wrong or has expired, was revoked, or is older than the last rotation "
          "of keys; run `shoal token create` on any node"};
}

Result<StoredToken> valid_token(const store::Snapshot& state, std::string_view id,
                                const TokenValidity& validity) {
  return if_valid(is_word(id) ? state.get(token_key(id)) : nullptr, validity);
}

std::map<std::string, StoredToken> valid_tokens(const store::Snapshot& state,
                                                const TokenValidity& validity) {
  std::map<std::string, StoredToken> tokens;
  state.scan(tokens_prefix, "", [&](const store::ObjectPtr& object) {
    if (auto token = if_valid(object, validity); token.ok())
      tokens.emplace(object->key.substr(tokens_prefix.size()), std::move(*token));
    return true;
  });
  return tokens;
}

log::Transaction plan_token(const store::Snapshot& state, const std::string& id,
                            const StoredToken& token) {
  log::Transaction transaction;
  transaction.preconditions.push_back(require_unchanged(state, token_key(id)));
  transaction.writes.push_back({.key = token_key(id), .uid = id, .body = encode(token)});
  return transaction;
}

Result<log::Transaction> plan_revocation(const store::Snapshot& state, std::string_view id) {
  const auto object = is_word(id) ? state.get(token_key(id)) : nullptr;
  if (!object)
    return Status(Code::not_found, "there is no join token with this id; see `shoal token list`");
  log::Transaction transaction;
  delete_token(transaction, object);
  return transaction;
}

log::Transaction plan_token_cleanup(const store::Snapshot& state, const TokenValidity& validity) {
  log::Transaction transaction;
  state.scan(tokens_prefix, "", [&](const store::ObjectPtr& object) {
    if (!if_valid(object, validity).ok()) delete_token(transaction, object);
    return transaction.writes.size() < tokens_dropped_max;
  });
  return transaction;
}

void require_token(log::Transaction& transaction, const store::Snapshot& state,
                   std::string_view id) {
  transaction.preconditions.push_back(require_unchanged(state, token_key(id)));
  transaction.preconditions.push_back(require_unchanged(state, std::string(keys_record_key)));
}

}  // namespace shoal::cluster
