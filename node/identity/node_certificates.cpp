#include "node/identity/node_certificates.hpp"

#include "actors/api/writes/registry/service_ranges.hpp"
#include "actors/dns/dns_settings.hpp"
#include "node/identity/credentials.hpp"
#include "node/identity/worker_names.hpp"

namespace shoal::identity {
namespace {

// The time that open requests get when an authority is retired. One of them may be the rotation.
constexpr Duration retired_connections_grace = std::chrono::seconds(1);

// Also has the name of the Service kubernetes in the cluster's own domain.
api::ApiSettings settings_to_certify(const objects::View& view) {
  auto settings = api::api_settings_of(view);
  if (const auto domain = dns::cluster_domain_of(view); domain != dns::default_domain)
    settings.names.push_back("kubernetes.default.svc." + domain);
  return settings;
}

struct WorkerAddresses {
  static constexpr std::string_view sources[] = {cluster::members_prefix};
  static WorkerAddresses derive(const objects::View& view) {
    return {worker_addresses(cluster::members_of(view.snapshot()))};
  }
  std::vector<std::string> all;
};

constexpr size_t issued_api_certificate = 1;  // its place in NodeCertificates::certificates_

}  // namespace

options::Options with_api_names(options::Options options, const api::ApiSettings& settings) {
  for (const auto& host : settings.hosts())
    (parse_ipv4(host) ? options.tls_addresses : options.tls_dns_names).push_back(host);
  return options;
}

// A node that has just joined learns the range from its replica, not from its flags.
options::Options with_api_names(options::Options options, const objects::View& view) {
  options.service_range =
      api::cluster_service_range(view, options.service_range.value_or(api::default_service_range));
  return with_api_names(std::move(options), settings_to_certify(view));
}

Status NodeCertificates::open(TlsServers& servers) {
  Lock lock(mutex_);
  std::vector<RenewableCertificate> certificates;
  certificates.emplace_back(
      "the client certificate of this node",
      [this](WallTime now) -> Result<tls::KeyPair> {
        SHOAL_ASSIGN(const auto signer, keys_.authority());
        return node_certificate(signer, options_, now);
      },
      [this](const tls::KeyPair& pair) {
        client_certificate_.publish(pair);
        return Status();
      });
  certificates.push_back(api_certificate(servers, RenewableCertificate::Source::authority));
  if (!options_.tls_cert_file.empty())
    certificates.push_back(api_certificate(servers, RenewableCertificate::Source::file));
  certificates.emplace_back(
      "the administrator's kubeconfig",
      [this](WallTime now) -> Result<tls::KeyPair> {
        SHOAL_ASSIGN(const auto signer, keys_.authority());
        return admin_certificate(signer, now);
      },
      [this, &servers](const tls::KeyPair& pair) {
        return write_admin_kubeconfig(keys_.trusted_pem(), pair, options_, servers.api_port());
      });
  // Stops at the first error: the kubeconfig names the port of a server that has started.
  for (auto& certificate : certificates) SHOAL_TRY(certificate.renew(clock_.wall()));
  certificates_ = std::move(certificates);
  servers_ = &servers;
  return {};
}

void NodeCertificates::close() {
  Lock lock(mutex_);
  certificates_.clear();
  servers_ = nullptr;
}

RenewableCertificate NodeCertificates::api_certificate(TlsServers& servers,
                                                       RenewableCertificate::Source source) {
  const auto make = [this, source](WallTime now) REQUIRES(mutex_) -> Result<tls::KeyPair> {
    if (source == RenewableCertificate::Source::file)
      return read_certificate(options_.tls_cert_file, options_.tls_private_key_file);
    SHOAL_ASSIGN(const auto signer, keys_.authority());
    const options::Options named = named_options();
    certified_ = server_names(named);
    return server_certificate(signer, named, now);
  };
  const auto install = [this, &servers, source](const tls::KeyPair& pair) -> Status {
    SHOAL_ASSIGN(auto clients, trusted_clients(keys_.trusted_pem(), options_));
    client_trust_.publish(std::move(clients.trust));
    return servers.install(pair, source, clients.pem);
  };
  return {"the API server", make, install, source};
}

options::Options NodeCertificates::named_options() const {
  const objects::View view = state_.view();
  options::Options named = with_api_names(options_, view);
  const auto workers = view.derived<WorkerAddresses>();
  std::ranges::copy(workers->all, std::back_inserter(named.tls_addresses));
  return named;
}

Status NodeCertificates::renew() {
  Lock lock(mutex_);
  const tls::ServerNames wanted = server_names(named_options());
  if (servers_ && (wanted.dns != certified_.dns || wanted.ips != certified_.ips))
    certificates_[issued_api_certificate].expire();
  return renew_locked(false);
}

Status NodeCertificates::renew_locked(bool all) {
  Status failed;
  for (auto& certificate : certificates_) {
    if (all) certificate.expire();
    Status status = certificate.renew(clock_.wall());
    if (failed.ok()) failed = std::move(status);
  }
  return failed;
}

Status NodeCertificates::install_keys(const keys::KeySet& keys) {
  Lock lock(mutex_);
  const Status renewed = renew_locked(true);
  // A watch or a stream is authenticated only when it begins, so it would outlive its credentials.
  const auto& oldest = keys.authorities.front().certificate_pem;
  if (oldest_authority_ != oldest) {
    oldest_authority_ = oldest;
    if (servers_) servers_->disconnect_clients(retired_connections_grace);
  }
  SHOAL_TRY(cluster::save_rotated_keys(options_.data_dir + "/identity", encode(keys)));
  return renewed;
}

}  // namespace shoal::identity
