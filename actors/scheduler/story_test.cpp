// Each file in testdata/ contains lines that describe a cluster, the command `schedule`, "----",
// and the resulting decisions. Run with REWRITE=1 to update the results.

#include <gtest/gtest.h>

#include <sstream>

#include "actors/scheduler/config/config.hpp"
#include "actors/scheduler/scheduler_state.hpp"
#include "actors/scheduler/testing/notation.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "storage/objects/key.hpp"

namespace shoal::scheduler {
namespace {

class Story {
 public:
  std::string run(const golden::Block& block) {
    std::string result;
    for (const std::string& line : block.lines) result += run_line(line);
    return result;
  }

  std::string run_line(const std::string& line) {
    std::istringstream in(line);
    std::string verb, rest;
    in >> verb;
    std::getline(in >> std::ws, rest);
    if (verb == "node") return put(testing::node_of(rest));
    if (verb == "pod") return put(testing::pod_of(rest));
    if (verb == "gone") return gone(rest);
    if (verb == "space") return namespace_(rest);
    if (verb == "pass") {
      now_ += std::chrono::milliseconds(std::stoll(rest));
      return "";
    }
    if (verb == "schedule") return schedule_all(rest);
    if (verb == "config") return configure(rest);
    if (verb == "reset") {
      scheduler_state_ = {};
      return "";
    }
    return put_any(line);
  }

 private:
  std::string configure(const std::string& fields) {
    auto profiles = read_profiles(
        "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, " + fields +
        "}");
    if (!profiles.ok()) return profiles.status().message() + "\n";
    scheduler_state_.profiles = **profiles;
    return "";
  }

  std::string put_any(const std::string& line) {
    auto object = testing::object_of(line);
    if (!object.ok()) return object.status().message() + "\n";
    scheduler_state_.see(object->key, std::make_shared<schema::Box>(std::move(object->box)), now_);
    return "";
  }

  template <class T>
  std::string put(Result<T> object) {
    if (!object.ok()) return object.status().message() + "\n";
    auto key = objects::key_of(objects::View::kind_of<T>(), object->metadata.namespace_,
                               object->metadata.name);
    auto box = std::make_shared<schema::Box>(schema::Box::of(std::move(*object)));
    scheduler_state_.see(key, box, now_);
    return "";
  }

  std::string gone(const std::string& what) {
    scheduler_state_.see(
        what.starts_with("node ") ? "/nodes/" + what.substr(5) : "/pods/default/" + what, nullptr,
        now_);
    return "";
  }

  std::string namespace_(const std::string& words) {
    auto read = testing::node_of(words);
    core::Namespace object;
    object.metadata = read->metadata;
    return put<core::Namespace>(std::move(object));
  }

  // `schedule why` also prints the reasons for each node.
  std::string schedule_all(const std::string& options) {
    auto batch = scheduler_state_.take(now_, 1000);
    auto decisions = schedule(scheduler_state_.cluster, batch,
                              {.seed = 1, .profiles = &scheduler_state_.profiles});
    std::ostringstream out;
    for (size_t i = 0; i < decisions.size(); ++i) {
      auto key = pod_key(batch[i].namespace_, batch[i].name);
      const auto& [node, diagnosis, nomination, victims, volumes, claims] = decisions[i];
      if (!diagnosis) {
        out << batch[i].name << " -> " << node << "\n";
        for (const auto& claim : claims) commit(claim, out);
        scheduler_state_.cluster.place(key, batch[i].cls, node, false);
        scheduler_state_.queue.drop(key);
        continue;
      }
      out << batch[i].name << ": " << diagnosis->message << "\n";
      if (options == "why") explain(*diagnosis, out);
      scheduler_state_.queue.park(key, now_);
      for (const auto& victim : victims) out << "  deletes " << victim << "\n";
      for (const auto& [claim, volume] : volumes)
        out << "  " << claim << " gets " << (volume.empty() ? "a new volume" : volume) << "\n";
      batch[i].nomination = nomination;
      scheduler_state_.queue.put(batch[i]);
    }
    scheduler_state_.settle();
    if (batch.empty()) out << "nothing to do\n";
    if (decisions.size() < batch.size()) out << schedule_all(options);  // it has ended early
    return out.str();
  }

  void commit(const ClaimPtr& claim, std::ostringstream& out) {
    const auto& allocation = *claim->status.allocation;
    out << "  " << claim->metadata.name << ":";
    for (const auto& each : allocation.devices.results)
      out << " " << each.request << "=" << each.device;
    for (const auto& each : allocation.devices.config)
      out << " " << each.source << "=" << each.opaque->driver;
    out << "\n";
    scheduler_state_.cluster.devices.put_claim("default/" + claim->metadata.name, claim);
  }

  static void explain(const Diagnosis& diagnosis, std::ostringstream& out) {
    for (const auto& node : diagnosis.nodes) {
      out << "  " << node.node << ":";
      for (const auto& reason : node.reasons) out << " " << reason << ",";
      out << " (" << node.detail << ")\n";
    }
  }

  SchedulerState scheduler_state_;
  MonoTime now_{};
};

TEST(Stories, come_out_as_they_are_written) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

}  // namespace
}  // namespace shoal::scheduler
