#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "node/operations/backup/volume_rules/tickets.hpp"

namespace shoal::backup {
namespace {

const Settings hourly{.bucket = Bucket{"https://s3", "r", "b", "p/", "key-id", "secret-key"}};
constexpr int64_t noon_s = 1'000'000;

// The claim default/a is on the node w1, and kube-system/b is on w2.
class VolumeDispatch : public testing::Test {
 protected:
  VolumeDispatch() {
    put_volume("default", "a", "w1");
    put_volume("kube-system", "b", "w2");
  }
  void given(const std::string& yaml) { ASSERT_EQ(story_.run("given\n" + yaml + "\n"), ""); }
  void put_volume(const char* namespace_, const char* name, const char* node,
                  const std::string& annotation = "a: b") {
    given(fmt::format(R"(kind: PersistentVolumeClaim
metadata: {{namespace: {0}, name: {1}, uid: claim-{1}}}
spec: {{volumeName: {1}}}
status: {{phase: Bound}}
---
kind: PersistentVolume
metadata: {{name: {1}, annotations: {{shoal.dev/folder-created: "true", {3}}}}}
spec:
  claimRef: {{namespace: {0}, name: {1}, uid: claim-{1}}}
  csi: {{driver: local-path.shoal.dev, volumeHandle: {1}, volumeAttributes: {{node: {2}}}}})",
                      namespace_, name, node, annotation));
  }
  Situation at(const char* node, int64_t now_s = noon_s) {
    return {story_.world().model().view(), node, false, hourly, series_, now_s};
  }
  void store(const objects::Operation& write) {
    story_.world().model().put(*write.kind, write.object.clone());
  }
  std::optional<Order> order_of(const char* node, int64_t now_s = noon_s) {
    if (const auto write = next_backup(at(node), {}, "salt").write) store(*write);
    return next_backup(at(node, now_s), {}, "salt").order;
  }
  void put_pod(const char* phase, const char* state) {
    given(fmt::format(R"(kind: Pod
metadata: {{name: p, uid: p, annotations: {{shoal.dev/backup-command: dump}}}}
spec:
  nodeName: w1
  containers: [{{name: c, image: i, volumeMounts: [{{name: v, mountPath: /v}}]}}]
  volumes: [{{name: v, persistentVolumeClaim: {{claimName: a}}}}]
status: {{phase: {}, containerStatuses: [{{name: c, state: {{{}: {{}}}}}}]}})",
                      phase, state));
  }
  bool may(const char* node, const Ticket& ticket, const char* method,
           const std::string& path = "config") {
    return grant(at(node), ticket, {method, path}).ok();
  }

  controllers::testing::StoryRunner story_{{}};
  std::string series_ = "first";
};

TEST_F(VolumeDispatch, a_worker_reaches_only_the_repository_of_its_own_volume) {
  const Order order = order_of("w1").value();
  EXPECT_EQ(node::print_message(order).find("secret-key"), std::string::npos);
  const Ticket own = order.ticket, foreign = order_of("w2").value().ticket;
  EXPECT_TRUE(may("w1", own, "PUT", "data/" + std::string(64, 'a')));
  EXPECT_TRUE(may("w1", own, "GET", "keys/"));
  for (const char* path : {"", "/", "../", "data/../../x", "keys/x", "config?acl", "locks/"})
    EXPECT_FALSE(may("w1", own, "GET", path)) << path;
  EXPECT_FALSE(may("w1", own, "DELETE", "keys/"));
  EXPECT_FALSE(may("w1", own, "POST"));
  for (const char* volume : {"a", "b", "", "missing"})
    for (const bool restores : {false, true}) {
      const Ticket forged{volume, foreign.repository, foreign.bucket, restores};
      EXPECT_FALSE(may("w1", forged, "GET")) << volume;
      EXPECT_TRUE(record_result(at("w1"), forged, {}).empty()) << volume;
    }
  series_ = "of a restored cluster";
  EXPECT_NE(order_of("w1").value().ticket.repository, own.repository);
  EXPECT_FALSE(may("w1", own, "DELETE"));
}

TEST_F(VolumeDispatch, a_restore_only_reads_and_stays_in_its_namespace) {
  const std::string annotation =
      "shoal.dev/restore: " + order_of("w1").value().ticket.repository + " 0";
  put_volume("default", "copy", "w3", annotation);
  Ticket ticket = next_restore(at("w3")).order.value().ticket;
  EXPECT_TRUE(may("w3", ticket, "GET"));
  EXPECT_FALSE(may("w3", ticket, "PUT") || may("w3", ticket, "DELETE"));
  EXPECT_FALSE(order_of("w3"));
  put_volume("default", "copy", "w3");
  EXPECT_FALSE(may("w3", ticket, "GET"));
  put_volume("kube-system", "b", "w2", annotation);
  ticket.volume = "b";
  EXPECT_FALSE(next_restore(at("w2")).order);
  EXPECT_FALSE(may("w2", ticket, "GET"));
}

TEST_F(VolumeDispatch, a_repeated_report_does_not_answer_the_next_order_for_the_same_backup) {
  const std::string annotation = "shoal.dev/restore: " + order_of("w1").value().ticket.repository;
  put_volume("default", "copy", "w3", annotation + " first 7");
  const Order order = next_restore(at("w3")).order.value();
  EXPECT_EQ(order.at_s, 7);
  EXPECT_EQ(record_result(at("w3"), order.ticket, {}).size(), 1u);
  put_volume("default", "copy", "w3", annotation + " second 7");
  EXPECT_TRUE(record_result(at("w3"), order.ticket, {}).empty());
}

TEST_F(VolumeDispatch, a_restore_in_progress_does_not_hide_the_next_one) {
  const std::string annotation =
      "shoal.dev/restore: " + order_of("w1").value().ticket.repository + " 0";
  for (const char* name : {"first", "second"}) put_volume("default", name, "w3", annotation);
  EXPECT_EQ(next_restore(at("w3"), {{"first"}}).order.value().ticket.volume, "second");
  EXPECT_FALSE(next_restore(at("w3"), {{"first", "second"}}).order);
}

TEST_F(VolumeDispatch, a_result_counts_once_and_a_failed_check_is_repeated) {
  int64_t now_s = noon_s;
  const std::tuple<int64_t, int64_t, const char*> attempts[] = {
      {0, 1, ""}, {3600, 0, ""}, {86400, 2, "damaged"}, {900, 2, ""}, {3600, 0, ""}};
  for (const auto& [after_s, read_part, error] : attempts) {
    const Order order = order_of("w1", now_s += after_s).value();
    EXPECT_EQ(order.read_part, read_part);
    store(record_result(at("w1", now_s), order.ticket, {error}).at(0));
    EXPECT_EQ(find_repository(at("w1").view, order.ticket.repository)->good_s == now_s, !*error);
    EXPECT_TRUE(record_result(at("w1", now_s + 7200), order.ticket, {}).empty());
    EXPECT_FALSE(order_of("w1", now_s + 1));
  }
}

TEST_F(VolumeDispatch, annotations_exclude_and_include_claims) {
  const std::string ephemeral = "ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: p}]";
  const std::pair<std::string, bool> cases[] = {
      {"annotations: {shoal.dev/backup: 'false'}", false},
      {ephemeral, false},
      {ephemeral + ", annotations: {shoal.dev/backup: 'true'}", true}};
  for (const auto& [metadata, saved] : cases) {
    given("kind: PersistentVolumeClaim\nmetadata: {name: a, uid: claim-a, " + metadata + "}");
    EXPECT_EQ(order_of("w1").has_value(), saved) << metadata;
  }
}

TEST_F(VolumeDispatch, a_command_that_is_skipped_or_unfinished_prevents_the_backup) {
  put_pod("Pending", "waiting");
  EXPECT_FALSE(order_of("w1"));
  put_pod("Running", "waiting");
  EXPECT_NE(order_of("w1").value().obstacle, "");
  put_pod("Succeeded", "terminated");
  EXPECT_EQ(order_of("w1").value().obstacle, "");
  put_pod("Running", "running");
  const Order order = order_of("w1").value();
  EXPECT_EQ(order.command.at(2), "dump");
  store(record_activity(at("w1"), order.ticket, Activity::command)->at(0));
  EXPECT_TRUE(record_activity(at("w1", noon_s + 59), order.ticket, Activity::command)->empty());
  put_pod("Failed", "terminated");
  EXPECT_NE(order_of("w1").value().obstacle, "");
}

TEST_F(VolumeDispatch, a_busy_node_gets_the_orders_of_other_claims) {
  put_pod("Running", "running");
  order_of("w1");
  put_volume("kube-system", "b", "w1");
  EXPECT_EQ(order_of("w1").value().ticket.volume, "a");
  for (const Busy& busy :
       {Busy{.volumes = {"a"}}, Busy{.pods = {"p"}}, Busy{.namespaces = {"default"}}})
    EXPECT_EQ(next_backup(at("w1"), {}, "", busy).order.value().ticket.volume, "b");
}

TEST_F(VolumeDispatch, an_order_ends_with_its_namespace) {
  const Ticket ticket = order_of("w2").value().ticket;
  EXPECT_TRUE(record_activity(at("w2"), ticket, Activity::saving).ok());
  given(
      "kind: Namespace\nmetadata: {name: kube-system, deletionTimestamp: '2026-01-01T00:00:00Z'}");
  EXPECT_EQ(record_activity(at("w2"), ticket, Activity::saving).status().code(), Code::forbidden);
  EXPECT_FALSE(order_of("w2"));
}

TEST_F(VolumeDispatch, a_deleted_claim_is_saved_until_it_is_gone) {
  given(
      "kind: PersistentVolumeClaim\nmetadata: {name: a, uid: claim-a, deletionTimestamp: "
      "'2026-01-01T00:00:00Z'}");
  const Ticket ticket = order_of("w1").value().ticket;
  EXPECT_TRUE(record_activity(at("w1"), ticket, Activity::saving).ok());
}

TEST_F(VolumeDispatch, no_clock_decides_which_backup_is_the_newest) {
  constexpr int64_t year_2100_s = 4102444800;
  const Ticket first = order_of("w1", year_2100_s).value().ticket;
  store(record_result(at("w1", year_2100_s), first, {}).at(0));
  series_ = "second";
  Ticket forged = order_of("w1").value().ticket;
  forged.began_s = year_2100_s;
  store(record_result(at("w1"), forged, {.snapshots = {year_2100_s}}).at(0));
  const Repository best = coverage_of_claims(at("w1").view, forged.bucket).at(0).best.value();
  EXPECT_EQ(best.id, forged.repository);
  ASSERT_EQ(best.content.backups.size(), 1u);
  EXPECT_EQ(best.content.backups[0].time_s, noon_s);
}

// All entries, as version 0.1.0 has written them.
const Entries released_entries{
    {"access-mode", "ReadWriteOnce"},
    {"activity", "saving"},
    {"activity-began", "11"},
    {"alive", "12"},
    {"attempted", "13"},
    {"attempts", "14"},
    {"bucket", "s3://b/p/ at https://s3"},
    {"claim", "default/a"},
    {"claim-metadata", R"({"labels":{},"annotations":{}})"},
    {"claim-uid", "claim-a"},
    {"class", "local-path"},
    {"cluster-epoch", "15"},
    {"command-unfinished", "1"},
    {"content", R"({"snapshots":[{"id":"ab","time":16,"changed":true}],"bytes":17,"images":[]})"},
    {"created", "18"},
    {"error", "no space"},
    {"failures", "19"},
    {"good", "16"},
    {"node", "w1"},
    {"rank", "20"},
    {"read", "21"},
    {"reads", "22"},
    {"reclaim-policy", "Delete"},
    {"request", "123"},
    {"salt", "456"},
    {"served", "789"},
    {"size", "1Gi"}};

class StoredRepository : public VolumeDispatch {
 protected:
  Repository store_entries(const Entries& entries) {
    const Situation situation = at("w1");
    const std::string id = repository_id(situation, source_of(situation.view, "a").value());
    core::ConfigMap map;
    map.metadata.namespace_ = objects_namespace;
    map.metadata.name = repository_prefix + id;
    map.data = entries;
    store(objects::create_of(map));
    return find_repository(at("w1").view, id).value();
  }
};

TEST_F(StoredRepository, keeps_the_entries_of_the_first_release) {
  const Repository repository = store_entries(released_entries);
  EXPECT_EQ(repository.served_request, "789");
  EXPECT_EQ(repository.parts_read, 22);
  EXPECT_EQ(repository.part_read_s, 21);
  EXPECT_TRUE(repository.last_has_changed());
  EXPECT_EQ(config_map_of(at("w1").view, repository).data, released_entries);
  EXPECT_EQ(config_map_of(at("w1").view, {repository, "new"}).data, released_entries);
}

// With 0 in place of its `attempts`, the next backup would delete all earlier ones.
TEST_F(StoredRepository, is_neither_used_nor_changed_if_an_entry_is_missing_or_malformed) {
  Entries entries = released_entries;
  const std::string id = store_entries(entries).id;
  const Ticket ticket = order_of("w1").value().ticket;
  put_volume("default", "copy", "w3", "shoal.dev/restore: " + id + " 0");

  for (const bool is_missing : {false, true}) {
    entries["attempts"] = "many";
    if (is_missing) entries.erase("attempts");
    const Repository damaged = store_entries(entries);
    EXPECT_NE(damaged.error.find("attempts"), std::string::npos) << damaged.error;
    EXPECT_EQ(coverage_of_claims(at("w1").view, "").at(0).current->error, damaged.error);

    const Dispatch next = next_backup(at("w1"), {}, "salt");
    EXPECT_FALSE(next.order || next.write);
    EXPECT_FALSE(may("w1", ticket, "DELETE"));
    EXPECT_TRUE(record_result(at("w1"), ticket, {}).empty());
    EXPECT_FALSE(next_restore(at("w3")).order);
    EXPECT_THROW(config_map_of(at("w1").view, damaged), std::logic_error);
  }
}

// The claim default/a has a replicated volume.
class ReplicatedDispatch : public VolumeDispatch {
 protected:
  ReplicatedDispatch() {
    given("{kind: StoragePool, metadata: {name: replicated}, spec: {id: new}}");
    given(R"(kind: PersistentVolume
metadata: {name: a}
spec:
  claimRef: {namespace: default, name: a, uid: claim-a}
  csi: {driver: replicated.shoal.dev, volumeHandle: r})");
  }
  void set_writer(const std::string& writer, const std::string& pool = "new") {
    given("{kind: ReplicatedVolume, metadata: {name: r}, status: {pool: " + pool + ", writer: {" +
          writer + "}}}");
  }
  bool replica_wants_attachment(int64_t now_s) {
    for (int writes = 0; writes < 2; ++writes) {
      Situation situation = at("n1", now_s);
      situation.is_self = true;
      if (const auto write = next_backup(situation, {}, "salt").write) store(*write);
    }
    return source_of(at("n1").view, "a")
        ->volume->metadata.annotations.contains("shoal.dev/backup-due");
  }
};

TEST_F(ReplicatedDispatch, an_order_ends_with_its_attachment) {
  set_writer("node: w1, phase: Mounted, epoch: 1");
  const Order order = order_of("w1").value();
  EXPECT_EQ(order.folder, ".replicated/r/mount/data");
  EXPECT_TRUE(may("w1", order.ticket, "PUT"));
  for (const char* writer :
       {"node: w1, phase: Fencing, epoch: 1", "node: w1, phase: Mounted, epoch: 2",
        "node: w3, phase: Mounted, epoch: 3"}) {
    set_writer(writer);
    EXPECT_FALSE(may("w1", order.ticket, "PUT")) << writer;
    EXPECT_TRUE(record_result(at("w1"), order.ticket, {}).empty()) << writer;
  }
  EXPECT_EQ(order_of("w3").value().ticket.repository, order.ticket.repository);
}

TEST_F(ReplicatedDispatch, an_idle_volume_is_attached_while_its_backup_is_due) {
  set_writer("", "lost");
  EXPECT_FALSE(replica_wants_attachment(noon_s));
  set_writer("");
  EXPECT_TRUE(replica_wants_attachment(noon_s));
  set_writer("node: n1, phase: Mounted");
  EXPECT_TRUE(replica_wants_attachment(noon_s));
  store(record_result(at("n1"), order_of("n1").value().ticket, {}).at(0));
  EXPECT_FALSE(replica_wants_attachment(noon_s + 1));
  set_writer("epoch: 1");
  EXPECT_FALSE(replica_wants_attachment(noon_s + 3599));
  EXPECT_TRUE(replica_wants_attachment(noon_s + 3600));
}

TEST(VolumeSchedule, follows_the_interval_the_bucket_and_requests) {
  const std::string bucket = hourly.bucket->location();
  const std::pair<RepositoryState, bool> cases[] = {
      {{.bucket = bucket, .good_s = noon_s - 3599}, false},
      {{.bucket = bucket, .good_s = noon_s - 3600}, true},
      {{.bucket = bucket, .good_s = noon_s + 86400}, true},
      {{.bucket = "another", .good_s = noon_s - 1}, true},
      {{.request = "now", .bucket = bucket, .good_s = noon_s - 1}, true},
      {{.attempted_s = noon_s - 899, .failures = 20}, false},
      {{.attempted_s = noon_s - 900, .failures = 20}, true}};
  for (const auto& each : cases)
    EXPECT_EQ(is_due({each.first}, hourly, noon_s), each.second) << &each - cases;
}

}  // namespace
}  // namespace shoal::backup
