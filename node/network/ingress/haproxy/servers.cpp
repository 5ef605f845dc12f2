#include "node/network/ingress/haproxy/servers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/random.hpp"

namespace shoal::haproxy {
namespace {

using network::Address;

// A server takes about 10 KiB for both kinds of requests.
constexpr size_t slots_per_object = 16'000, slots_per_action_max = 1024, spare_slots_min = 3;
// One failed connection takes a server out until a check succeeds. Others are checked rarely.
constexpr std::string_view observing =
    " check inter 1h fastinter 1s downinter 1s rise 1 observe layer4 error-limit 1 on-error "
    "mark-down";

// Commands can change neither the options nor the number of the servers of a backend.
struct SpareShape {
  std::string_view server_options;
  size_t servers;  // one of them is the fallback
  size_t count;
};
// Small ones come first. A spare takes 20 KiB, and 12 KiB for each server.
constexpr SpareShape spare_shapes[] = {
    {"", 5, 32}, {"", 17, 4}, {" proto h2", 5, 8}, {" proto h2", 17, 2}};

std::string spare_name(size_t shape, size_t index) {
  return fmt::format("spare{}.{}", shape, index);
}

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

// Returns the number of slots that a backend of each object may have.
std::map<std::string, size_t> slot_limits(const Config& config) {
  std::map<std::string, size_t> limits;
  for (const auto& [name, action] : config.actions)
    if (!action.service.empty()) ++limits[action.object];
  for (auto& [name, count] : limits)
    count = std::min(slots_per_object / count, slots_per_action_max);
  return limits;
}

std::optional<size_t> smallest_shape(const Action& action, size_t slots) {
  for (size_t shape = 0; shape < std::size(spare_shapes); ++shape)
    if (spare_shapes[shape].server_options == action.server_options &&
        spare_shapes[shape].servers >= slots)
      return shape;
  return std::nullopt;
}

std::string backend_sections(const std::string& name, std::string_view lines,
                             std::string_view server_options,
                             const std::vector<std::optional<Address>>& slots) {
  std::string out;
  for (const auto& kind : request_kinds) {
    out += fmt::format("\nbackend {}{}\n{}{}", name, kind.suffix, lines,
                       slots.empty() ? "" : kind.lines);
    for (size_t i = 0; i < slots.size(); ++i) {
      const Address at = slots[i].value_or(Address{0x7f000001, 1});
      out += fmt::format("  server {} {}:{}{}{}{}{}\n", server_name(i), print_ipv4(at.ip), at.port,
                         server_options, kind.server_options, i == 0 ? " backup" : observing,
                         slots[i] ? "" : " disabled");
    }
  }
  return out;
}

}  // namespace

Servers::Servers(const Config& config, const Services& services, uint32_t seed) : seed_(seed) {
  for (const auto& shape : spare_shapes)
    spares_.push_back(config.namespaces.empty() ? 0 : shape.count);
  const auto limits = slot_limits(config);
  for (const auto& [name, action] : config.actions) {
    backends_[name] = name;
    if (action.service.empty()) continue;
    auto& pool = pools_[name] = {action.service, action.port, limits.at(action.object)};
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
    out += backend_sections(name, action.lines, action.server_options,
                            pool == pools_.end() ? std::vector<Slot>() : pool->second.slots);
  }
  for (size_t shape = 0; shape < std::size(spare_shapes); ++shape)
    for (size_t i = 0; i < spares_[shape]; ++i)
      out += backend_sections(spare_name(shape, i), config.shared_lines,
                              spare_shapes[shape].server_options,
                              std::vector<Slot>(spare_shapes[shape].servers));
  return out;
}

void Servers::fill(const std::string& backend, Pool& pool, const Services& services,
                   std::vector<std::string>& commands) const {
  const auto wanted = wanted_by(pool, services);
  pool.is_short = wanted.size() > pool.slots.size();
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
        add_commands(backend, i, pool.slots[i], slots[i], commands);
  pool.slots = std::move(slots);
}

bool Servers::update(const Services& services, const std::set<std::string>& changed,
                     std::vector<std::string>& commands) {
  bool complete = true;
  for (auto& [name, pool] : pools_) {
    if (!changed.contains(pool.service)) continue;
    const bool was_short = pool.is_short;
    fill(name, pool, services, commands);
    complete &= was_short || !pool.is_short;
  }
  return complete;
}

bool Servers::place(const Config& config, const Services& services,
                    std::vector<std::string>& commands) {
  bool complete = true;
  const auto limits = slot_limits(config);
  for (const auto& [name, action] : config.actions) {
    if (has_enough_servers(name)) continue;
    Pool pool{action.service, action.port, action.shared ? limits.at(action.object) : 0};
    const auto shape =
        action.shared ? smallest_shape(action, wanted_by(pool, services).size()) : std::nullopt;
    if (!shape || spares_[*shape] == 0) {
      complete = false;
      continue;
    }
    const std::string spare = spare_name(*shape, --spares_[*shape]);
    pool.slots.resize(spare_shapes[*shape].servers);
    fill(spare, pool, services, commands);
    backends_[name] = spare;
    pools_[spare] = std::move(pool);
  }
  return complete;
}

bool Servers::has_enough_servers(const std::string& action) const {
  const auto* backend = backend_of(action);
  if (!backend) return false;
  const auto pool = pools_.find(*backend);
  return pool == pools_.end() || !pool->second.is_short;
}

const std::string* Servers::backend_of(const std::string& action) const {
  const auto found = backends_.find(action);
  return found == backends_.end() ? nullptr : &found->second;
}

std::set<std::string> Servers::services() const {
  std::set<std::string> all;
  for (const auto& [name, pool] : pools_) all.insert(pool.service);
  return all;
}

}  // namespace shoal::haproxy
