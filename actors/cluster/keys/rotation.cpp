#include "actors/cluster/keys/rotation.hpp"

#include <algorithm>
#include <cstdlib>
#include <set>

#include "actors/cluster/backup/rules/settings.hpp"
#include "actors/cluster/keys/envelope.hpp"
#include "actors/cluster/rules/member.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/sealing/sealing.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::keys {
namespace {

constexpr std::string_view public_keys_prefix = "shoal.dev/publickeys/";
constexpr size_t envelopes_per_step_max = 128;

// Writes an object unless it has changed since `state`. Without a body, deletes it.
log::Transaction replacement(const store::Snapshot& state, const std::string& key,
                             std::optional<Bytes> body) {
  log::Transaction transaction;
  if (const auto old = state.get(key))
    transaction.preconditions.push_back(log::precondition::AtRevision{key, old->revision});
  else
    transaction.preconditions.push_back(log::precondition::Absent{key});
  transaction.writes.push_back({.key = key, .uid = key, .body = std::move(body)});
  return transaction;
}

std::string published_key(const store::Snapshot& state, const NodeName& node) {
  const auto object = state.get(std::string(public_keys_prefix) + node);
  return object ? std::string(store::body_of(*object).view()) : std::string();
}

std::vector<cluster::Member> without_envelope(const store::Snapshot& state,
                                              const KeyRecord& record) {
  std::vector<cluster::Member> lacking;
  for (const auto& [name, member] : cluster::members_of(state))
    if (member.has_replica() && !record.envelopes.contains(member.pin)) lacking.push_back(member);
  return lacking;
}

// Drops the envelopes if they contain another key than the newest. Returns the number of new ones.
size_t add_envelopes(const store::Snapshot& state, const KeySet& keys, KeyRecord& record) {
  if (objects::sealed_with(record.sealed) != objects::data_key_id(keys.data_keys.front()))
    record.envelopes.clear();
  size_t added = 0;
  for (const auto& member : without_envelope(state, record)) {
    const std::string der = published_key(state, member.name);
    if (pin_of(der) != member.pin) continue;
    const auto key = tls::PublicKey::from_der(der);
    const auto envelope = key.ok() ? seal_envelope(*key, keys.data_keys.front()) : key.status();
    if (!envelope.ok()) continue;
    record.envelopes[member.pin] = *envelope;
    if (++added == envelopes_per_step_max) break;
  }
  return added;
}

log::Transaction put_keys(const store::Snapshot& state, KeySet keys, KeyRecord record) {
  record.generation = keys.generation = std::max(keys.generation, record.generation) + 1;
  record.sealed = keys.keyring(0)->seal(record_key, encode(keys)).view();
  return replacement(state, std::string(record_key), encode(record));
}

std::set<uint32_t> ids_of(const KeySet& keys) {
  std::set<uint32_t> ids;
  for (const auto& key : keys.data_keys) ids.insert(objects::data_key_id(key));
  return ids;
}

// Returns the ids of the data keys that encrypt a Secret or the cluster's recovery key.
std::set<uint32_t> needed_ids(const store::Snapshot& state, const KeySet& keys) {
  std::set<uint32_t> ids;
  state.scan(secrets_prefix, "", [&](const store::ObjectPtr& secret) {
    if (const auto id = objects::sealed_with(store::body_of(*secret).view())) ids.insert(*id);
    return true;
  });
  const auto cache = std::make_shared<objects::Cache>();
  cache->use(keys.keyring(0));
  const objects::ReadCheck reads;
  const auto recovery_key =
      objects::View(state, cache).get<core::Secret>(backup::objects_namespace, backup::key_secret);
  if (!reads.status().ok()) return ids_of(keys);
  if (const std::string* id = recovery_key ? recovery_key->data.get(needed_key_entry) : nullptr)
    ids.insert(static_cast<uint32_t>(std::strtoul(id->c_str(), nullptr, 10)));
  return ids;
}

// Drops the oldest keys that nothing needs, until data_keys_max are left.
void drop_spare_keys(const store::Snapshot& state, KeySet& keys) {
  auto& all = keys.data_keys;
  if (all.size() <= data_keys_max) return;
  const auto needed = needed_ids(state, keys);
  for (size_t i = all.size() - 1; i > keys.active && all.size() > data_keys_max; --i)
    if (!needed.contains(objects::data_key_id(all[i]))) all.erase(all.begin() + ptrdiff_t(i));
}

void add_data_key(KeySet& keys) {
  const auto taken = ids_of(keys);
  std::string key = keys.data_keys.front();
  while (taken.contains(objects::data_key_id(key)))
    key = tls::random_bytes(objects::data_key_bytes);
  // A key that never became active stays, because the recovery key may be sealed for it. It moves
  // behind the active key, which all versions expect at index 1.
  std::swap(keys.data_keys.front(), keys.data_keys[keys.active]);
  keys.data_keys.insert(keys.data_keys.begin(), std::move(key));
  keys.active = 1;
}

std::string next_ca_step(const KeySet& keys) {
  if (keys.authorities.size() == 1) return "start";
  return keys.signer == 0 ? "switch" : "finish";
}

// Whoever has the old authority's key has the other keys too, so all of them are replaced.
Status add_keys(KeySet& keys, WallTime now) {
  SHOAL_ASSIGN(const auto made, tls::Authority::create("shoal-ca-" + tls::random_token(8), now));
  SHOAL_ASSIGN(const auto token_key, tls::PrivateKey::generate());
  keys.authorities.push_back({made.certificate().to_pem(), made.key().to_pem()});
  keys.token_keys.push_back(token_key.to_pem());
  add_data_key(keys);
  return {};
}

void retire_old_keys(KeySet& keys) {
  keys.authorities = {keys.authorities.back()};
  keys.token_keys = {keys.token_keys.back()};
  keys.signer = 0;
}

// Between separate steps, a thief could use the old keys to obtain new credentials.
Status replace_all_keys(KeySet& keys, WallTime now) {
  SHOAL_TRY(add_keys(keys, now));
  retire_old_keys(keys);
  return {};
}

Status advance_authority(KeySet& keys, std::string_view step, WallTime now) {
  if (const auto next = "ca " + next_ca_step(keys); step != next)
    return {Code::conflict, "this is not the next step; that is `shoal rotate " + next + "`"};
  if (step == "ca start") return add_keys(keys, now);
  if (keys.active > 0)
    return {Code::conflict, "some nodes do not have the new keys yet; see `shoal rotate status`"};
  if (step == "ca finish") retire_old_keys(keys);
  keys.signer = static_cast<uint32_t>(keys.authorities.size() - 1);
  return {};
}

// After a restore without the identity of a node, no member can read the record.
bool is_abandoned(const store::Snapshot& state, const KeyRecord& record) {
  return std::ranges::none_of(cluster::members_of(state), [&](const auto& member) {
    return !member.second.worker && record.envelopes.contains(member.second.pin);
  });
}

}  // namespace

Result<log::Transaction> plan_step(const store::Snapshot& state, const KeySet& keys,
                                   std::string_view step, WallTime now) {
  KeyRecord record = record_of(state);
  if (record.unreadable)
    return Status(Code::internal, "the stored keys cannot be decoded; restore a backup");
  if (record.generation > keys.generation && !is_abandoned(state, record))
    return Status(Code::conflict, "this node does not have the newest keys yet; ask another one");
  KeySet next = keys;
  if (step == "data-key")
    add_data_key(next);
  else if (step == "all")
    SHOAL_TRY(replace_all_keys(next, now));
  else
    SHOAL_TRY(advance_authority(next, step, now));
  drop_spare_keys(state, next);
  add_envelopes(state, next, record);
  if (is_abandoned(state, record))
    return Status(Code::conflict, "no node has published its public key yet; try again");
  return put_keys(state, std::move(next), std::move(record));
}

log::Transaction plan_publication(const store::Snapshot& state, const NodeName& node,
                                  const std::string& public_key) {
  if (published_key(state, node) == public_key) return {};
  const auto members = cluster::members_of(state);
  if (!cluster::find_pin(members, pin_of(public_key))) return {};
  return replacement(state, std::string(public_keys_prefix) + node, Bytes::copy(public_key));
}

log::Transaction plan_cleanup(const store::Snapshot& state) {
  log::Transaction transaction;
  state.scan(public_keys_prefix, "", [&](const store::ObjectPtr& object) {
    if (state.get(cluster::member_key(object->key.substr(public_keys_prefix.size())))) return true;
    transaction = replacement(state, object->key, std::nullopt);
    return false;
  });
  return transaction;
}

// Activation needs no precondition for the members. One that is missing in `state` joins after the
// new key was stored, so it receives that key when it joins.
log::Transaction plan_distribution(const store::Snapshot& state, const KeySet& keys) {
  KeyRecord record = record_of(state);
  if (keys.generation == 0 || record.generation > keys.generation || record.unreadable) return {};
  // A restored snapshot can be older than the files of the node.
  if (record.generation < keys.generation) record.envelopes.clear();
  if (add_envelopes(state, keys, record) > 0) return put_keys(state, keys, std::move(record));
  if (keys.active == 0 || record.envelopes.empty() || !without_envelope(state, record).empty())
    return {};
  KeySet next = keys;
  next.active = 0;
  return put_keys(state, std::move(next), std::move(record));
}

log::Transaction plan_encryption(const store::Snapshot& state, const KeySet& keys,
                                 std::string_view after) {
  const auto keyring = keys.keyring(keys.active);
  const uint32_t active = objects::data_key_id(keys.data_keys[keys.active]);
  log::Transaction transaction;
  size_t bytes = 0;
  state.scan(secrets_prefix, after, [&](const store::ObjectPtr& secret) {
    const Bytes body = store::body_of(*secret);
    if (objects::sealed_with(body.view()) == active) return true;
    const auto text = keyring->open(secret->key, body.view());
    if (!text.ok()) return true;
    transaction.preconditions.push_back(
        log::precondition::AtRevision{secret->key, secret->revision});
    transaction.writes.push_back({.key = secret->key,
                                  .uid = secret->uid,
                                  .flags = secret->flags,
                                  .indexes = secret->indexes,
                                  .encoding = log::Encoding::encrypted,
                                  .body = keyring->seal(secret->key, *text)});
    bytes += body.size();
    return transaction.writes.size() < batch_secrets_max && bytes < batch_bytes_max;
  });
  return transaction;
}

RotationStatus rotation_status(const store::Snapshot& state, const KeySet& keys) {
  const auto known = ids_of(keys);
  RotationStatus status{.data_key = objects::data_key_id(keys.data_keys.front()),
                        .next_ca_step = std::string(next_ca_step(keys)),
                        .ca_bundle = keys.trusted_pem()};
  state.scan(secrets_prefix, "", [&](const store::ObjectPtr& secret) {
    const auto id = objects::sealed_with(store::body_of(*secret).view());
    ++(id == status.data_key       ? status.secrets_current
       : id && known.contains(*id) ? status.secrets_outdated
                                   : status.secrets_unreadable);
    return true;
  });
  const KeyRecord record = record_of(state);
  const bool behind = record.generation > keys.generation && !is_abandoned(state, record);
  if (keys.active > 0 || behind) {
    status.phase = RotationPhase::distributing;
    for (const auto& member : without_envelope(state, record))
      status.waits_for.push_back(member.name);
  } else {
    status.phase = status.secrets_outdated ? RotationPhase::encrypting : RotationPhase::complete;
  }
  return status;
}

}  // namespace shoal::keys
