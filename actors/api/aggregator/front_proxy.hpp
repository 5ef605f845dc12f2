#pragma once
// FrontProxy is the identity with which nodes call aggregated API servers. These servers trust the
// user in the X-Remote-* headers of a client with this certificate. It therefore has a CA of its
// own, which never signs requests of users. Every node derives the key of this CA from a secret of
// the cluster, so nothing more has to be stored or distributed. Thread safe.

#include <functional>
#include <map>
#include <optional>

#include "actors/api/access/auth/caller.hpp"
#include "actors/net/http/message.hpp"
#include "actors/net/tls/authority.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::aggregator {

class FrontProxy {
 public:
  using Entries = std::map<std::string, std::string>;

  // If the secret changes, so does the CA.
  explicit FrontProxy(std::function<std::string()> secret) : secret_(std::move(secret)) {}

  // Returns the client certificate, which is renewed when it is due.
  Result<tls::KeyPair> certificate(WallTime now);
  // Returns the desired data of the ConfigMap extension-apiserver-authentication, given its current
  // data.
  Result<Entries> publish(Entries published, const std::string& client_ca_pem, WallTime now);

  static void add_user(const api::Caller& caller, http::Headers& headers);

 private:
  Status derive_authority(WallTime now) REQUIRES(mutex_);

  const std::function<std::string()> secret_;
  Mutex mutex_;
  std::string derived_from_ GUARDED_BY(mutex_);
  std::optional<tls::Authority> authority_ GUARDED_BY(mutex_);
  std::string authority_pem_ GUARDED_BY(mutex_);
  std::optional<tls::Certificate> issued_ GUARDED_BY(mutex_);
  tls::KeyPair pair_ GUARDED_BY(mutex_);
};

}  // namespace shoal::aggregator
