#include "node/network/ingress/haproxy/certificate_list.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/network/ingress/haproxy/text.hpp"
#include "schema/base/text.hpp"

namespace shoal::haproxy {
namespace {

constexpr size_t hosts_per_entry_max = 100;
constexpr size_t filter_bytes_max = 30'000, filters_max = 1000;  // of one line or command

// A wildcard gets an entry of its own, which has room for its exceptions.
std::vector<CertificateUse> group_hosts(
    const routing::Hosts& hosts, const std::function<bool(const routing::Tls&)>& has_secret) {
  std::vector<CertificateUse> uses;
  std::map<std::string, size_t> open;  // indexes into `uses`
  for (const auto& [name, host] : hosts.all) {
    if (!host.tls || !(name.empty() || is_host_or_wildcard(name))) continue;
    const auto& tls = *host.tls;
    const bool issued = !has_secret(tls), alone = name.empty() || name[0] == '*';
    if (issued && !routing::may_issue_certificate(name)) continue;
    const auto key =
        fmt::format("{} {} {}/{}", tls.object_namespace, alone ? name + "!" : "",
                    issued ? "" : tls.secret_namespace, issued ? tls.object_uid : tls.secret);
    if (!open.contains(key) || uses[open[key]].hosts.size() == hosts_per_entry_max) {
      open[key] = uses.size();
      uses.push_back({tls.object_namespace, &tls, issued});
    }
    uses[open[key]].hosts.push_back(name);
  }
  return uses;
}

// The names that the certificate of a wildcard must not serve.
struct Exceptions {
  std::vector<std::string> foreign;  // of other namespaces
  // With their own certificates. HAProxy would prefer an ECDSA certificate for "*.a.b" to an RSA
  // certificate for "x.a.b".
  std::vector<std::string> own;

  // Returns nothing if there is no room for all foreign names.
  std::optional<std::string> render() const {
    std::string out;
    size_t count = 0;
    const auto add = [&](const std::string& name) {
      if (++count > filters_max || out.size() >= filter_bytes_max) return false;
      out += " !" + name;
      return true;
    };
    if (!std::ranges::all_of(foreign, add)) return std::nullopt;
    for (const auto& name : own) add(name);
    return out;
  }
};

std::map<std::string, Exceptions> exceptions_by_wildcard(const routing::Hosts& hosts) {
  std::map<std::string, Exceptions> all;
  for (const auto& [name, host] : hosts.all) {
    if (!is_host_or_wildcard(name) || name[0] == '*') continue;
    const auto wildcard = hosts.all.find(routing::wildcard_of(name));
    if (wildcard == hosts.all.end()) continue;
    if (wildcard->second.namespace_ != host.namespace_)
      all[wildcard->first].foreign.push_back(name);
    else if (host.tls)
      all[wildcard->first].own.push_back(name);
  }
  return all;
}

}  // namespace

CertificateList list_certificates(const routing::Hosts& hosts,
                                  const std::function<bool(const routing::Tls&)>& has_secret,
                                  const PemFor& pem_for) {
  auto exceptions = exceptions_by_wildcard(hosts);
  CertificateList list;
  for (const auto& use : group_hosts(hosts, has_secret)) {
    const auto pem = pem_for(use);
    if (pem.empty()) continue;
    std::string filters;
    const bool is_default = use.hosts[0].empty();
    for (const auto& name : use.hosts) filters += " " + (is_default ? "default.invalid" : name);
    if (use.hosts[0].starts_with('*')) {
      const auto excluded = exceptions[use.hosts[0]].render();
      if (!excluded) continue;
      filters += *excluded;
    }
    const auto file = is_default ? CertificateList::default_file : short_hash(filters) + ".pem";
    list[file] = {use.issued ? use.namespace_ : use.tls->secret_namespace, filters, pem};
  }
  return list;
}

CertificateList CertificateList::without(const std::set<std::string>& namespaces) const {
  CertificateList rest;
  for (const auto& entry : *this)
    if (!namespaces.contains(entry.second.namespace_)) rest.insert(entry);
  return rest;
}

// The first line has the default certificate.
std::string CertificateList::render() const {
  std::string out;
  for (const auto& [file, entry] : *this)
    out.insert(file == default_file ? 0 : out.size(), file + entry.filters + "\n");
  return out;
}

std::string CertificateList::digest_of(const std::string& namespace_) const {
  std::string parts;
  for (const auto& [file, entry] : *this)
    if (entry.namespace_ == namespace_) parts += file + short_hash(entry.pem);
  return short_hash(parts);
}

// New entries come first, so that a host is never without a certificate in between.
std::vector<Command> certificate_commands(const CertificateList& before,
                                          const CertificateList& after) {
  std::vector<Command> commands;
  for (const auto& [file, entry] : after) {
    const auto old = before.find(file);
    if (old != before.end() && old->second.pem == entry.pem) continue;
    if (old == before.end())
      commands.push_back({file, "new ssl cert " + file, "New empty certificate"});
    commands.push_back(
        {file, fmt::format("set ssl cert {} <<\n{}", file, entry.pem), "Transaction"});
    commands.push_back({file, "commit ssl cert " + file, "Success!"});
    if (old == before.end())
      commands.push_back({file,
                          fmt::format("add ssl crt-list {} <<\n{}{}\n", certificate_list_file, file,
                                      entry.filters),
                          "Success!"});
  }
  for (const auto& [file, entry] : before) {
    if (after.contains(file)) continue;
    commands.push_back(
        {file, fmt::format("del ssl crt-list {} {}", certificate_list_file, file), "deleted"});
    commands.push_back({file, "del ssl cert " + file, "deleted"});
  }
  return commands;
}

std::vector<std::string> challenge_commands(std::string_view before, std::string_view after) {
  const auto lines_of = [](std::string_view text) {
    const auto lines = split_at(text, '\n');
    return std::set(lines.begin(), lines.end() - 1);
  };
  const auto old_lines = lines_of(before), new_lines = lines_of(after);
  std::vector<std::string> commands;
  for (const auto line : old_lines)
    if (!new_lines.contains(line))
      commands.push_back(
          fmt::format("del map {} {}", challenges_file, line.substr(0, line.find(' '))));
  for (const auto line : new_lines)
    if (!old_lines.contains(line))
      commands.push_back(fmt::format("add map {} {}", challenges_file, line));
  return commands;
}

}  // namespace shoal::haproxy
