#include "actors/scheduler/config/config.hpp"

#include <algorithm>

#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/codec/settings/settings.hpp"

namespace shoal::scheduler {
namespace {

using settings::Settings;

constexpr int64_t plugin_weight_max = 1'000'000;
constexpr int64_t resource_weight_max = 100;
constexpr std::string_view preemption_plugin = "DefaultPreemption";

// The plugins of one extension point, and their weights. 0: disabled.
using Weights = std::map<std::string_view, int64_t>;
struct Points {
  Weights filter, score, post_filter{{preemption_plugin, 1}};
  // Plugins that are a fixed part of this scheduler.
  Weights fixed{{"DefaultBinder", 1}, {"NodeName", 1}, {"PrioritySort", 1}, {"SchedulingGates", 1}};
};

Points points_of(const Profile& profile) {
  Points points;
  for (const auto& row : profile.preconditions) points.filter[row.name] = 1;
  for (const auto& row : profile.filters) points.filter[row.name] = 1;
  for (const auto& row : profile.scores) points.score[row.name] = row.weight;
  for (const auto& row : profile.relations) {
    if (row.filters) points.filter[row.name] = 1;
    if (row.weight) points.score[row.name] = row.weight;
  }
  return points;
}

void apply_points(Points& points, Profile& profile) {
  std::erase_if(profile.filters, [&](const auto& row) { return !points.filter[row.name]; });
  for (auto& row : profile.scores) row.weight = points.score[row.name];
  for (auto& row : profile.relations) {
    row.weight = points.score[row.name];
    row.filters = points.filter[row.name] != 0;
  }
  std::erase_if(profile.relations, [](const auto& row) { return !row.weight && !row.filters; });
  profile.preempts = points.post_filter[preemption_plugin] != 0;
}

void set_weight(Settings& plugin, const std::vector<Weights*>& points, int64_t weight) {
  const std::string name = plugin.text("name");
  std::set<std::string_view> known;
  const bool all = name == "*" && weight == 0;
  for (auto* point : points)
    for (auto& [candidate, value] : *point) {
      known.insert(candidate);
      if (all || candidate == name) value = weight;
    }
  if (all || known.contains(name)) return;
  std::string list;
  for (const auto one : known) list += (list.empty() ? "" : ", ") + std::string(one);
  plugin.refuse("name", "must be one of " + list);
}

void read_plugins(Settings& plugins, Profile& profile) {
  Points points = points_of(profile);
  const auto read_point = [&](std::string_view name, const std::vector<Weights*>& affected) {
    plugins.object(name, [&](Settings& point) {
      point.each("disabled", [&](Settings& plugin) { set_weight(plugin, affected, 0); });
      point.each("enabled", [&](Settings& plugin) {
        const int64_t weight = plugin.integer("weight", 0, plugin_weight_max).value_or(1);
        set_weight(plugin, affected, std::max<int64_t>(weight, 1));
      });
    });
  };
  read_point("multiPoint", {&points.filter, &points.score, &points.post_filter, &points.fixed});
  read_point("filter", {&points.filter});
  read_point("score", {&points.score});
  read_point("postFilter", {&points.post_filter});
  for (const char* other : {"preEnqueue", "queueSort", "preFilter", "preScore", "reserve", "permit",
                            "preBind", "bind", "postBind"})
    if (plugins.has(other))
      plugins.refuse(other, "not supported; use multiPoint, filter, score or postFilter");
  // Without a precondition, pods would start without their volumes or devices.
  for (const auto& row : profile.preconditions) points.fixed[row.name] = points.filter[row.name];
  for (const auto& [name, enabled] : points.fixed)
    if (!enabled) plugins.refuse(name, "cannot be disabled");
  apply_points(points, profile);
}

AllocationScore read_strategy(Settings& strategy) {
  AllocationScore score;
  const std::string type = strategy.text("type");
  score.most_allocated = type == "MostAllocated";
  if (!score.most_allocated && type != "LeastAllocated")
    strategy.refuse("type", "must be LeastAllocated or MostAllocated");
  auto& weights = score.other_weights;
  strategy.each("resources", [&](Settings& resource) {
    const std::string name = resource.text("name");
    if (name.empty()) resource.refuse("name", "must not be empty");
    weights[name] = resource.integer("weight", 1, resource_weight_max).value_or(1);
  });
  if (weights.empty()) return score;
  const auto take = [&](std::string_view name) {
    const int64_t weight = weights[name];
    weights.erase(name);
    return weight;
  };
  score.cpu_weight = take("cpu");
  score.memory_weight = take("memory");
  score.ephemeral_weight = take("ephemeral-storage");
  return score;
}

void read_plugin_config(Settings& config, Profile& profile) {
  const std::string name = config.text("name");
  if (name != "NodeResourcesFit")
    return config.refuse("name", "only NodeResourcesFit can be configured");
  config.object("args", [&](Settings& args) {
    args.ignore("apiVersion");
    args.ignore("kind");
    args.object("scoringStrategy", [&](Settings& strategy) {
      std::ranges::find(profile.scores, name, &LocalScore::name)->score = read_strategy(strategy);
    });
  });
}

void read_percentage(Settings& settings, Profile& profile) {
  if (const auto percent = settings.integer("percentageOfNodesToScore", 0, 100))
    profile.nodes_to_score_percent = size_t(*percent);
}

void read_file(Settings& file, Profiles& profiles) {
  for (const char* other : {"clientConnection", "leaderElection", "parallelism", "extenders",
                            "enableProfiling", "enableContentionProfiling", "delayCacheUntilActive",
                            "podInitialBackoffSeconds", "podMaxBackoffSeconds"})
    if (file.has(other)) file.refuse(other, "not supported by shoal's scheduler; remove it");
  Profile common = default_profile();
  read_percentage(file, common);
  profiles.all.clear();
  file.each("profiles", [&](Settings& settings) {
    Profile profile = common;
    profile.name = settings.optional_text("schedulerName").value_or(common.name);
    if (profile.name.empty() || profiles.find(profile.name))
      settings.refuse("schedulerName", "each profile needs a name of its own");
    read_percentage(settings, profile);
    settings.object("plugins", [&](Settings& plugins) { read_plugins(plugins, profile); });
    settings.each("pluginConfig", [&](Settings& config) { read_plugin_config(config, profile); });
    profiles.all.push_back(std::move(profile));
  });
  if (profiles.all.empty()) profiles.all.push_back(std::move(common));
}

}  // namespace

Result<std::shared_ptr<const Profiles>> read_profiles(std::string_view text) {
  Profiles profiles;
  SHOAL_TRY(Settings::read(text, "KubeSchedulerConfiguration", "kubescheduler.config.k8s.io",
                           {"v1"}, [&](Settings& file) { read_file(file, profiles); }));
  return std::make_shared<const Profiles>(std::move(profiles));
}

}  // namespace shoal::scheduler
