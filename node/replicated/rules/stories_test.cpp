// Runs the stories in testdata/. A block changes the world, and its result is the next decision:
//
//   pool.status.formed = true       sets a fact to a JSON value; the stories below name their facts
//   step prints {"key": "k"}        ends the running step with this output of shoal-ceph
//   side prints {}                  likewise, for the step that runs beside it
//   wait 250                        lets milliseconds pass
//
// A step that has failed backs off for one decision.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "node/base/message_json/message_json.hpp"
#include "node/replicated/rules/daemons.hpp"
#include "node/replicated/rules/images.hpp"
#include "node/replicated/rules/mounts.hpp"
#include "node/replicated/rules/pool_checks.hpp"
#include "node/replicated/rules/ports.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::replicated {
namespace {

// Stands for a Step.
struct StoryStep {
  std::optional<CephRequest> request;  // while it runs
  std::optional<std::string> output;

  StepStatus observe() {
    if (!output) return {.state = request ? StepState::running : StepState::ready};
    StepStatus status{.result = step_result(request.value(), *output)};
    if (status.has_failed()) status.state = StepState::backing_off;
    *this = {};
    return status;
  }
};

// The node is n1.
class CephStory {
 public:
  virtual ~CephStory() = default;

  std::string run(const golden::Block& block) {
    for (const std::string& line : block.lines) apply(line);
    decide();
    return printed_.empty() ? "nothing\n" : std::exchange(printed_, "");
  }

 protected:
  virtual void decide() = 0;

  const json::Value& fact(std::string_view name) const { return json::at(facts_, name); }
  bool holds(std::string_view name) const { return json::is_true_at(facts_, {name}); }

  std::set<std::string> names(std::string_view name) const {
    const auto texts = json::texts_at(facts_, {name});
    return {texts.begin(), texts.end()};
  }

  template <class Object>
  Object object(std::string_view name) const {
    Object value;
    EXPECT_TRUE(schema::decode_json_tree(fact(name), Object::descriptor(), &value).ok());
    return value;
  }

  // The fact `record` is null, a record, or anything else for a file that cannot be read.
  template <class Record>
  Stored<Record> record() const {
    if (fact("record").is_null()) return std::optional<Record>();
    SHOAL_ASSIGN(const Record stored, node::message_from_json<Record>(fact("record")));
    return std::optional(stored);
  }

  // The node nX has the address 10.0.0.X. The facts `replicas` and `workers` list the nodes.
  cluster::Members members() const {
    cluster::Members all;
    for (const char* role : {"replicas", "workers"})
      for (const std::string& name : names(role))
        all[name] = {.name = name,
                     .host = "10.0.0." + name.substr(1),
                     .worker = names("workers").contains(name)};
    return all;
  }

  DaemonInput daemon(const StoragePool& pool) {
    return {pool, "n1", "10.0.0.1", step_.observe(), holds("runs"), now_};
  }

  void print(const std::string& line) { printed_ += line + "\n"; }

  void start(StoryStep& place, const std::optional<PlannedStep>& step) {
    if (!step) return;
    place.request = step->request;
    print(fmt::format("{}{} {}", &place == &side_ ? "beside: " : "", step_name(step->request),
                      step_input(step->request, std::nullopt)));
  }

  void wake_at(std::optional<MonoTime> time) {
    if (time) print(fmt::format("wake in {} ms", (*time - now_) / 1ms));
  }

  json::Value facts_ = json::Value::object();
  StoryStep step_;
  StoryStep side_;
  MonoTime now_{1h};

 private:
  void apply(const std::string& line) {
    const auto words = split_at(line, ' ');
    if (words[0] == "wait") {
      now_ += parse_integer<int>(words.at(1)).value() * 1ms;
      return;
    }

    const std::string rest(trim(line.substr(words[0].size() + 1 + words.at(1).size())));
    if (words[1] == "prints") {
      (words[0] == "side" ? side_ : step_).output = rest;
      return;
    }

    json::Value* place = &facts_;
    for (const std::string_view key : split_at(words[0], '.'))
      place = place->find(key) ? place->find(key) : &place->set(key, {});
    const auto value = json::parse(rest);
    ASSERT_TRUE(value.ok() && words[1] == "=") << line;
    *place = *value;
  }

  std::string printed_;
};

// Facts: pool, record, runs.
class MonitorStory final : public CephStory {
  void decide() override {
    const auto pool = object<StoragePool>("pool");
    const auto decision =
        decide_monitor({daemon(pool), record<MonitorRecord>(), side_.observe(), "/v"}, memory_);
    memory_ = decision.memory;
    if (decision.has_crashed) print("crashed");
    start(step_, decision.step);
    start(side_, decision.watch);
    if (decision.problem) print("report \"" + *decision.problem + "\"");
    wake_at(decision.wake_at);
  }

  MonitorMemory memory_;
};

// Facts: pool, record, runs, silent.
class DiskStory final : public CephStory {
  void decide() override {
    const auto pool = object<StoragePool>("pool");
    const auto decision = decide_disk(
        {daemon(pool), record<DiskRecord>(), side_.observe(), 0, names("silent")}, memory_);
    memory_ = decision.memory;
    if (decision.has_crashed) print("crashed");
    start(step_, decision.step);
    start(side_, decision.test);
    if (const auto& entry = decision.report)
      print(
          fmt::format(R"(report disk="{}" problem="{}" lacksCeph={} unreachable=[{}] recovered={})",
                      entry->disk, entry->problem, entry->lacksCeph,
                      fmt::join(entry->unreachable, " "), entry->recoveredFrom));
    wake_at(decision.wake_at);
  }

  DiskMemory memory_;
};

// Facts: volume, is_read_by_copy, source_is_releasing, is_host, has_monitor, busy_copies. The pool
// has the id p.
class ImageStory final : public CephStory {
  void decide() override {
    const auto volume = object<ReplicatedVolume>("volume");
    const auto decision =
        decide_image({.volume = volume,
                      .pool_id = "p",
                      .is_read_by_copy = holds("is_read_by_copy"),
                      .source_is_releasing = holds("source_is_releasing"),
                      .is_host = holds("is_host"),
                      .has_monitor = holds("has_monitor"),
                      .step = step_.observe(),
                      .busy = {{ImageWork::copy, json::integer_at(facts_, "busy_copies")}},
                      .now = now_},
                     memory_);
    memory_ = decision.memory;
    if (decision.has_new_purpose) step_ = {};
    start(step_, decision.step);
    if (memory_.is_done) print("record the work, with the key \"" + memory_.key + "\"");
    if (decision.problem) print("report \"" + *decision.problem + "\"");
    wake_at(decision.wake_at);
  }

  ImageMemory memory_;
};

// Facts: volume, record, client_hangs, containers_stopped, connects, has_abandoned_snapshot.
class MountStory final : public CephStory {
  Result<std::optional<Attachment>> attachment() const {
    SHOAL_ASSIGN(const auto stored, record<AttachmentRecord>());
    if (!stored) return std::optional<Attachment>();
    return std::optional(Attachment{stored->uid, stored->epoch, stored->client.value_or(""),
                                    stored->mounted_bytes.value_or(0)});
  }

  void decide() override {
    const auto volume = object<ReplicatedVolume>("volume");
    const MountInput input{
        .node = "n1",
        .name = "v",
        .volume = &volume,
        .step = step_.observe(),
        .attachment = attachment(),
        .client_hangs = holds("client_hangs"),
        .containers = holds("containers_stopped") ? Containers::stopped : Containers::may_run,
        .has_pool = true,
        .connects = int(json::integer_at(facts_, "connects")),
        .has_abandoned_snapshot = holds("has_abandoned_snapshot"),
        .snapshot_removal = side_.observe(),
        .now = now_};
    const bool may_be_discarded = may_discard(input, memory_);
    const auto decision = decide_mount(input, memory_);
    memory_ = decision.memory;

    if (!decision.failure.empty()) print("failed: " + decision.failure);
    if (decision.stops_containers) print("stop the containers");
    start(step_, decision.step);
    start(side_, decision.snapshot_removal);
    if (const auto& status = decision.status)
      print(fmt::format(R"(report phase={} client="{}" problem="{}")", status->writer.phase,
                        status->writer.client, status->problem));
    wake_at(decision.wake_at);

    const bool discards =
        decision.step && std::holds_alternative<DiscardVolume>(decision.step->request);
    EXPECT_TRUE(!discards || may_be_discarded);
    if (!may_be_discarded && volume.status.writer.phase == phase::mounted)
      print("must not be discarded");
  }

  MountMemory memory_;
};

// Facts: pool, replicas, has_unreadable_volume, loses_writes, and `report`, which is the output of
// a check that ends with `step prints`. The pool keeps the status that a decision writes.
class CheckStory final : public CephStory {
  void decide() override {
    if (step_.output == "") step_.output = json::print(fact("report"));
    auto pool = object<StoragePool>("pool");
    if (status_) pool.status = *status_;

    CheckInput input{.pool = {.pool = pool, .members = members(), .host = "n1"},
                     .step = step_.observe(),
                     .now = now_,
                     .now_s = now_.time_since_epoch() / 1s};
    if (!holds("has_unreadable_volume")) input.volumes.emplace();
    const auto decision = decide_check(input, memory_);
    memory_ = decision.memory;
    start(step_, decision.step);
    wake_at(decision.wake_at);
    if (!decision.status) return;

    const PoolHealth& health = decision.status->health;
    print(fmt::format(R"(write host={} copies={} problem="{}")", decision.status->host,
                      health.copies, health.problem));
    if (holds("loses_writes")) return;
    status_ = decision.status;
    decide();
  }

  CheckMemory memory_;
  std::optional<StoragePoolStatus> status_;
};

// Facts: pool, replicas, workers, writers, has_own_address.
class PortStory final : public CephStory {
  void decide() override {
    const auto pool = object<StoragePool>("pool");
    const PortAccess access = decide_ports(
        {pool.status, members(), "n1", names("writers"), {0}, holds("has_own_address")});
    for (const uint32_t client : access.clients)
      print(print_ipv4(client) + (access.servers.contains(client) ? " serves" : " connects"));
    if (access.own) print("own connections come from " + print_ipv4(*access.own));
  }
};

TEST(CephStories, monitors) {
  EXPECT_EQ(golden::check_stories<MonitorStory>("testdata/monitors"), "");
}

TEST(CephStories, disks) {
  EXPECT_EQ(golden::check_stories<DiskStory>("testdata/disks"), "");
}

TEST(CephStories, images) {
  EXPECT_EQ(golden::check_stories<ImageStory>("testdata/images"), "");
}

TEST(CephStories, mounts) {
  EXPECT_EQ(golden::check_stories<MountStory>("testdata/mounts"), "");
}

TEST(CephStories, checks) {
  EXPECT_EQ(golden::check_stories<CheckStory>("testdata/checks"), "");
}

TEST(CephStories, ports) {
  EXPECT_EQ(golden::check_stories<PortStory>("testdata/ports"), "");
}

}  // namespace
}  // namespace shoal::replicated
