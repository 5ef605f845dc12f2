// Runs the tests in testdata/*.txt, which describe the life of a pod as text. A block contains
// commands, "----", and the resulting actions and status. Run with REWRITE=1 to update the results.
// The commands:
//
// - pod: the pod follows as indented YAML
// - sandbox [lost], no-sandbox: what the runtime shows of the sandbox
// - run C [ATTEMPT]: container C runs
// - exit C CODE [S]: its run ends; it lasted S seconds (default 1)
// - probe C KIND ok|bad: one try of a probe ends
// - pass S: time passes
// - clock S: the wall clock is set forward by S seconds, or back when S is negative
// - restart: shoald starts again and has no memory of the pod
// - image C IMAGE: the object names another image
// - hook C [REASON]: its postStart hook runs, or has failed for that reason
// - stopping C, replacing C: a stop was sent; in the second case because of another image
// - delete [GRACE]: the object is marked for deletion
// - config-error C TEXT, volumes-error TEXT, start-error C TEXT
// - shutdown: the node shuts down, and cannot write the status
// - store: the reported status becomes the stored one
// - gone: the object was deleted

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <sstream>

#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/status.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::agent {
namespace {

constexpr WallTime begin{1'800'000'000s};

std::string seconds(Duration d) {
  return fmt::format("{}s",
                     std::chrono::duration_cast<std::chrono::milliseconds>(d).count() / 1000.0);
}

class Story {
 public:
  std::string run(const golden::Block& block) {
    std::istringstream lines(block.text);
    std::string yaml;
    bool in_pod = false;
    for (std::string line; std::getline(lines, line);) {
      if (in_pod && line.starts_with(" ")) {
        yaml += line + "\n";
        continue;
      }
      if (in_pod) read_pod(yaml);
      in_pod = line == "pod";
      if (in_pod) continue;
      std::istringstream words(line);
      std::string verb;
      words >> verb;
      if (!verb.starts_with("#") && !command(verb, words)) return "cannot read: " + line + "\n";
    }
    if (in_pod) read_pod(yaml);
    return show();
  }

 private:
  void read_pod(const std::string& yaml) {
    auto tree = yaml::parse(yaml);
    ASSERT_TRUE(tree.ok()) << tree.status().to_string();
    pod_ = {};
    Status status = schema::decode_json_tree(*tree, core::Pod::descriptor(), &pod_);
    ASSERT_TRUE(status.ok()) << status.to_string();
    pod_.metadata.namespace_ = "default";
    pod_.metadata.uid = "u1";
    if (pod_.spec.restartPolicy.empty()) pod_.spec.restartPolicy = "Always";
    tracked_ = track_pod(pod_, runtime_status(), now(), mono());
  }

  bool command(const std::string& verb, std::istringstream& words) {
    std::string name, text;
    if (verb == "sandbox") {
      words >> text;
      if (!runtime_status_) runtime_status_.emplace();
      runtime_status_->uid = "u1";
      runtime_status_->ip = "10.0.0.9";
      runtime_status_->ready = text != "lost";
    } else if (verb == "no-sandbox") {
      runtime_status_.reset();
    } else if (verb == "run") {
      uint32_t attempt = 0;
      words >> name >> attempt;
      note_started(*runtime_status_, name, attempt, spec_of(name).image, now());
    } else if (verb == "image") {
      words >> name >> text;
      spec_of(name).image = text;
    } else if (verb == "hook") {
      words >> name;
      std::getline(words >> std::ws, text);
      find_tracked(tracked_, name)->post_start_running = text.empty();
      find_tracked(tracked_, name)->post_start_error = text;
    } else if (verb == "pull") {
      pull(words);
    } else if (verb == "exit") {
      end_run(words);
    } else if (verb == "probe") {
      probe(words);
    } else if (verb == "pass") {
      pass(words);
    } else if (verb == "restart") {
      tracked_ = track_pod(pod_, runtime_status(), now(), mono());
    } else if (verb == "clock") {
      int64_t s = 0;
      words >> s;
      clock_set_ += std::chrono::seconds(s);
    } else if (verb == "delete") {
      int64_t grace = 30;
      words >> grace;
      pod_.metadata.deletionTimestamp =
          api::Time::from_unix_ns(to_unix_ns(now()) + grace * 1'000'000'000);
      pod_.metadata.deletionGracePeriodSeconds = grace;
    } else if (verb == "config-error") {
      words >> name;
      std::getline(words >> std::ws, text);
      config_errors_ = {{name, text}};
    } else if (verb == "volumes-error") {
      std::getline(words >> std::ws, volumes_error_);
    } else if (verb == "start-error") {
      words >> name;
      auto* tracked = find_tracked(tracked_, name);
      std::getline(words >> std::ws, tracked->start_error);
      ++tracked->start_failures;
      tracked->start_failed = mono();
    } else if (verb == "stopping" || verb == "replacing") {
      words >> name;
      find_tracked(tracked_, name)->stop_sent = 30s;
      find_tracked(tracked_, name)->replacing = verb == "replacing";
    } else if (verb == "shutdown") {
      tracked_.eviction = {"", 20s, Eviction::Cause::shutdown};
      tracked_.report_failed = true;
    } else if (verb == "gone") {
      gone_ = true;
    } else if (verb == "store") {
      pod_.status = status_of(input());
    } else {
      return verb.empty();
    }
    refresh(tracked_, runtime_status(), now(), mono());
    return true;
  }

  void pass(std::istringstream& words) {
    double seconds = 0;
    words >> seconds;
    passed_ += std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
  }

  core::Container& spec_of(const std::string& name) {
    for (auto* list : {&pod_.spec.initContainers, &pod_.spec.containers})
      for (auto& each : *list)
        if (each.name == name) return each;
    ADD_FAILURE() << "no container " << name;
    return pod_.spec.containers.at(0);
  }

  // "pull CONTAINER" begins a pull, and "pull CONTAINER ERROR" fails it.
  void pull(std::istringstream& words) {
    std::string name, error;
    std::getline(words >> name >> std::ws, error);
    TrackedImage& image = find_tracked(tracked_, name)->image;
    image.name = spec_of(name).image;
    image.requested = true;
    if (!error.empty()) note_image(image, Status(Code::invalid, error), mono());
  }

  void end_run(std::istringstream& words) {
    std::string name;
    int code = 0, lasted = 1;
    words >> name >> code >> lasted;
    uint32_t attempt = 0;
    for (const auto& each : runtime_status_->containers)
      if (each.name == name) attempt = std::max(attempt, each.attempt);
    runtime::ContainerExited exited{{"u1", name, attempt}, {}};
    exited.exit.code = code;
    exited.exit.finished = now();
    exited.exit.started = now() - std::chrono::seconds(lasted);
    note_exit(*runtime_status_, exited);
  }

  void probe(std::istringstream& words) {
    std::string name, kind, verdict;
    words >> name >> kind >> verdict;
    size_t index = kind == "startup" ? 0 : kind == "readiness" ? 1 : 2;
    auto* tracked = find_tracked(tracked_, name);
    ProbeStreak& streak = streaks_[{name, tracked->attempt, index}];
    streak.verdict = tracked->probes[index];
    streak.add(plan_probe(spec_of(name), *probe_of(spec_of(name), ProbeKind(index)), ""),
               verdict == "ok");
    tracked->probes[index] = streak.verdict;
  }

  std::string show() {
    auto in = input();
    PodActions a = decide(in);
    std::string out;
    if (a.run_sandbox) out += "run sandbox\n";
    for (const auto& each : a.stop)
      out += fmt::format("stop {} {} within {}{}\n", each.name, each.attempt, seconds(each.grace),
                         each.why.empty() ? "" : ": " + each.why);
    for (const auto& each : a.remove) out += fmt::format("forget {} {}\n", each.name, each.attempt);
    for (const auto& each : a.start) out += fmt::format("start {} {}\n", each.name, each.attempt);
    for (const auto& each : a.probes)
      out += fmt::format("probe {} {}{}\n", each.container, name_of(each.kind),
                         each.first_at > mono() ? " in " + seconds(each.first_at - mono()) : "");
    if (a.remove_sandbox) out += "remove sandbox\n";
    if (a.delete_object) out += "delete the object\n";
    if (a.gone) out += "gone\n";
    if (a.requeue_after) out += "look again in " + seconds(*a.requeue_after) + "\n";
    return gone_ ? out : out + show_status(status_of(in));
  }

  static std::string show_state(const core::ContainerState& state) {
    if (state.running) return "running";
    if (state.waiting)
      return state.waiting->reason +
             (state.waiting->message.empty() ? "" : ": " + state.waiting->message);
    if (state.terminated)
      return fmt::format("{} {}", state.terminated->reason, state.terminated->exitCode);
    return "-";
  }

  static std::string show_status(const core::PodStatus& status) {
    std::string out =
        fmt::format("= {}{}{}", status.phase, status.reason.empty() ? "" : " ", status.reason);
    if (!status.podIP.empty()) out += " " + status.podIP;
    for (const auto& each : status.conditions)
      if (each.type != "PodScheduled")
        out += fmt::format(" {}{}@{}", each.status == "True" ? "" : "!", each.type,
                           each.lastTransitionTime.unix_s() - to_unix_ns(begin) / 1'000'000'000);
    out += "\n";
    for (const auto* list : {&status.initContainerStatuses, &status.containerStatuses})
      for (const auto& each : *list)
        out +=
            fmt::format("= {}{} x{}{}{} [{}] last [{}]\n", each.name,
                        each.image == "any" ? "" : " of " + each.image, each.restartCount,
                        each.started.value_or(false) ? " started" : "", each.ready ? " ready" : "",
                        show_state(each.state), show_state(each.lastState));
    return out;
  }

  PodInput input() const {
    PodInput in;
    in.pod = gone_ ? nullptr : &pod_;
    in.runtime_status = runtime_status_ ? &*runtime_status_ : nullptr;
    in.tracked = &tracked_;
    in.now = now();
    in.mono = mono();
    in.node_ip = "192.0.2.1";
    in.runtime_name = "test";
    in.volumes_error = volumes_error_;
    in.config_errors = config_errors_;
    return in;
  }
  const runtime::SandboxStatus* runtime_status() const {
    return runtime_status_ ? &*runtime_status_ : nullptr;
  }
  WallTime now() const { return begin + passed_ + clock_set_; }
  MonoTime mono() const { return MonoTime(1s) + passed_; }

  core::Pod pod_;
  TrackedPod tracked_;
  std::map<std::tuple<std::string, uint32_t, size_t>, ProbeStreak> streaks_;
  std::optional<runtime::SandboxStatus> runtime_status_;
  Duration passed_{};
  Duration clock_set_{};
  bool gone_ = false;
  std::string volumes_error_;
  std::vector<std::pair<std::string, std::string>> config_errors_;
};

TEST(PodLife, goes_as_the_stories_say) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

}  // namespace
}  // namespace shoal::agent
