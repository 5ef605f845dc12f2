#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <sstream>

#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/resources/eviction/victims.hpp"
#include "node/runtime/cgroup_driver.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/core/pod_qos.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::agent {
namespace {

// Each line of a story is one command:
//   pod NAME MEMORY PIDS LAYER LOGS VOLUME SPEC   a pod whose container "a" and volume "v" use this
//   hard THRESHOLD, soft THRESHOLD
//   at SECONDS SIGNAL<AVAILABLE...                a measurement; every capacity is 1000
//   shutdown SECONDS                              the pods that stop so long after it began
//   outdated NAME, silent NAME                    its layers are outdated, or its stats have failed
//   separate-image-disk, unknown-image-disk, rank, doubt, admit, cgroups
class EvictionStory {
 public:
  std::string run(const golden::Block& block) {
    std::istringstream lines(block.text);
    for (std::string line, verb; std::getline(lines, line);) {
      std::istringstream words(line);
      words >> verb;
      command(verb, words);
    }
    return std::exchange(out_, {});
  }

 private:
  void command(const std::string& verb, std::istream& words) {
    std::string word;
    if (verb == "pod") add_pod(words);
    if ((verb == "hard" || verb == "soft") && words >> word) {
      EXPECT_TRUE(parse_threshold(word, verb == "hard" ? policy_.hard : policy_.soft).ok());
    }
    if (verb == "separate-image-disk") images_ = ImageLocation::other_disk;
    if (verb == "unknown-image-disk") images_ = ImageLocation::unknown;
    if (verb == "outdated" && words >> word) usage_of(word).layers_outdated = true;
    if (verb == "silent" && words >> word) usage_of(word).stats_failed = true;
    if (verb == "doubt") doubt();
    if (verb == "at") observe(words);
    if (verb == "rank") rank();
    if (verb == "shutdown") shut_down(words);
    if (verb == "admit") admit();
    if (verb == "cgroups")
      for (const PodUsage& usage : pods_) show_cgroups(*usage.pod);
  }

  void admit() {
    for (const PodUsage& usage : pods_)
      if (const auto refusal = refusal_under(history_.conditions(), *usage.pod))
        out_ += fmt::format("refuse {}: \"{}\"\n", usage.pod->metadata.name, refusal->message);
  }

  void add_pod(std::istream& words) {
    const auto pod = std::make_shared<core::Pod>();
    PodUsage& usage = pods_.emplace_back(PodUsage{pod});
    ContainerUsage& app = usage.containers["a"];
    words >> pod->metadata.name >> app.memory_bytes >> usage.pids >> app.layer.bytes >>
        app.logs.bytes >> usage.volumes["v"].bytes;
    pod->metadata.uid = pod->metadata.name;
    usage.memory_bytes = app.memory_bytes;
    std::string spec;
    std::getline(words, spec);
    ASSERT_TRUE(
        schema::decode_json_tree(*yaml::parse("spec:" + spec), core::Pod::descriptor(), pod.get())
            .ok());
    pod->status.qosClass = qos_class(pod->spec);
  }

  void observe(std::istream& words) {
    int seconds = 0;
    words >> seconds;
    Thresholds given;
    for (std::string word; words >> word;) ASSERT_TRUE(parse_threshold(word, given).ok());
    Levels levels{.images = images_};
    for (const auto& [signal, available] : given) levels.of[signal] = {available.amount, 1000};
    shortage_ = history_.observe(policy_, levels, MonoTime(seconds * 1s));
    out_ +=
        fmt::format("{} s: [{}], reclaim {}{}\n", seconds, fmt::join(history_.conditions(), " "),
                    shortage_ ? resource_of(shortage_->signal) : "nothing",
                    shortage_ && shortage_->receding ? ", receding" : "");
  }

  void rank() {
    for (auto left = pods_; const PodUsage* victim = choose_victim(shortage_.value(), left);) {
      const Eviction eviction = eviction_for(*shortage_, *victim);
      out_ +=
          fmt::format("evict {} within {} s\n", victim->pod->metadata.name, eviction.grace / 1s);
      if (left.size() == pods_.size()) out_ += "  \"" + eviction.message + "\"\n";
      left.erase(left.begin() + (victim - left.data()));
    }
  }

  PodUsage& usage_of(const std::string& name) {
    return *std::ranges::find(pods_, name,
                              [](const PodUsage& each) { return each.pod->metadata.name; });
  }

  void doubt() {
    const PodUsage& victim = *choose_victim(shortage_.value(), pods_);
    out_ += fmt::format("{} is {}\n", victim.pod->metadata.name,
                        is_uncertain(*shortage_, pods_, victim) ? "uncertain" : "certain");
  }

  void shut_down(std::istream& words) {
    int seconds = 0;
    words >> seconds;
    std::vector<std::shared_ptr<const core::Pod>> pods;
    for (const PodUsage& usage : pods_) pods.push_back(usage.pod);
    for (const auto& [pod, eviction] : shutdown_victims(pods, seconds * 1s, 30s))
      out_ += fmt::format("stop {} within {} s\n", pod, eviction.grace / 1s);
  }

  void show_cgroups(const core::Pod& pod) {
    const runtime::SandboxStatus sandbox{.ready = true};
    const auto limits = sandbox_limits({&pod, &sandbox}).value();
    out_ += fmt::format("{}/{}: shares {}, quota {}, memory {}, OOM scores",
                        cgroup_parent_of(pod, "/pods"), pod.metadata.name, limits.cpu_shares,
                        limits.cpu_quota_us, limits.memory_limit_bytes);
    for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
      for (const auto& each : *list) out_ += " " + std::to_string(oom_score_of(pod, each, 1000));
    out_ += "\n";
  }

  ResourcePolicy policy_;
  PressureHistory history_;
  ImageLocation images_ = ImageLocation::same_disk;
  std::optional<Shortage> shortage_;
  std::vector<PodUsage> pods_;
  std::string out_;
};

TEST(Eviction, follows_the_stories) {
  EXPECT_EQ(golden::check_stories<EvictionStory>("testdata"), "");
}

TEST(Cgroups, a_slice_of_systemd_repeats_the_names_of_its_parents) {
  EXPECT_EQ(cgroup_folder(runtime::CgroupDriver::systemd, "/shoal/pods/1-2"),
            "/shoal.slice/shoal-pods.slice/shoal-pods-1_2.slice");
  EXPECT_EQ(cgroup_folder(runtime::CgroupDriver::systemd, ""), "");
}

}  // namespace
}  // namespace shoal::agent
