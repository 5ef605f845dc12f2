#include "tools/cli/upgrade_view.hpp"

#include <fmt/format.h>

#include <optional>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

struct NodeLevels {
  uint64_t applied = 0;
  UpgradeView view;
};

std::optional<NodeLevels> read_levels(const std::string& item) {
  const json::Value root = json::parse_or_null(item);
  const json::Value& status = json::at(root, "status");
  const json::Value& levels = json::at(status, "featureLevel");
  NodeLevels reported;
  reported.applied = json::integer_at(status, {"log", "applied"});
  auto& view = reported.view;
  view.level = json::integer_at(levels, "level");
  if (!view.level) return std::nullopt;  // no answer, or a witness
  view.held = json::is_true_at(levels, {"held"});
  view.rises = json::is_true_at(levels, {"rises"});
  view.verdict = json::text_at(levels, "verdict");
  for (const auto& each : json::list_at(status, "members"))
    view.members.push_back({json::text_at(each, "name"), json::text_at(each, "zone"),
                            static_cast<uint64_t>(json::integer_at(each, "lowestLevel")),
                            static_cast<uint64_t>(json::integer_at(each, "highestLevel")),
                            json::is_true_at(each, {"declaredDead"})});
  for (const auto& name : json::texts_at(levels, {"waitsFor"}))
    for (auto& member : view.members) member.waited_for |= member.name == name;
  return reported;
}

std::string note_of(const MemberLevels& member) {
  if (!member.waited_for) return member.dead ? "declared dead" : "";
  return member.dead ? "declared dead; waited for" : "waited for";
}

}  // namespace

Result<UpgradeView> view_upgrade(const std::vector<RaftAnswer>& answers) {
  std::optional<NodeLevels> newest;
  std::string why = "no node that holds the state answers";
  for (const auto& answer : answers) {
    auto reported = read_levels(answer.item);
    if (!reported && !answer.why.empty()) why = answer.node + ": " + answer.why;
    if (reported && (!newest || reported->applied > newest->applied)) newest = std::move(reported);
  }
  if (!newest) return Status(Code::unavailable, why);
  return std::move(newest->view);
}

std::string upgrade_text(const UpgradeView& view) {
  std::vector<TableRow> rows = {{"MEMBER", "ZONE", "KNOWS", "NOTE"}};
  for (const auto& member : view.members)
    rows.push_back({member.name, member.zone.empty() ? "-" : member.zone,
                    fmt::format("{}-{}", member.lowest, member.highest), note_of(member)});
  return format_table(rows) + fmt::format("\nfeature level {}{}; {}\n", view.level,
                                          view.held ? ", held" : "", view.verdict);
}

std::string upgrade_json(const UpgradeView& view) {
  std::string members;
  for (const auto& member : view.members)
    members += fmt::format(
        R"({}{{"name":{},"zone":{},"lowest":{},"highest":{},"declaredDead":{},"waitedFor":{}}})",
        members.empty() ? "" : ",", local::json_quoted(member.name),
        local::json_quoted(member.zone), member.lowest, member.highest, member.dead,
        member.waited_for);
  return fmt::format(R"({{"level":{},"held":{},"verdict":{},"members":[{}]}})", view.level,
                     view.held, local::json_quoted(view.verdict), members);
}

}  // namespace shoal::cli
