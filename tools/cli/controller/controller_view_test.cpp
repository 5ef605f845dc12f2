#include "tools/cli/controller/controller_view.hpp"

#include <gtest/gtest.h>

#include "schema/codec/yaml/yaml.hpp"

namespace shoal::cli {
namespace {

std::string changes_after(ControllerChanges& changes, const std::string& status) {
  std::string text;
  const auto controller = yaml::parse("{spec: {primary: {kind: Site}}, status: {" + status + "}}");
  for (const auto& line : changes.since_last(controller.value())) text += line + "\n";
  return text;
}

TEST(ControllerChanges, ReportEachChangeOnce) {
  ControllerChanges changes;
  const std::string old = "endedSessions: [{node: n1, reason: Silent, message: old, time: t1}], ";
  const std::string active = old + "epoch: 2, active: {replica: a, node: n1}, ";
  const std::string failing = "failingCount: 1, failing: [{namespace: x, name: b, message: boom}]";
  EXPECT_EQ(changes_after(changes, old + "conditions: [{type: Ready, status: 'False'}]"), "");
  EXPECT_EQ(changes_after(changes,
                          old + "conditions: [{type: Ready, status: 'False', reason: NoReplica}]"),
            "");
  EXPECT_EQ(changes_after(changes, active), "a is active on n1, in epoch 2\n");
  EXPECT_EQ(changes_after(changes, active + failing), "Site x/b fails: boom\n");
  EXPECT_EQ(changes_after(changes, active + failing), "");
  EXPECT_EQ(changes_after(changes, active), "Site x/b no longer fails\n");
  EXPECT_EQ(changes_after(changes, active + "fights: [{object: Pod x/b, field: .a, manager: m}]"),
            "m keeps changing .a of Pod x/b\n");
}

TEST(ControllerChanges, DoNotReportARecoveryWithoutAReplica) {
  ControllerChanges changes;
  changes_after(changes, "active: {replica: a}, failing: [{name: b}]");
  EXPECT_EQ(changes_after(changes, "endedSessions: [{node: n2, reason: Silent, message: why}]"),
            "n2 ended a session (Silent): why\n");
}

}  // namespace
}  // namespace shoal::cli
