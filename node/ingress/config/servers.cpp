#include "node/ingress/config/servers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/random.hpp"

namespace shoal::haproxy {
namespace {

using network::Address;

// A server takes about 10 KiB for both kinds of requests.
constexpr size_t slots_per_namespace = 16'000, slots_per_action_max = 1024, spare_slots_min = 3;
// One failed connection takes a server out until a check succeeds. Others are checked rarely.
constexpr std::string_view observing =
    " check inter 1h fastinter 1s downinter 1s rise 1 observe layer4 error-limit 1 on-error "
    "mark-down";

std::string server_name(size_t slot) {
  return slot == 0 ? "fallback" : fmt::format("s{}", slot);
}

void add_commands(const std::string& action, size_t slot, const std::optional<Address>& before,
                  const std::optional<Address>& after, std::vector<std::string>& commands) {
  if (before == after) return;
  for (const auto& kind : request_kinds) {
    const auto start = fmt::format("set server {}{}/{} ", action, kind.suffix, server_name(slot));
    // This also closes the idle connections. Requests in progress go on.
    if (before && !(after && slot == 0)) commands.push_back(start + "state maint");
    if (!after) continue;
    commands.push_back(fmt::format("{}addr {} port {}", start, print_ipv4(after->ip), after->port));
    commands.push_back(start + "state ready");
  }
}

}  // namespace

Servers::Servers(const Config& config, const Services& services, uint32_t seed) : seed_(seed) {
  std::map<std::string, size_t> count;
  for (const auto& [name, action] : config.actions)
    count[action.namespace_] += !action.service.empty();
  for (const auto& [name, action] : config.actions) {
    if (action.service.empty()) continue;
    auto& pool = pools_[name] = {
        action.service, action.port,
        std::min(slots_per_namespace / count[action.namespace_], slots_per_action_max)};
    for (const auto& address : wanted_by(pool, services)) pool.slots.emplace_back(address);
    const size_t used = std::max<size_t>(pool.slots.size(), 2);
    pool.slots.resize(std::min(used + std::max(used / 2, spare_slots_min), pool.slots_max));
  }
}

std::vector<Address> Servers::wanted_by(const Pool& pool, const Services& services) const {
  const auto service = services.find(pool.service);
  if (service == services.end()) return {};
  const auto port = std::ranges::find(service->second, pool.port, &ServicePort::number);
  if (port == service->second.end() || port->endpoints.empty()) return {};
  // Neighbours by address are often on the same node, and would fail one after another.
  auto all = port->endpoints;
  std::ranges::sort(all, {}, [&](const Address& each) {
    return Random((uint64_t{each.ip ^ seed_} << 16) + each.port).next();
  });
  all.resize(std::min(all.size(), pool.slots_max - 1));
  const Address fallback =
      port->cluster_ip ? Address{port->cluster_ip, uint16_t(port->number)} : all[0];
  all.insert(all.begin(), fallback);
  return all;
}

std::string Servers::render(const Config& config) const {
  std::string out;
  for (const auto& [name, action] : config.actions) {
    const auto pool = pools_.find(name);
    for (const auto& kind : request_kinds) {
      out += fmt::format("\nbackend {}{}\n{}", name, kind.suffix, action.lines);
      if (pool == pools_.end()) continue;
      out += kind.lines;
      const auto& slots = pool->second.slots;
      for (size_t i = 0; i < slots.size(); ++i) {
        const Address at = slots[i].value_or(Address{0x7f000001, 1});
        out += fmt::format("  server {} {}:{}{}{}{}{}\n", server_name(i), print_ipv4(at.ip),
                           at.port, action.server_options, kind.server_options,
                           i == 0 ? " backup" : observing, slots[i] ? "" : " disabled");
      }
    }
  }
  return out;
}

bool Servers::update(const Services& services, const std::set<std::string>& changed,
                     std::vector<std::string>& commands) {
  bool complete = true;
  for (auto& [name, pool] : pools_) {
    if (!changed.contains(pool.service)) continue;
    const auto wanted = wanted_by(pool, services);
    complete &= wanted.size() <= pool.slots.size();
    auto slots = pool.slots;
    slots[0] = wanted.empty() ? Slot() : wanted[0];
    std::set<Address> missing(wanted.begin() + !wanted.empty(), wanted.end());
    for (size_t i = 1; i < slots.size(); ++i)
      if (slots[i] && missing.erase(*slots[i]) == 0) slots[i].reset();
    // Slots that were free come first, so that a backend is never without a server in between.
    for (const bool was_free : {true, false})
      for (size_t i = 1; i < slots.size() && !missing.empty(); ++i)
        if (!slots[i] && pool.slots[i].has_value() != was_free)
          slots[i] = missing.extract(missing.begin()).value();
    for (const bool was_free : {true, false})
      for (size_t i = 0; i < slots.size(); ++i)
        if (pool.slots[i].has_value() != was_free)
          add_commands(name, i, pool.slots[i], slots[i], commands);
    pool.slots = std::move(slots);
  }
  return complete;
}

}  // namespace shoal::haproxy
