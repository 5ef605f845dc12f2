#include <gtest/gtest.h>

#include <sstream>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/wire.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/sdk/operators/analysis/baseline.hpp"
#include "tools/sdk/operators/analysis/events.hpp"
#include "tools/sdk/operators/analysis/plan.hpp"

namespace shoal::operators {
namespace {

// A line of a trace is one of:
//   step N [apply|delete KIND NAME]
//   watches KIND, accepts-old KIND, stale-begins, stale-ends
//   [VERB] ADDED|MODIFIED|DELETED KIND NAME UID [OBJECT]     with a verb, the operator wrote it
void add_line(const std::string& line, Trace& trace) {
  std::istringstream words(line);
  std::string first, verb, kind, name, uid, text;
  words >> first;
  const uint64_t revision = trace.changes.size();
  if (first == "step") {
    Stage& stage = trace.stages.emplace_back(Stage{.begin = revision});
    if (words >> stage.step >> verb >> kind >> name) stage.objects.insert({kind, "", name});
    stage.deletes = verb == "delete";
  } else if (first == "watches" || first == "accepts-old") {
    while (words >> kind) (first == "watches" ? trace.watched : trace.accepts_old).insert(kind);
  } else if (first.starts_with("stale-")) {
    (first == "stale-begins" ? trace.stale_begin : trace.stale_end) = revision;
  } else {
    if (std::islower(first[0])) {
      verb = first;
      words >> first;
    }
    std::getline(words >> kind >> name >> uid, text);
    json::Value object = yaml::parse(text).value();
    json::Value& metadata = object.set("metadata", json::at(object, "metadata"));
    metadata.set("name", name);
    metadata.set("uid", "00000000-0000-0000-0000-00000000000" + uid);
    metadata.set("resourceVersion", std::to_string(revision + 1));
    const json::Value event = json::Members{{"type", first}, {"object", object}};
    trace.changes.push_back(
        change_of(kind, event, [](auto, auto path) { return path == "noise"; }));
    if (verb.empty()) return;
    trace.writes.push_back(
        {trace.stages.back().step, verb, {kind, "", name}, "", first == "ADDED"});
  }
}

// Commands: `reference`, `compare [may-skip]` and `plans`, each followed by a trace.
struct Story {
  std::string run(const golden::Block& block) {
    Trace trace;
    for (size_t i = 1; i < block.lines.size(); ++i) add_line(block.lines[i], trace);
    std::string text;
    if (block.command() == "reference") references.push_back(trace);
    if (block.command().starts_with("compare"))
      for (const auto& one : Baseline(references).compare(trace, block.command() != "compare"))
        text += one.object + ": " + one.text + (one.lasts ? " (lasts)\n" : "\n");
    if (block.command() == "plans")
      for (const auto& plan : derive_plans(trace)) {
        text += print_plan(plan) + "\n";
        EXPECT_EQ(parse_plan(print_plan(plan)).value(), plan);
      }
    return text.empty() ? "ok\n" : text;
  }

  std::vector<Trace> references;
};

TEST(OperatorAnalysis, stories) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

TEST(OperatorAnalysis, refuses_malformed_plans) {
  for (const auto text : {"", "flood,step=1", "down", "down,step=x", "down,step=1,step=2",
                          "delay,step=1,kind=", "merge,step=1,from=2,kind=pods",
                          "kill-after,step=1,verb=get,kind=pods,nth=1",
                          "kill-after,step=1,verb=create,kind=pods,nth=0"})
    EXPECT_FALSE(parse_plan(text).ok()) << text;
}

TEST(OperatorAnalysis, confirms_only_differences_that_the_fault_causes) {
  const Difference size{"sets s", "size"}, color{"sets s", "color"};
  const RunEnd both{2, true, {size, color}}, only_size{2, true, {size}}, clean{2, false, {}};
  const auto result = [&](const RunEnd& repetition, const RunEnd& without_fault) {
    const Confirmation found = confirm(both, {both, repetition}, without_fault);
    std::string text(found.doubt);
    for (const auto& one : found.differences) text += one.aspect + ";";
    return text;
  };
  EXPECT_EQ(result(both, clean), "size;color;");
  EXPECT_EQ(result(only_size, clean), "size;");
  EXPECT_EQ(result(both, {2, false, {size}}), "color;");
  EXPECT_EQ(result({2, true, {}}, clean), "did not repeat");
  EXPECT_EQ(result(only_size, {2, false, {size}}), "also appears without the fault");
  // On a slow machine, a run can end before its fault, or before the step in question.
  EXPECT_EQ(result({1, false, {size}}, clean), "did not repeat");
  EXPECT_EQ(result(both, {1, false, {{"jobs j", "exists"}}}),
            "a run without the fault differs earlier");
}

std::string event_of(bool is_protobuf, const std::string& type, const std::string& uid,
                     int version) {
  const std::string revision = std::to_string(version);
  if (!is_protobuf)
    return R"({"type":")" + type + R"(","object":{"metadata":{"uid":")" + uid +
           R"(","resourceVersion":")" + revision + "\"}}}\n";
  std::string metadata, message, object, frame;
  protobuf::Printer(metadata).bytes_field(5, uid);
  protobuf::Printer(metadata).bytes_field(6, revision);
  protobuf::Printer(message).bytes_field(1, metadata);
  protobuf::print_envelope("v1", "Pod", message, object);
  EXPECT_EQ(identity_of(object).revision, static_cast<uint64_t>(version));
  protobuf::print_watch_frame(type, object, frame);
  return frame;
}

TEST(OperatorAnalysis, merges_events_that_arrive_in_pieces) {
  for (const bool is_protobuf : {false, true}) {
    const auto event = std::bind_front(event_of, is_protobuf);
    const std::string all = event("MODIFIED", "old", 1) + event("ADDED", "new", 2) +
                            event("ADDED", "brief", 3) + event("BOOKMARK", "", 3) +
                            event("DELETED", "old", 4) + event("DELETED", "brief", 5) +
                            event("MODIFIED", "new", 6);
    std::string stream;
    std::vector<std::string> events;
    for (const char byte : all)
      for (auto& one : take_events(stream += byte, is_protobuf)) events.push_back(one);
    EXPECT_EQ(merge_events(events, is_protobuf),
              (std::vector{event("BOOKMARK", "", 3), event("DELETED", "old", 4),
                           event("ADDED", "new", 6)}));
  }
}

}  // namespace
}  // namespace shoal::operators
