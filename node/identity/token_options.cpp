// The keys of service account tokens, from the options or from the cluster.

#include <algorithm>

#include "actors/api/token_keys/token_keys.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "node/identity/credentials.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::identity {
namespace {

constexpr std::string_view default_issuer = "https://kubernetes.default.svc.cluster.local";

Status wrong(std::string_view flag, const std::string& path, const Status& why) {
  return {why.code(), "--" + std::string(flag) + ": " + path + ": " + why.message()};
}

Result<tls::PrivateKey> read_signing_key(const std::string& path) {
  SHOAL_ASSIGN(const auto pem, tls::read_private_file(path, tls::Readers::group));
  auto key = tls::PrivateKey::from_pem(pem);
  if (!key.ok()) return wrong("service-account-signing-key-file", path, key.status());
  return key;
}

// The token settings from the options. The files are read only once.
struct TokenOptions {
  std::vector<tls::PublicKey> accepted;
  std::vector<std::string> issuers, audiences;
  std::string key_set_url;
  StaticTokens find_static;

  // Signs with own_keys[signer], and accepts all of them.
  Result<std::shared_ptr<const api::Tokens>> tokens(const std::vector<tls::PrivateKey>& own_keys,
                                                    size_t signer) const {
    api::TokenKeys keys{own_keys.at(signer), accepted, issuers, audiences, key_set_url};
    for (const auto& key : own_keys)
      if (!std::ranges::count(accepted, key.public_key()))
        keys.accepted.push_back(key.public_key());
    return api::make_tokens(keys, find_static);
  }
};

Result<TokenOptions> read_token_options(const options::Options& options) {
  TokenOptions read{.issuers = options.service_account_issuers,
                    .audiences = options.api_audiences,
                    .key_set_url = options.service_account_jwks_uri};
  SHOAL_ASSIGN(read.find_static, read_static_tokens(options.token_auth_file));
  for (const auto& path : options.service_account_key_files) {
    SHOAL_ASSIGN(const auto pem, tls::read_private_file(path, tls::Readers::everybody));
    const auto keys = tls::read_public_keys(pem);
    if (!keys.ok()) return wrong("service-account-key-file", path, keys.status());
    read.accepted.insert(read.accepted.end(), keys->begin(), keys->end());
  }
  if (read.issuers.empty()) read.issuers.emplace_back(default_issuer);
  if (read.key_set_url.empty())
    read.key_set_url = "https://" + options.advertise + ":" +
                       std::to_string(options.listen_api.port) + "/openid/v1/jwks";
  return read;
}

// The Tokens for the newest keys of the cluster. Thread safe.
class ClusterTokens {
 public:
  ClusterTokens(TokenOptions options, std::shared_ptr<const keys::NodeKeys> keys)
      : options_(std::move(options)), keys_(std::move(keys)) {}

  Result<std::shared_ptr<const api::Tokens>> current() {
    Lock lock(mutex_);
    const auto keys = keys_->current();
    if (keys == used_) return tokens_;
    std::vector<tls::PrivateKey> own_keys;
    for (const auto& pem : keys->token_keys) {
      SHOAL_ASSIGN(auto key, tls::PrivateKey::from_pem(pem));
      own_keys.push_back(std::move(key));
    }
    SHOAL_ASSIGN(tokens_, options_.tokens(own_keys, keys->signer));
    used_ = keys;
    return tokens_;
  }

 private:
  const TokenOptions options_;
  const std::shared_ptr<const keys::NodeKeys> keys_;
  Mutex mutex_;
  std::shared_ptr<const keys::KeySet> used_ GUARDED_BY(mutex_);
  std::shared_ptr<const api::Tokens> tokens_ GUARDED_BY(mutex_);
};

// If the new keys cannot be used, the old ones must not stay valid.
std::shared_ptr<const api::Tokens> failing_tokens(const Status& why) {
  auto tokens = std::make_shared<api::Tokens>();
  tokens->sign = [why](const std::string&) { return why; };
  tokens->verify = [why](std::string_view) { return why; };
  return tokens;
}

}  // namespace

Result<std::shared_ptr<const api::Tokens>> open_tokens(const options::Options& options,
                                                       std::shared_ptr<const keys::NodeKeys> keys) {
  SHOAL_ASSIGN(auto read, read_token_options(options));
  if (const auto& path = options.service_account_signing_key_file; !path.empty()) {
    SHOAL_ASSIGN(const auto key, read_signing_key(path));
    return read.tokens({key}, 0);
  }
  const auto cluster = std::make_shared<ClusterTokens>(std::move(read), std::move(keys));
  SHOAL_TRY(cluster->current());
  return api::rotating_tokens([cluster] {
    const auto tokens = cluster->current();
    return tokens.ok() ? *tokens : failing_tokens(tokens.status());
  });
}

}  // namespace shoal::identity
