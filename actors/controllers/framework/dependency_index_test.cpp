#include "actors/controllers/framework/dependency_index.hpp"

#include <gtest/gtest.h>

#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {
namespace {

ObjectName reader_named(const std::string& name) {
  return {&objects::View::kind_of<core::Pod>(), "", name};
}

// Returns the readers that the creation of an object affects, each followed by a space.
std::string affected_by(DependencyIndex& index, const std::string& key,
                        const std::optional<schema::Labels>& labels, uint64_t revision = 10) {
  const store::Change change{Revision{revision}, nullptr,
                             std::make_shared<store::Object>(store::Object{.key = key})};
  std::string names;
  for (const auto& name : index.take_affected(change, [&](auto&) { return labels; }))
    names += name.name + " ";
  return names;
}

TEST(DependencyIndex, reports_each_affected_reader_once) {
  DependencyIndex index;
  const std::map<std::string, RecordedRead> reads = {
      {"all", {"/pods/", ""}},          {"get", {"/pods/a/p", ""}},
      {"longer", {"/pods/a/pp", ""}},   {"namespace", {"/pods/a/", ""}},
      {"elsewhere", {"/pods/b/", ""}},  {"web", {"/pods/a/", "app=web"}},
      {"db", {"/pods/", "app=db"}},     {"not-db", {"/pods/", "app!=db"}},
      {"both", {"/pods/", "app=web,x"}}};
  for (const auto& [name, read] : reads) index.set(reader_named(name), Revision{5}, {read});
  const schema::Labels web = {{"app", "web"}};
  EXPECT_EQ(affected_by(index, "/pods/a/p", web, 5), "");
  EXPECT_EQ(affected_by(index, "/pods/a/p", web), "all get namespace not-db web ");
  EXPECT_EQ(affected_by(index, "/pods/a/p", web), "");
  EXPECT_EQ(affected_by(index, "/pods/a/p", std::nullopt), "both db ");
  for (const char* name : {"longer", "elsewhere"}) index.set(reader_named(name), Revision{6}, {});
  EXPECT_EQ(index.bytes(), 0u);
}

TEST(DependencyIndex, stays_exact_for_many_selectors_that_share_a_label) {
  DependencyIndex index;
  for (int i = 0; i < 1000; ++i)
    index.set(reader_named(std::to_string(i)), Revision{5},
              {{"/pods/a/", "app=web,site=" + std::to_string(i)}});
  EXPECT_EQ(affected_by(index, "/pods/a/p", schema::Labels{{"app", "web"}, {"site", "777"}}),
            "777 ");
}

TEST(DependencyIndex, widens_reads_beyond_its_bounds) {
  DependencyIndex small({.bytes_max = 1});
  small.set(reader_named("exact"), Revision{5}, {{"/pods/a/p", ""}});
  small.set(reader_named("wide"), Revision{5}, {{"/pods/a/p", ""}, {"/pods/a/q", ""}});
  EXPECT_EQ(affected_by(small, "/pods/b/x", {}), "wide ");

  DependencyIndex few({.selectors_max = 1});
  few.set(reader_named("exact"), Revision{5}, {{"/pods/a/", "x"}});
  few.set(reader_named("wide"), Revision{5}, {{"/pods/a/", "y"}});
  EXPECT_EQ(affected_by(few, "/pods/a/p", schema::Labels()), "wide ");

  RecordedReads reads;
  for (size_t i = 0; i < 2 * recorded_reads_max; ++i)
    reads.add({"/pods/a/" + std::to_string(i), ""});
  EXPECT_EQ(reads.all().size(), recorded_reads_max + 1);
  EXPECT_EQ(reads.all().front().key, "/pods/");
}

}  // namespace
}  // namespace shoal::controllers
