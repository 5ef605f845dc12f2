#include "actors/scheduler/model/resources.hpp"

#include <algorithm>

#include "schema/kinds/core/pod.hpp"

namespace shoal::scheduler {
namespace {

using Amounts = api::StringMap<api::Quantity>;

// Larger amounts count as this one (8 PiB), which no node offers.
constexpr int64_t amount_max = int64_t{1} << 53;

Resources bounded(Resources amounts) {
  for (int64_t* amount : {&amounts.cpu_milli, &amounts.memory_bytes, &amounts.ephemeral_bytes})
    *amount = std::min(*amount, amount_max);
  for (auto& [name, amount] : amounts.others) amount = std::min(amount, amount_max);
  return amounts;
}

// A pod can have thousands of containers, so their sum is bounded after each of them.
void add_bounded(Resources& total, const Resources& more) {
  total += more;
  for (int64_t* amount : {&total.cpu_milli, &total.memory_bytes, &total.ephemeral_bytes})
    *amount = std::min(*amount, amount_max);
  for (const auto& [name, amount] : more.others)
    total.others[name] = std::min(total.others[name], amount_max);
}

// If a container has only a limit for a resource, the limit is also the request.
Amounts asked(const core::ResourceRequirements& resources) {
  Amounts amounts = resources.requests;
  for (const auto& [name, limit] : resources.limits)
    if (!amounts.contains(name)) amounts[name] = limit;
  return amounts;
}

bool stays(const core::Container& init) {
  return init.restartPolicy && *init.restartPolicy == "Always";
}

// Returns what the whole pod needs. `measure` returns the resources of one container.
template <class Measure>
Resources sum(const core::PodSpec& spec, Measure measure) {
  Resources total, sidecars, starting;
  for (const auto& container : spec.containers) add_bounded(total, measure(container));
  for (const auto& init : spec.initContainers) {
    Resources needed = measure(init);
    if (stays(init)) {
      add_bounded(total, needed);
      add_bounded(sidecars, needed);
      continue;
    }
    // The total already covers the extended resources that only sidecars need.
    needed += {sidecars.cpu_milli, sidecars.memory_bytes, sidecars.ephemeral_bytes};
    for (auto& [name, amount] : needed.others)
      if (const auto* held = sidecars.others.get(name)) amount += *held;
    starting.raise_to(needed);
  }
  total.raise_to(starting);
  total = bounded(std::move(total));
  if (spec.resources) {
    Amounts whole = asked(*spec.resources);
    Resources amounts = resources_of(whole);
    if (whole.contains("cpu")) total.cpu_milli = amounts.cpu_milli;
    if (whole.contains("memory")) total.memory_bytes = amounts.memory_bytes;
    for (const auto& [name, amount] : amounts.others) total.others[name] = amount;
  }
  return total += resources_of(spec.overhead);
}

}  // namespace

Resources& Resources::operator+=(const Resources& more) {
  cpu_milli += more.cpu_milli;
  memory_bytes += more.memory_bytes;
  ephemeral_bytes += more.ephemeral_bytes;
  for (const auto& [name, amount] : more.others) others[name] += amount;
  return *this;
}

Resources& Resources::operator-=(const Resources& less) {
  cpu_milli -= less.cpu_milli;
  memory_bytes -= less.memory_bytes;
  ephemeral_bytes -= less.ephemeral_bytes;
  for (const auto& [name, amount] : less.others) others[name] -= amount;
  return *this;
}

void Resources::raise_to(const Resources& other) {
  cpu_milli = std::max(cpu_milli, other.cpu_milli);
  memory_bytes = std::max(memory_bytes, other.memory_bytes);
  ephemeral_bytes = std::max(ephemeral_bytes, other.ephemeral_bytes);
  for (const auto& [name, amount] : other.others) {
    auto& mine = others[name];
    mine = std::max(mine, amount);
  }
}

Resources resources_of(const Amounts& amounts) {
  Resources out;
  for (const auto& [name, amount] : amounts) {
    if (name == "cpu") {
      out.cpu_milli = amount.milli_value();
    } else if (name == "memory") {
      out.memory_bytes = amount.value();
    } else if (name == "ephemeral-storage") {
      out.ephemeral_bytes = amount.value();
    } else if (name != "pods") {
      out.others[name] = amount.value();
    }
  }
  return bounded(std::move(out));
}

Resources requests_of(const core::PodSpec& spec) {
  return sum(spec, [](const core::Container& c) { return resources_of(asked(c.resources)); });
}

Assumed assumed_requests_of(const core::PodSpec& spec) {
  Resources total = sum(spec, [](const core::Container& container) {
    Amounts amounts = asked(container.resources);
    Resources measured = resources_of(amounts);
    measured.others.clear();
    if (!amounts.contains("cpu")) measured.cpu_milli = assumed_cpu_milli;
    if (!amounts.contains("memory")) measured.memory_bytes = assumed_memory_bytes;
    return measured;
  });
  return {total.cpu_milli, total.memory_bytes};
}

}  // namespace shoal::scheduler
