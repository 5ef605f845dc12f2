#include "actors/controllers/testing/trials.hpp"

#include <algorithm>

#include "schema/base/random.hpp"

namespace shoal::controllers::testing {
namespace {

// Adds one trial for each place.
void add_trials(std::vector<Trial>& trials, const std::string& what,
                const std::vector<uint64_t>& places, uint64_t seed,
                const std::function<Faults(World&, uint64_t place)>& faults) {
  for (const uint64_t k : places)
    trials.push_back(
        {what + " " + std::to_string(k), seed, [=](World& world) { return faults(world, k); }});
}

std::vector<Trial> random_trials(const std::string& what, const Reach& reach,
                                 const std::function<Faults(std::shared_ptr<Random>)>& faults) {
  std::vector<Trial> trials;
  for (uint64_t i = 0; i < reach.random_trials; ++i) {
    const uint64_t seed = reach.seed + i;
    trials.push_back({what + " by seed " + std::to_string(seed), seed,
                      [=](World&) { return faults(std::make_shared<Random>(seed)); }});
  }
  return trials;
}

std::vector<Trial> random_fates(const std::string& what, const Reach& reach, Faults::Fate fate,
                                uint64_t one_in) {
  return random_trials(what, reach, [=](std::shared_ptr<Random> random) {
    return Faults{
        .fate = [=](uint64_t) { return random->below(one_in) == 0 ? fate : Faults::Fate::commit; }};
  });
}

}  // namespace

std::vector<uint64_t> spread(uint64_t last, uint64_t most) {
  const uint64_t stride = std::max<uint64_t>(1, (last + most - 1) / most);
  std::vector<uint64_t> places;
  for (uint64_t k = 1; k <= last; k += stride) places.push_back(k);
  return places;
}

std::vector<Trial> crashes(const Reach& reach) {
  std::vector<Trial> trials;
  add_trials(trials, "crash after write", reach.writes, reach.seed, [](World& world, uint64_t k) {
    return Faults{.committed = [k, &world](uint64_t n) {
      if (n == k) world.crash_controllers();
    }};
  });
  add_trials(trials, "crash before write", reach.writes, reach.seed, [](World& world, uint64_t k) {
    return Faults{.fate = [k, &world](uint64_t n) {
      if (n == k) world.crash_controllers();
      return n == k ? Faults::Fate::lose : Faults::Fate::commit;
    }};
  });
  return trials;
}

std::vector<Trial> old_views(const Reach& reach) {
  const auto restart_behind = [](World& world, uint64_t k) {
    constexpr uint64_t turns_behind = 40;
    auto frozen = std::make_shared<uint64_t>(0);
    Faults faults;
    faults.committed = [k, frozen, &world](uint64_t n) {
      if (n != k) return;
      *frozen = turns_behind;
      world.crash_controllers();
    };
    faults.frozen = [frozen] {
      if (*frozen <= 0) return false;
      --*frozen;
      return true;
    };
    return faults;
  };
  std::vector<Trial> trials;
  add_trials(trials, "restart behind after write", reach.writes, reach.seed, restart_behind);
  return trials;
}

std::vector<Trial> lost_notifications(const Reach& reach) {
  std::vector<Trial> trials;
  add_trials(trials, "lost notification", reach.notifications, reach.seed, [](World&, uint64_t k) {
    return Faults{.notified = [k](uint64_t n) -> uint32_t { return n == k ? 0 : 1; }};
  });
  trials.push_back({"no notification at all", reach.seed, [](World&) {
                      return Faults{.notified = [](uint64_t) -> uint32_t { return 0; }};
                    }});
  return trials;
}

std::vector<Trial> repeated_notifications(const Reach& reach) {
  return random_trials("notifications", reach, [](std::shared_ptr<Random> random) {
    return Faults{.notified = [random](uint64_t) { return uint32_t(random->below(4)); }};
  });
}

std::vector<Trial> single_conflicts(const Reach& reach) {
  std::vector<Trial> trials;
  add_trials(trials, "conflict of write", reach.writes, reach.seed, [](World&, uint64_t k) {
    using enum Faults::Fate;
    return Faults{.fate = [k](uint64_t n) { return n == k ? conflict : commit; }};
  });
  return trials;
}

std::vector<Trial> frequent_conflicts(const Reach& reach) {
  return random_fates("conflicts", reach, Faults::Fate::conflict, 2);
}

std::vector<Trial> lost_outcomes(const Reach& reach) {
  return random_fates("lost outcomes", reach, Faults::Fate::lose, 7);
}

std::vector<Trial> early_deletions(const Reach& reach, const DeletePrimaries& delete_primaries) {
  using objects::Propagation;
  const std::pair<std::string, Propagation> ways[] = {{"background", Propagation::background},
                                                      {"foreground", Propagation::foreground},
                                                      {"orphan", Propagation::orphan}};
  std::vector<Trial> trials;
  for (const auto& named : ways) {
    const auto deletion = [delete_primaries, way = named.second](World& world, uint64_t k) {
      return Faults{.committed = [=, &world](uint64_t n) {
        if (n == k) delete_primaries(world, way);
      }};
    };
    add_trials(trials, named.first + " deletion after write", reach.writes, reach.seed, deletion);
  }
  return trials;
}

}  // namespace shoal::controllers::testing
