#include "node/network/api_address/rules/clients.hpp"

namespace shoal::network {

void ApiClients::apply(const ClientChange& change) {
  if (const auto known = ages_.extract(change.client)) by_age_.erase(known.mapped());
  if (!change.open) return;
  if (ages_.size() == api_clients_max)
    ages_.erase(by_age_.extract(by_age_.begin()).mapped().client);
  by_age_[++opened_] = change;
  ages_[change.client] = opened_;
}

void ApiClients::apply(const ClientNotice& notice) {
  if (notice.replace) *this = {};
  for (const auto& change : notice.changes) apply(change);
}

std::vector<ClientChange> ApiClients::all() const {
  std::vector<ClientChange> open;
  for (const auto& [age, change] : by_age_) open.push_back(change);
  return open;
}

}  // namespace shoal::network
