#include "actors/cluster/identity/identity.hpp"

#include <filesystem>

#include "actors/cluster/identity/ask_to_join.hpp"
#include "actors/cluster/identity/note_files.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/sha256.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::cluster {
namespace {

namespace fs = std::filesystem;
constexpr size_t data_key_bytes = 32;
constexpr size_t noted_members_max = 3;

struct Files {
  std::string directory;
  std::string at(const char* name) const { return directory + "/" + name; }
  bool has(const char* name) const {
    std::error_code error;
    return fs::exists(at(name), error);
  }
};

Status make_private_directory(const std::string& path) {
  std::error_code error;
  fs::create_directories(path, error);
  if (!error) fs::permissions(path, fs::perms::owner_all, error);
  if (error) return {Code::internal, "cannot make " + path + ": " + error.message()};
  return {};
}

Status write_secrets(const Files& files, const Secrets& secrets) {
  SHOAL_TRY(write_private_file(files.at("ca.crt"), secrets.ca_certificate_pem));
  if (secrets.data_key.empty()) return {};  // a witness or a worker does not get it
  SHOAL_TRY(write_private_file(files.at("ca.key"), secrets.ca_key_pem));
  SHOAL_TRY(write_private_file(files.at("service-account.key"), secrets.service_account_key_pem));
  if (!secrets.rotated_keys.empty() || files.has("keys"))
    SHOAL_TRY(save_rotated_keys(files.directory, secrets.rotated_keys));
  return write_private_file(files.at("data.key"), secrets.data_key);
}

Result<Secrets> read_secrets(const Files& files, const std::string& cluster, bool keyless) {
  Secrets secrets{cluster};
  SHOAL_ASSIGN(secrets.ca_certificate_pem, tls::read_private_file(files.at("ca.crt")));
  if (keyless) return secrets;
  SHOAL_ASSIGN(secrets.ca_key_pem, tls::read_private_file(files.at("ca.key")));
  SHOAL_ASSIGN(secrets.service_account_key_pem,
               tls::read_private_file(files.at("service-account.key")));
  SHOAL_ASSIGN(secrets.data_key, tls::read_private_file(files.at("data.key")));
  if (secrets.data_key.size() != data_key_bytes)
    return Status(Code::internal, files.at("data.key") + " is damaged");
  if (files.has("keys")) {
    SHOAL_ASSIGN(secrets.rotated_keys, tls::read_private_file(files.at("keys")));
  }
  return secrets;
}

Result<Secrets> make_secrets(WallTime now) {
  Secrets secrets;
  secrets.cluster = sha256_hex(tls::random_bytes(data_key_bytes)).substr(0, 32);
  SHOAL_ASSIGN(auto authority,
               tls::Authority::create("shoal-ca-" + secrets.cluster.substr(0, 8), now));
  secrets.ca_certificate_pem = authority.certificate().to_pem();
  secrets.ca_key_pem = authority.key().to_pem();
  SHOAL_ASSIGN(auto signer, tls::PrivateKey::generate());
  secrets.service_account_key_pem = signer.to_pem();
  secrets.data_key = tls::random_bytes(data_key_bytes);
  return secrets;
}

// The log of the member that created the cluster may start with a configuration of only itself. If
// this log was lost, a new log must not do so, because this would create a second cluster. The file
// therefore contains the member id of the original log.
raft::Membership founding_membership(const Files& files, MemberId id) {
  raft::Membership membership;
  auto founder = files.has("founder") ? tls::read_private_file(files.at("founder"))
                                      : Result<std::string>(Code::not_found, "");
  if (founder.ok() && *founder == std::to_string(id.value)) membership.voters = {id};
  return membership;
}

Result<Members> known_members(const Files& files) {
  if (!files.has("members")) return Members();
  SHOAL_ASSIGN(auto text, tls::read_private_file(files.at("members")));
  return decode_members(Bytes::copy(text));
}

// Workers do not count, because they can neither vote nor send a state.
size_t others_in_group(const std::string& data_dir, const NodeName& self) {
  const auto known = known_members(Files{data_dir + "/identity"});
  if (!known.ok()) return 0;
  size_t count = 0;
  for (const auto& [name, member] : *known) count += name != self && !member.worker;
  return count;
}

Status check_first_start(const EntryOptions& options) {
  const std::string note = cluster_note_of(options.data_dir);
  std::error_code error;
  if (!fs::is_regular_file(note, error)) return {};
  const auto text = tls::read_private_file(note, tls::Readers::everybody);
  return {Code::conflict,
          options.data_dir + " has no cluster, but this machine was in one with " +
              (text.ok() ? text->substr(0, text->find('\n')) : "other nodes") +
              ". --init would create a second cluster. If a disk is not mounted, mount it. To "
              "return to the cluster, replace --init with --join and --token-file. To create a "
              "new cluster, delete " +
              note};
}

// VERSION is written last, so an interrupted start begins again.
Status found(const EntryOptions& options, const Files& files, WallTime now) {
  SHOAL_TRY(check_first_start(options));
  SHOAL_ASSIGN(auto secrets, make_secrets(now));
  SHOAL_TRY(write_secrets(files, secrets));
  SHOAL_TRY(write_private_file(files.at("founder"), std::to_string(options.self.id.value)));
  SHOAL_TRY(write_private_file(files.at("cluster"), secrets.cluster));
  return log::claim_directory(options.data_dir, secrets.cluster);
}

// A removed replica can join again as a worker.
Status delete_keys(const EntryOptions& options, const Files& files) {
  bool found = false;
  for (const std::string& path :
       {options.data_dir + "/admin.kubeconfig", options.data_dir + "/join-token", files.at("keys"),
        files.at("ca.key"), files.at("service-account.key"), files.at("data.key")}) {
    std::error_code error;
    found |= fs::remove(path, error) && path.starts_with(files.directory);
    if (error) return {Code::internal, "cannot delete " + path + ": " + error.message()};
  }
  if (found)
    log_warning("worker_knew_keys",
                {{"remedy",
                  "this worker has had the keys of the cluster, and has deleted them; run `shoal "
                  "rotate all` on a replica"}});
  return {};
}

Status enter_by_answer(const EntryOptions& options, const Files& files, const JoinToken& token,
                       const JoinAnswer& answer) {
  const auto own = answer.members.find(options.self.name);
  const bool needs_keys = own != answer.members.end() && own->second.has_replica();
  if ((!token.cluster.empty() && answer.cluster != token.cluster) || own == answer.members.end() ||
      (needs_keys && answer.data_key.size() != data_key_bytes))
    return {Code::bad_request,
            "the answer to the join request came from a different cluster than the token"};
  Secrets secrets{answer.cluster, answer.ca_certificate_pem};
  if (needs_keys) {
    secrets = {answer.cluster,    answer.ca_certificate_pem,
               answer.ca_key_pem, answer.service_account_key_pem,
               answer.data_key,   answer.rotated_keys};
    SHOAL_TRY(tls::Authority::from_pem(secrets.ca_certificate_pem, secrets.ca_key_pem));
  }
  if (!answer.issuer.empty()) SHOAL_TRY(save_join_issuer(files.directory, answer.issuer));
  SHOAL_TRY(write_secrets(files, secrets));
  SHOAL_TRY(save_members(files.directory, answer.members));
  SHOAL_TRY(write_private_file(files.at("cluster"), secrets.cluster));
  return log::claim_directory(options.data_dir, secrets.cluster);
}

Status enter_by_token(const EntryOptions& options, const Files& files, const link::NodeKey& key,
                      const JoinToken& token, const Members& known, const Clock& clock) {
  JoinOptions asking{options.self, token, {{options.join, {}}}, options.timeout};
  // After a restore, the pods of a former member still run, so it prefers their addresses.
  const auto* former = options.self.pod_cidr.empty() ? find_pin(known, key.pin) : nullptr;
  if (former) asking.self.pod_cidr = former->pod_cidr;
  auto answer = ask_to_join(asking, key, clock);
  if (former && answer.status().code() == Code::conflict) {
    asking.self.pod_cidr.clear();
    answer = ask_to_join(asking, key, clock);
  }
  SHOAL_TRY(answer);
  return enter_by_answer(options, files, token, *answer);
}

bool awaits_keys(const EntryOptions& options, const Files& files, const Members& known) {
  const auto own = known.find(options.self.name);
  return own != known.end() && own->second.has_replica() && own->second.role_changes > 0 &&
         !files.has("data.key");
}

// Rejoins a cluster. The node is identified by its key. It asks all replicas it knows, and also the
// address in --join, in case all have moved. A witness or a worker could answer with forged keys.
Status rejoin(const EntryOptions& options, const Files& files, const link::NodeKey& key,
              const std::string& cluster, const Members& known, const Clock& clock) {
  JoinToken no_token;
  no_token.cluster = cluster;
  std::vector<MemberAddress> addresses;
  std::vector<KeyPin> pins;
  for (const auto& [name, member] : known) {
    if (name == options.self.name || !member.has_replica()) continue;
    addresses.push_back({member.address(), {member.pin}});
    pins.push_back(member.pin);
  }
  if (options.join.port) addresses.push_back({options.join, pins});
  auto answer = ask_to_join({options.self, no_token, addresses, options.timeout}, key, clock);
  if (answer.ok()) return enter_by_answer(options, files, no_token, *answer);
  const std::string why = awaits_keys(options, files, known)
                              ? "this node was promoted, and no replica gives it the keys: "
                              : "the log of this node was lost, and no member lets it come back: ";
  return {answer.status().code(), why + answer.status().message()};
}

// Whether the node is registered with the member id of this log.
bool registered(const EntryOptions& options, const Files& files, const Members& known) {
  if (!founding_membership(files, options.self.id).voters.empty()) return true;
  auto self = known.find(options.self.name);
  return self != known.end() && self->second.id == options.self.id;
}

// A replica updates its address by writing its own record, and a worker asks a replica to do so. A
// witness rejoins instead.
Status check_role(const EntryOptions& options, const Members& known, bool& moved) {
  auto self = known.find(options.self.name);
  if (self == known.end()) return {};
  const bool was = self->second.witness;
  if (was != options.self.witness)
    return {Code::conflict, options.self.name +
                                (was                   ? " is a witness"
                                 : self->second.worker ? " is a worker"
                                                       : " has a replica") +
                                ": remove it from the cluster and start it with an empty data "
                                "directory to change that"};
  moved = was && self->second.address() != options.self.address();
  return {};
}

// The others know this node by its key. Under a second name, it would be a member that never
// answers.
Status check_name(const EntryOptions& options, const Members& known, const link::NodeKey& key) {
  const auto* own = find_pin(known, key.pin);
  if (!own || own->name == options.self.name) return {};
  return {Code::conflict, options.data_dir + " belongs to the node " + own->name +
                              ": start it with --name " + own->name +
                              ", or join with an empty data directory"};
}

// Reads the cluster's id from VERSION. If the data directory was emptied, reads it from the
// identity, which may be stored elsewhere.
Result<std::optional<std::string>> cluster_to_enter(const EntryOptions& options,
                                                    const Files& files) {
  SHOAL_ASSIGN(auto version, log::read_version(options.data_dir));
  if (version) return std::optional(version->cluster);
  if (!files.has("cluster")) return std::optional<std::string>();
  SHOAL_ASSIGN(auto cluster, tls::read_private_file(files.at("cluster")));
  return std::optional(std::move(cluster));
}

Result<std::optional<JoinToken>> token_of(const EntryOptions& options,
                                          const std::optional<std::string>& cluster) {
  if (!options.join.port || options.token.empty()) return std::optional<JoinToken>();
  SHOAL_ASSIGN(auto token, parse_token(options.token));
  if (cluster && token.prepared_until) token.cluster = *cluster;  // no other cluster will do
  if (cluster && *cluster != token.cluster)
    return Status(Code::forbidden, options.data_dir + " belongs to cluster " + *cluster +
                                       ", the join token to cluster " + token.cluster +
                                       ": use another data directory, or a token of that cluster");
  return std::optional(std::move(token));
}

Status enter(const EntryOptions& options, const Files& files, const link::NodeKey& key,
             const Clock& clock) {
  SHOAL_ASSIGN(auto cluster, cluster_to_enter(options, files));
  if (cluster) SHOAL_TRY(log::claim_directory(options.data_dir, *cluster));
  SHOAL_ASSIGN(auto token, token_of(options, cluster));
  SHOAL_ASSIGN(auto known, known_members(files));
  SHOAL_TRY(check_name(options, known, key));
  bool moved = false;
  SHOAL_TRY(check_role(options, known, moved));
  if (cluster && registered(options, files, known) && !moved && !awaits_keys(options, files, known))
    return {};
  const bool others = others_in_group(options.data_dir, options.self.name) > 0;
  if (cluster && others && token) {
    // After a restore, rejoin() would wait for old members that have not returned yet.
    EntryOptions once = options;
    once.timeout = {};
    if (enter_by_token(once, files, key, *token, known, clock).ok()) return {};
  }
  if (cluster && others) {
    auto back = rejoin(options, files, key, *cluster, known, clock);
    if (back.ok() || !token) return back;
  }
  if (token) return enter_by_token(options, files, key, *token, known, clock);
  SHOAL_TRY(options.token_problem);
  if (options.self.witness) return {Code::invalid, "a witness needs --join and --token-file"};
  if (cluster)
    return {Code::invalid,
            "the log of this node was lost, and it knows no other member: start it with --join "
            "and a join token, and it comes back under its name"};
  if (options.init) return found(options, files, clock.wall());
  return {Code::invalid, options.data_dir +
                             " belongs to no cluster: start with --init to found "
                             "one, or with --join and --token-file to join one"};
}

// DATA/identity must always exist, but may be a link to another disk.
Status place_identity(const EntryOptions& options) {
  const std::string usual = options.data_dir + "/identity";
  if (options.identity_dir.empty()) return make_private_directory(usual);
  SHOAL_TRY(make_private_directory(options.identity_dir));
  std::error_code error;
  const auto target = fs::absolute(options.identity_dir, error);
  if (fs::is_symlink(usual, error)) {
    if (fs::read_symlink(usual, error) == target) return {};
  } else if (!fs::exists(usual, error)) {
    fs::create_directory_symlink(target, usual, error);
    if (!error) return {};
    return {Code::internal, "cannot make " + usual + ": " + error.message()};
  }
  return {Code::conflict, usual + " is not " + target.string() +
                              ": move its contents there, or omit --identity-dir"};
}

}  // namespace

Status save_members(const std::string& identity, const Members& members) {
  return write_private_file(identity + "/members", std::string(encode(members).view()));
}

Status save_cluster_note(const std::string& data_dir, const NodeName& self,
                         const Members& members) {
  std::string others;
  size_t count = 0;
  for (const auto& [name, member] : members)
    if (name != self && count++ < noted_members_max)
      others += (others.empty() ? "" : ", ") + name + " at " + member.host + ":" +
                std::to_string(member.port);
  const std::string note = cluster_note_of(data_dir);
  if (others.empty()) {
    std::error_code error;
    if (fs::is_regular_file(note, error) && !fs::remove(note, error))
      return {Code::internal, "cannot delete " + note + ": " + error.message()};
    return {};
  }
  const auto before = tls::read_private_file(note);
  return before.ok() && *before == others + "\n" ? Status()
                                                 : write_private_file(note, others + "\n");
}

Status save_address(const std::string& identity, const PeerAddress& listening) {
  const std::string path = identity + "/address";
  const std::string text = listening.name + " " +
                           (listening.host == "0.0.0.0" ? "127.0.0.1" : listening.host) + " " +
                           std::to_string(listening.port) + "\n";
  const auto before = tls::read_private_file(path);
  return before.ok() && *before == text ? Status() : write_private_file(path, text);
}

Status save_join_issuer(const std::string& identity, std::string_view issuer) {
  return write_private_file(identity + "/issuer", issuer);
}

Status save_rotated_keys(const std::string& identity, std::string_view keys) {
  return write_private_file(identity + "/keys", keys);
}

Result<Secrets> read_cluster_secrets(const std::string& identity) {
  const Files files{identity};
  SHOAL_ASSIGN(const auto cluster, tls::read_private_file(files.at("cluster")));
  return read_secrets(files, cluster, false);
}

Status save_cluster_secrets(const std::string& identity, const Secrets& secrets) {
  const Files files{identity};
  SHOAL_TRY(make_private_directory(identity));
  SHOAL_TRY(write_secrets(files, secrets));
  return write_private_file(files.at("cluster"), secrets.cluster);
}

// A restored node needs the same keys as a node that joins, so both use the same message.
Bytes encode(const Secrets& secrets) {
  return encode(JoinAnswer{.cluster = secrets.cluster,
                           .ca_certificate_pem = secrets.ca_certificate_pem,
                           .ca_key_pem = secrets.ca_key_pem,
                           .service_account_key_pem = secrets.service_account_key_pem,
                           .data_key = secrets.data_key,
                           .rotated_keys = secrets.rotated_keys});
}

Result<Secrets> decode_secrets(const Bytes& bytes) {
  SHOAL_ASSIGN(const auto answer, decode_join_answer(bytes));
  if (answer.data_key.size() != data_key_bytes)
    return Status(Code::bad_request, "the data key of the cluster is missing");
  return Secrets{answer.cluster,    answer.ca_certificate_pem,
                 answer.ca_key_pem, answer.service_account_key_pem,
                 answer.data_key,   answer.rotated_keys};
}

bool knows_others(const std::string& data_dir, const NodeName& self) {
  return others_in_group(data_dir, self) > 0;
}

bool others_are_a_group(const std::string& data_dir, const NodeName& self) {
  return others_in_group(data_dir, self) > 1;
}

Result<Identity> enter_cluster(const EntryOptions& options, const Clock& clock) {
  Files files{options.data_dir + "/identity"};
  SHOAL_TRY(make_private_directory(options.data_dir));
  SHOAL_TRY(place_identity(options));
  SHOAL_ASSIGN(auto key, link::load_or_make_node_key(files.directory));
  SHOAL_TRY(enter(options, files, key, clock));
  SHOAL_ASSIGN(auto version, log::read_version(options.data_dir));
  if (!version) return Status(Code::internal, "the file VERSION is missing");
  Identity identity;
  SHOAL_ASSIGN(identity.known, known_members(files));
  const Member* own = find_member(identity.known, options.self.id);
  const bool worker = own && own->worker;
  if (worker) SHOAL_TRY(delete_keys(options, files));
  if (worker && files.has("issuer")) {
    SHOAL_ASSIGN(identity.join_issuer, tls::read_private_file(files.at("issuer")));
  }
  SHOAL_ASSIGN(identity.secrets,
               read_secrets(files, version->cluster, worker || options.self.witness));
  identity.first_membership = founding_membership(files, options.self.id);
  identity.key = std::move(key);
  return identity;
}

}  // namespace shoal::cluster
