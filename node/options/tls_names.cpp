// The flag --tls-san.

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>

#include "node/options/flags.hpp"

namespace shoal::options {

bool is_host_name(std::string_view text) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '.'; };
  return !text.empty() && text.size() <= 253 && std::ranges::all_of(text, allowed) &&
         !text.starts_with('.') && !text.ends_with('.') && text.find("..") == text.npos;
}

Status set_tls_names(const po::variables_map& given, Options& options) {
  std::vector<std::string> names;
  set_texts(given, "tls-san", true, names);
  if (!names.empty() && (options.witness || !options.tls_cert_file.empty()))
    return wrong("tls-san", "cannot be given together with --witness or --tls-cert-file");
  for (const auto& name : names) {
    in6_addr ignored{};
    if (parse_ipv4(name) || inet_pton(AF_INET6, name.c_str(), &ignored) == 1)
      options.tls_addresses.push_back(name);
    else if (is_host_name(name.substr(name.starts_with("*.") ? 2 : 0)))
      options.tls_dns_names.push_back(name);
    else
      return wrong("tls-san", "'" + name + "' is neither a DNS name nor an IP address");
  }
  return {};
}

}  // namespace shoal::options
