#include "schema/apply/field_set.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "schema/base/characters.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::apply {
namespace {

using Node = FieldSet::Node;

int order_of(char kind) {
  constexpr std::string_view order = "fkvi";
  return static_cast<int>(order.find(kind));
}

bool less(const Node& node, std::string_view element) {
  return compare_elements(node.element, element) < 0;
}

// The text of an element in a path: .name, [name="web"], [="a"] or [0].
std::string step_text(const std::string& element) {
  const std::string_view content = std::string_view(element).substr(2);
  if (element[0] == 'f') return "." + std::string(content);
  if (element[0] == 'i') return "[" + std::string(content) + "]";
  if (element[0] == 'v') return "[=" + std::string(content) + "]";
  const auto keys = json::parse(content);
  if (!keys || !keys->is_object()) return "[" + std::string(content) + "]";
  std::string text;
  for (const json::Member& key : keys->members())
    text += (text.empty() ? "" : ",") + key.key + "=" + json::print(key.value);
  return "[" + text + "]";
}

// Visits the nodes of both sets in order; nullptr stands for a node that a set does not have.
template <class Visit>
void zip(const FieldSet& a, const FieldSet& b, Visit&& visit) {
  auto left = a.nodes().begin(), left_end = a.nodes().end();
  auto right = b.nodes().begin(), right_end = b.nodes().end();
  while (left != left_end || right != right_end) {
    const int order = left == left_end     ? 1
                      : right == right_end ? -1
                                           : compare_elements(left->element, right->element);
    visit(order <= 0 ? &*left : nullptr, order >= 0 ? &*right : nullptr);
    if (order <= 0) ++left;
    if (order >= 0) ++right;
  }
}

}  // namespace

const Node* FieldSet::find(std::string_view element) const {
  const auto at = std::lower_bound(nodes_.begin(), nodes_.end(), element, less);
  return at != nodes_.end() && at->element == element ? &*at : nullptr;
}

bool FieldSet::contains(std::span<const std::string> path) const {
  const Node* node = path.empty() ? nullptr : find(path.front());
  if (!node) return false;
  return path.size() == 1 ? node->member : node->below.contains(path.subspan(1));
}

void FieldSet::insert(std::span<const std::string> path) {
  FieldSet* set = this;
  for (size_t i = 0; i < path.size(); ++i) {
    auto& nodes = set->nodes_;
    // Fields are usually inserted in order, so the last node is checked first.
    auto at = nodes.end();
    if (!nodes.empty() && nodes.back().element == path[i])
      --at;
    else if (!nodes.empty() && !less(nodes.back(), path[i]))
      at = std::lower_bound(nodes.begin(), nodes.end(), path[i], less);
    if (at == nodes.end() || at->element != path[i])
      at = nodes.insert(at, Node{path[i], false, {}});
    if (i + 1 == path.size()) at->member = true;
    set = &at->below;
  }
}

void FieldSet::append(Node node) {
  if (node.member || !node.below.empty()) nodes_.push_back(std::move(node));
}

void FieldSet::each_path(const std::function<void(const std::string&)>& visit) const {
  each_path("", visit);
}

void FieldSet::each_path(const std::string& prefix,
                         const std::function<void(const std::string&)>& visit) const {
  for (const Node& node : nodes_)
    if (node.member) visit(prefix + step_text(node.element));
  for (const Node& node : nodes_)
    if (!node.below.empty()) node.below.each_path(prefix + step_text(node.element), visit);
}

FieldSet unite(const FieldSet& a, const FieldSet& b) {
  FieldSet result;
  zip(a, b, [&](const Node* left, const Node* right) {
    if (!left || !right) return result.append(left ? *left : *right);
    result.append({left->element, left->member || right->member, unite(left->below, right->below)});
  });
  return result;
}

FieldSet set_of(std::vector<Node> nodes) {
  const auto before = [](const Node& a, const Node& b) { return less(a, b.element); };
  if (!std::is_sorted(nodes.begin(), nodes.end(), before))
    std::stable_sort(nodes.begin(), nodes.end(), before);
  FieldSet set;
  for (Node& node : nodes)
    if (set.empty() || set.nodes().back().element != node.element) set.append(std::move(node));
  return set;
}

// Unites pairs, so that each node is copied once for each doubling of the number of sets.
FieldSet unite_all(std::vector<FieldSet> sets) {
  for (size_t step = 1; step < sets.size(); step *= 2)
    for (size_t i = 0; i + step < sets.size(); i += 2 * step)
      sets[i] = unite(sets[i], std::exchange(sets[i + step], {}));
  return sets.empty() ? FieldSet() : std::move(sets[0]);
}

FieldSet intersect(const FieldSet& a, const FieldSet& b) {
  FieldSet result;
  zip(a, b, [&](const Node* left, const Node* right) {
    if (!left || !right) return;
    result.append(
        {left->element, left->member && right->member, intersect(left->below, right->below)});
  });
  return result;
}

FieldSet subtract(const FieldSet& a, const FieldSet& b) {
  FieldSet result;
  zip(a, b, [&](const Node* left, const Node* right) {
    if (!left) return;
    if (!right) return result.append(*left);
    result.append(
        {left->element, left->member && !right->member, subtract(left->below, right->below)});
  });
  return result;
}

namespace {

// Returns the number that begins at this place, if it is an integer and a whole value.
std::optional<int64_t> integer_at(std::string_view text, size_t start) {
  int64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + start, end, value);
  if (error != std::errc() || (rest != end && *rest != ',' && *rest != '}')) return std::nullopt;
  return value;
}

// Compares the integer values that contain the first difference of two JSON texts. Returns nothing
// unless both texts have one there.
std::optional<int> compare_integers(std::string_view a, std::string_view b, size_t difference) {
  const auto in_integer = [](char c) { return is_digit(c) || c == '-'; };
  size_t start = difference;
  while (start > 0 && in_integer(a[start - 1])) --start;
  const bool begins_value = start == 0 || a[start - 1] == ':';
  if (!begins_value || !in_integer(a[start]) || !in_integer(b[start])) return std::nullopt;

  const auto left = integer_at(a, start), right = integer_at(b, start);
  if (!left || !right) return std::nullopt;
  return *left < *right ? -1 : 1;
}

// Compares two JSON texts at their first difference. A shorter text, or a list that ends, is less.
int compare_json(std::string_view a, std::string_view b) {
  const auto [x, y] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  if (x == a.end()) return y == b.end() ? 0 : -1;
  if (y == b.end()) return 1;
  if (const auto order = compare_integers(a, b, static_cast<size_t>(x - a.begin()))) return *order;
  const auto ends = [](char c) { return c == '"' || c == '}'; };
  if (ends(*x) != ends(*y)) return ends(*x) ? -1 : 1;
  return static_cast<unsigned char>(*x) < static_cast<unsigned char>(*y) ? -1 : 1;
}

}  // namespace

int compare_elements(std::string_view a, std::string_view b) {
  if (a[0] != b[0]) return order_of(a[0]) - order_of(b[0]);
  return a[0] == 'f' ? a.compare(b) : compare_json(a.substr(2), b.substr(2));
}

}  // namespace shoal::apply
