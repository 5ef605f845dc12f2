#include "node/ingress/config/password_files.hpp"

#include "node/ingress/config/access.hpp"
#include "node/ingress/config/fair_limit.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::haproxy {
namespace {

constexpr size_t files_per_namespace_max = 1000;
// A start of HAProxy times out after 30 s.
constexpr size_t hashing_per_namespace_us_max = 1'024'000, hashing_us_max = 10'000'000;

}  // namespace

PasswordFiles::PasswordFiles(const routing::Table& table, const objects::View& view) {
  struct Account {
    size_t files = 0, wanted_us = 0, granted_us = 0;
  };
  std::map<std::string, Account> accounts;  // by namespace
  std::vector<std::tuple<File*, Account*, size_t>> claims;
  for (const auto& box : table.hosts().ingresses_by_age) {
    const auto& ingress = box->as<networking::Ingress>().metadata;
    const auto auth = table.ingress_report(ingress.namespace_ + "/" + ingress.name).basic_auth;
    if (!auth || find(*auth)) continue;
    Account& account = accounts[auth->secret_namespace];
    if (++account.files > files_per_namespace_max) continue;
    File& file = files_[{auth->secret_namespace, auth->secret, auth->key_for_each_user}];
    if (auto read = routing::read_users(view, *auth); read.ok()) file.users = std::move(*read);
    const auto time_us = size_t(hashing_at_start(file.users) / 1us);
    if (account.wanted_us + time_us > hashing_per_namespace_us_max) continue;
    account.wanted_us += time_us;
    claims.emplace_back(&file, &account, time_us);
  }
  std::vector<size_t> demands;
  for (const auto& [name, account] : accounts) demands.push_back(account.wanted_us);
  // Files cannot be divided, so the fair shares may leave time for a second round.
  size_t left_us = hashing_us_max;
  for (const size_t limit_us : {fair_limit(demands, hashing_us_max), hashing_us_max})
    for (const auto& [file, account, time_us] : claims) {
      if (file->fits || time_us > left_us || account->granted_us + time_us > limit_us) continue;
      file->fits = true;
      account->granted_us += time_us;
      left_us -= time_us;
    }
}

const PasswordFiles::File* PasswordFiles::find(const routing::BasicAuth& auth) const {
  const auto found = files_.find({auth.secret_namespace, auth.secret, auth.key_for_each_user});
  return found == files_.end() ? nullptr : &found->second;
}

}  // namespace shoal::haproxy
