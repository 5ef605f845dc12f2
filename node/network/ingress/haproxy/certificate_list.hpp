#pragma once
// The certificates that HAProxy has, and the commands that change them. A certificate serves only
// the hosts of its entry, whatever names it contains. Pure.

#include <functional>

#include "node/network/ingress/haproxy/config.hpp"

namespace shoal::haproxy {

// Hosts of one namespace that share a certificate.
struct CertificateUse {
  std::string namespace_;
  const routing::Tls* tls = nullptr;
  bool issued = false;             // by the cluster's authority, for exactly these hosts
  std::vector<std::string> hosts;  // at most 100; only "" for the default certificate
};

struct CertificateEntry {
  std::string namespace_;  // of the certificate's author, who is blamed if it is bad
  std::string filters;     // the names that it serves, as in a crt-list
  std::string pem;         // the chain and the key, without empty lines
};

// The keys are file names. A name changes when the filters change.
struct CertificateList : std::map<std::string, CertificateEntry> {
  static constexpr const char* default_file = "default.pem";  // for names without an entry

  bool has_default() const { return contains(default_file); }
  CertificateList without(const std::set<std::string>& namespaces) const;
  std::string render() const;  // the content of certificate_list_file
  std::string digest_of(const std::string& namespace_) const;
};

// Returns an empty text if there is no usable certificate.
using PemFor = std::function<std::string(const CertificateUse&)>;

// `has_secret` tells whether the Secret of a host exists.
CertificateList list_certificates(const routing::Hosts& hosts,
                                  const std::function<bool(const routing::Tls&)>& has_secret,
                                  const PemFor& pem_for);

// A request to the runtime API, and a text that its answer contains after a success.
struct Command {
  std::string file;  // of the certificate
  std::string request, success;
};
// Both lists must agree in has_default().
std::vector<Command> certificate_commands(const CertificateList& before,
                                          const CertificateList& after);

// The arguments are contents of challenges_file.
std::vector<std::string> challenge_commands(std::string_view before, std::string_view after);

}  // namespace shoal::haproxy
