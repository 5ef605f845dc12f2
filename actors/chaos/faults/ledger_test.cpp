#include "actors/chaos/faults/ledger.hpp"

#include <gtest/gtest.h>

#include <set>

#include "schema/base/golden/golden.hpp"

namespace shoal::chaos {
namespace {

// Each line is "NAME SPEC", with the spec as JSON. Accepted faults stay in the ledger of n1.
class LedgerStory {
 public:
  std::string run(const golden::Block& block) {
    std::string result;
    for (const std::string& line : block.lines) {
      const Result<std::string> created = create(line);
      result += (created.ok() ? *created : created.status().to_string()) + "\n";
    }
    return result;
  }

 private:
  static std::optional<Targets::Pod> find_pod(const live::FaultPod& pod) {
    if (pod.name == "pending") return Targets::Pod{"uid-2", ""};
    return pod.name == "web" ? std::optional(Targets::Pod{"uid-1", "n1"}) : std::nullopt;
  }
  Result<std::string> create(const std::string& line) {
    const size_t space = line.find(' ');
    SHOAL_ASSIGN(auto fault, parse_fault(R"({"spec":)" + line.substr(space) + "}"));
    fault.metadata.name = line.substr(0, space);
    SHOAL_TRY(live::default_and_validate(fault));
    SHOAL_TRY(resolve_targets(fault.spec, {{"n2", "n3"}, find_pod}));
    SHOAL_TRY(check_room(ledger_, fault));
    ledger_[fault.metadata.name].active.spec = fault.spec;
    const std::string json = fault_json(fault);
    const size_t spec = json.find(R"({"type")");
    return json.substr(spec, json.find(R"(,"status")") - spec);
  }

  Ledger ledger_;
};

TEST(FaultLedger, stories) {
  EXPECT_EQ(golden::check_stories<LedgerStory>("testdata"), "");
}

LedgerEntry record_of(const std::string& name) {
  LedgerEntry record;
  record.metadata.name = record.active.name = name;
  record.active.spec.type = "SuspendActor";
  record.active.spec.node = "n1";
  record.active.spec.actor = "n1/" + name;
  record.active.spec.duration = api::Duration::from_ns(Duration(10s).count());
  record.armed_at = WallTime(1'700'000'000s);
  record.active.armed = MonoTime(100s);
  record.begins = MonoTime(101s);
  record.active.ends = MonoTime(111s);
  return record;
}

TEST(FaultLedger, the_schema_and_the_table_have_the_same_types) {
  std::set<std::string_view> in_table, in_schema;
  for (const auto& type : live::fault_types()) in_table.insert(type.name);
  for (const auto value : live::FaultSpec::descriptor().find("type")->enumeration)
    in_schema.insert(value);
  EXPECT_EQ(in_table, in_schema);
}

TEST(FaultLedger, unfinished_faults_are_limited_and_ended_ones_only_keep_their_names) {
  Ledger ledger;
  for (size_t i = 0; i < unfinished_faults_max; ++i)
    ledger[std::to_string(i)] = record_of(std::to_string(i));
  live::Fault next = fault_of(record_of("next"), {});
  EXPECT_EQ(check_room(ledger, next).code(), Code::too_many_requests);
  ledger["0"].ended = MonoTime(105s);
  next.spec.actor = "n1/0";
  EXPECT_TRUE(check_room(ledger, next).ok());
  next.metadata.name = "0";
  EXPECT_EQ(check_room(ledger, next).code(), Code::already_exists);
}

TEST(FaultLedger, the_oldest_ended_faults_expire) {
  Ledger ledger{{"unfinished", record_of("unfinished")}};
  for (size_t i = 0; i <= ended_faults_max; ++i) ledger[std::to_string(i)].ended = MonoTime(1s * i);
  EXPECT_EQ(expired_faults(ledger, MonoTime(300s)), std::vector<std::string>{"0"});
  EXPECT_EQ(expired_faults(ledger, MonoTime(ended_fault_kept + 2s)).size(), 3u);
  EXPECT_EQ(expired_faults(ledger, MonoTime(24h)).size(), ended_faults_max + 1);
}

TEST(FaultLedger, a_fault_is_begun_observed_and_ended_on_time) {
  LedgerEntry record = record_of("a");
  EXPECT_EQ(next_step(record, MonoTime(100s)), Step::none);
  EXPECT_EQ(next_step(record, MonoTime(101s)), Step::begin);
  EXPECT_EQ(next_step(record, MonoTime(111s)), Step::end) << "a late fault is not injected";
  record.begun = true;
  EXPECT_EQ(next_step(record, MonoTime(110s)), Step::observe);
  record.active.evidence.completed = true;
  EXPECT_EQ(next_step(record, MonoTime(110s)), Step::end);
  record.inherited = true;
  EXPECT_EQ(next_step(record, MonoTime(200s)), Step::adopt);
}

TEST(LedgerEntry, survives_a_restart_of_the_same_cluster) {
  LedgerEntry record = record_of("a");
  record.begun = true;
  record.created_by = "ann";
  record.active.id = 7;
  record.active.memo = std::string("\0\xff", 2);
  record.active.evidence = {MonoTime(102s), {{"held", 3}}, "held 3 messages", true, true};
  record.must_end(end_deleted, "bob");
  record.must_end(end_deadline, "n1");
  const Bytes saved = encode_record(record, "cluster");
  const auto read = decode_record(saved, "cluster");
  ASSERT_TRUE(read.ok()) << read.status().message();
  EXPECT_EQ(fault_json(fault_of(*read, MonoTime(105s))),
            fault_json(fault_of(record, MonoTime(105s))));
  EXPECT_EQ(read->ended_by, "bob");
  EXPECT_EQ(read->active.evidence, record.active.evidence);
  EXPECT_EQ(read->active.memo, record.active.memo);
  EXPECT_TRUE(read->inherited);
  EXPECT_FALSE(decode_record(saved, "another").ok());
  EXPECT_FALSE(decode_record(Bytes::copy(saved.view().substr(0, 40)), "cluster").ok());
}

}  // namespace
}  // namespace shoal::chaos
