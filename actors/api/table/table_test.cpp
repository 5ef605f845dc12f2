// Each block of testdata/*.txt contains "row GROUP/PLURAL", an object as JSON, "----", and the row
// for it at a fixed time, without the object. Run with REWRITE=1 to update the rows.

#include "actors/api/table/table.hpp"

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/api/time.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::api {
namespace {

const WallTime table_time =
    wall_from_unix_ns(api::Time::parse("2026-01-02T00:00:00Z")->unix_s() * 1'000'000'000);

const schema::Kind* kind_named(const std::string& name) {
  auto slash = name.find('/');
  for (const auto& kind : kinds()) {
    if (kind.group == name.substr(0, slash) && kind.plural == name.substr(slash + 1)) return &kind;
  }
  return nullptr;
}

json::Value table_of(const schema::Kind& kind, const schema::Box& object) {
  const schema::Box* row = &object;
  json::Writer out;
  write_table(kind, {&row, 1}, {}, IncludeObject::none, table_time, out);
  return *json::parse(out.take());
}

std::string row_of(const schema::Kind& kind, const std::string& text) {
  schema::Box object(*kind.structure);
  auto status = schema::decode_json(text, *kind.structure, object.get());
  if (!status.ok()) return status.to_string();
  auto table = table_of(kind, object);
  auto& row = table.find("rows")->elements().front();
  row.erase("object");
  return row.members().size() == 1 ? json::print(*row.find("cells")) : json::print(row);
}

std::string run(const golden::Block& block) {
  const schema::Kind* kind = kind_named(block.command().substr(4));
  return (kind ? row_of(*kind, block.body()) : "no such kind") + "\n";
}

TEST(Table, rows_are_as_recorded) {
  EXPECT_EQ(golden::check_folder("testdata", [] { return run; }), "");
}

TEST(Table, every_kind_writes_as_many_cells_as_it_has_columns) {
  for (const auto& kind : kinds()) {
    if (kind.columns.empty()) continue;
    auto table = table_of(kind, schema::Box(*kind.structure));
    const auto& cells = *table.find("rows")->elements().front().find("cells");
    // As in Kubernetes, an IPAddress has a cell for its age but no such column.
    const size_t extra = kind.plural == "ipaddresses" ? 1 : 0;
    EXPECT_EQ(cells.elements().size(), kind.columns.size() + extra) << kind.plural;
    for (const auto& column : table.find("columnDefinitions")->elements()) {
      auto name = column.find("name")->text();
      EXPECT_NE(column.find("description")->text(), name) << kind.plural << " " << name;
    }
  }
}

TEST(HumanDuration, has_fewer_digits_the_longer_it_is) {
  auto shown = [](int64_t seconds) { return human_duration(std::chrono::seconds(seconds)); };
  EXPECT_EQ(shown(-2), "<invalid>");
  EXPECT_EQ(shown(0), "0s");
  EXPECT_EQ(shown(119), "119s");
  EXPECT_EQ(shown(120), "2m");
  EXPECT_EQ(shown(599), "9m59s");
  EXPECT_EQ(shown(600), "10m");
  EXPECT_EQ(shown(3 * 3600 - 1), "179m");
  EXPECT_EQ(shown(3 * 3600), "3h");
  EXPECT_EQ(shown(7 * 3600 + 60), "7h1m");
  EXPECT_EQ(shown(48 * 3600 - 1), "47h");
  EXPECT_EQ(shown(50 * 3600), "2d2h");
  EXPECT_EQ(shown(8 * 86400), "8d");
  EXPECT_EQ(shown(800 * 86400), "2y70d");
  EXPECT_EQ(shown(3000 * 86400ll), "8y");
}

TEST(AgeFormatter, handles_times_of_distant_years) {
  const AgeFormatter ages{table_time};
  EXPECT_EQ(ages(api::Time::parse("2500-01-01T00:00:00Z").value()), "<invalid>");
  EXPECT_EQ(ages(api::MicroTime::parse("1500-01-01T00:00:00.000000Z").value()), "192y");
}

}  // namespace
}  // namespace shoal::api
