#include "schema/apply/comparer.hpp"
#include "schema/apply/tree.hpp"
#include "schema/base/json/member_index.hpp"

namespace shoal::apply {
namespace {

class TreeNode {
 public:
  TreeNode() = default;
  TreeNode(const json::Value* value, const Rule& rule)
      : value_(value), rule_(rule_for(rule, *value)) {}

  bool exists() const { return value_ != nullptr; }
  Form form() const { return rule_.form; }
  bool same(const TreeNode& other) const { return *value_ == *other.value_; }
  bool is_empty() const {
    if (!value_ || value_->is_null()) return true;
    if (value_->is_array()) return value_->elements().empty();
    return value_->is_object() && value_->members().empty();
  }

  std::vector<std::pair<std::string, TreeNode>> items() const {
    std::vector<std::pair<std::string, TreeNode>> items;
    if (!value_ || !value_->is_array()) return items;
    const Rule item_rule = rule_.item();
    for (const json::Value& item : value_->elements())
      if (auto element = element_of(rule_, item))
        items.emplace_back(std::move(*element), TreeNode(&item, item_rule));
    return items;
  }

  template <class Visit>
  static void zip(const TreeNode& a, const TreeNode& b, Visit&& visit) {
    const json::MemberIndex in_a(a.value_), in_b(b.value_);
    if (a.value_ && a.value_->is_object()) {
      for (const auto& [name, value] : a.value_->members())
        visit(name, a.member(name, &value), b.member(name, in_b.find(name)));
    }
    if (b.value_ && b.value_->is_object()) {
      for (const auto& [name, value] : b.value_->members())
        if (!in_a.find(name)) visit(name, TreeNode(), b.member(name, &value));
    }
  }

 private:
  TreeNode member(std::string_view name, const json::Value* value) const {
    if (!value) return {};
    const auto known = rule_.member(name);
    return {value, known ? known->rule : Rule()};
  }

  const json::Value* value_ = nullptr;
  Rule rule_;
};

}  // namespace

Changes compare(const Rule& rule, const json::Value& before, const json::Value& after) {
  return Comparer<TreeNode>::changes(TreeNode(&before, rule), TreeNode(&after, rule));
}

}  // namespace shoal::apply
