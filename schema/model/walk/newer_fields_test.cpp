#include "schema/model/walk/newer_fields.hpp"

#include <gtest/gtest.h>

#include "schema/model/walk/sample_tables.hpp"

namespace shoal::schema {
namespace {

struct Leaf {
  std::string old, fresh;
  static const Struct& descriptor() {
    static sample::Table<Leaf> table;
    static const Struct& type = [&]() -> const Struct& {
      table.add("old", &Leaf::old);
      table.add("fresh", &Leaf::fresh).since = 3;
      return table.finish("Leaf", "io.example.v1.Leaf");
    }();
    return type;
  }
};

struct Tree {
  std::vector<Leaf> leaves;
  std::optional<int32_t> height;
  static const Struct& descriptor() {
    static sample::Table<Tree> table;
    static const Struct& type = [&]() -> const Struct& {
      table.add("leaves", &Tree::leaves);
      table.add("height", &Tree::height).since = 2;
      return table.finish("Tree", "io.example.v1.Tree");
    }();
    return type;
  }
};

using Paths = std::vector<std::string>;

TEST(NewerFields, are_dropped_until_the_cluster_has_their_feature_level) {
  const Tree whole{{{"a", "b"}, {"c", "d"}, {"e", ""}}, 4};
  Tree tree = whole;
  EXPECT_EQ(drop_newer_fields(Tree::descriptor(), &tree, 1), (Paths{"leaves.fresh", "height"}));
  EXPECT_EQ(tree.leaves[1].old, "c");
  EXPECT_EQ(tree.leaves[1].fresh, "");
  EXPECT_EQ(tree.height, std::nullopt);

  tree = whole;
  EXPECT_EQ(drop_newer_fields(Tree::descriptor(), &tree, 2), Paths{"leaves.fresh"});
  EXPECT_EQ(tree.height, 4);

  tree = whole;
  EXPECT_EQ(drop_newer_fields(Tree::descriptor(), &tree, 3), Paths{});
  EXPECT_EQ(tree.leaves[0].fresh, "b");
}

}  // namespace
}  // namespace shoal::schema
