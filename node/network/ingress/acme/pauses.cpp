#include "node/network/ingress/acme/pauses.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/sha256.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::acme {
namespace {

constexpr const char* pauses_name = "shoal-acme-pauses";
constexpr size_t pauses_max = 10'000;  // a ConfigMap holds 1 MiB

}  // namespace

std::string pause_key(const Wanted& wanted, const Config& config, Revision of_secret) {
  auto text = fmt::format("{}/{} {} {} {} {}", wanted.namespace_, wanted.secret, of_secret.value,
                          config.directory, config.email, config.ca_pem);
  for (const auto& host : wanted.hosts) text += " " + host;
  std::string key;
  for (const uint8_t byte : sha256(text)) key += fmt::format("{:02x}", byte);
  return key.substr(0, 32);
}

std::optional<Pause> read_pause(const objects::View& view, const std::string& key, WallTime now) {
  const auto map = view.get<core::ConfigMap>("kube-system", pauses_name);
  const auto* text = map ? map->data.get(key) : nullptr;
  if (!text) return std::nullopt;
  const auto until = api::Time::parse(text->substr(0, text->find(' ')));
  const auto backoff = api::Duration::parse(text->substr(text->find(' ') + 1));
  if (!until.ok() || !backoff.ok()) return std::nullopt;
  const int64_t latest_s = (now + backoff_max).time_since_epoch() / 1s;
  return Pause{WallTime(std::clamp<int64_t>(until->unix_s(), 0, latest_s) * 1s),
               std::clamp<Duration>(Duration(backoff->ns()), 0s, backoff_max)};
}

objects::Plan plan_pauses(const objects::View& view, const std::map<std::string, Pause>& pauses) {
  decltype(core::ConfigMap::data) entries;
  for (const auto& [key, pause] : pauses)
    if (entries.size() < pauses_max)
      entries[key] = api::Time::from_unix_ns(to_unix_ns(pause.until)).to_string() + " " +
                     api::Duration::from_ns(pause.backoff.count()).to_string();
  const auto before = view.get<core::ConfigMap>("kube-system", pauses_name);
  auto map = before ? *before : core::ConfigMap();
  if (map.data == entries) return {};
  map.metadata.namespace_ = "kube-system";
  map.metadata.name = pauses_name;
  map.data = std::move(entries);
  objects::Plan plan;
  plan.units.push_back(objects::unit_of(before ? objects::update_of(map) : objects::create_of(map),
                                        "remember the pauses"));
  return plan;
}

}  // namespace shoal::acme
