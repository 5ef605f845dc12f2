#pragma once
// The comparison as a template over the form of the objects, so that typed values and JSON trees
// are compared in the same way. Private to schema/apply.

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "schema/apply/compare.hpp"
#include "schema/apply/field_set.hpp"

namespace shoal::apply {

// A Node is a value, or the absence of one. It must have these functions:
//   exists(), form(), is_empty()   null, and containers without content, are empty
//   same(Node)                     whether two existing values are equal
//   items()                        of a list: the element and the Node of each item
//   zip(a, b, f(name, Node, Node)) the fields or entries of two objects, of which one may be absent
template <class Node>
class Comparer {
 public:
  static Changes changes(const Node& before, const Node& after) {
    Difference found = compare(before, after);
    return {set_of(std::move(found.added.below)), set_of(std::move(found.modified.below)),
            set_of(std::move(found.removed.below))};
  }

 private:
  // The part of one set that begins at a value.
  struct Branch {
    bool member = false;
    std::vector<FieldSet::Node> below;

    void add(std::string_view prefix, std::string_view name, Branch& inner) {
      if (!inner.member && inner.below.empty()) return;
      below.push_back(
          {std::string(prefix).append(name), inner.member, set_of(std::move(inner.below))});
    }
  };

  struct Difference {
    Branch added, modified, removed;

    void add(std::string_view prefix, std::string_view name, Difference inner) {
      added.add(prefix, name, inner.added);
      modified.add(prefix, name, inner.modified);
      removed.add(prefix, name, inner.removed);
    }
  };

  // The items of both lists that have the same element.
  struct MatchingItems {
    std::vector<const Node*> before, after;
  };

  static Difference compare(const Node& before, const Node& after) {
    const Form form = (after.exists() ? after : before).form();
    Difference found;
    if (before.exists() && before.form() != form) {
      // An object became a value of another kind, or the reverse. Only JSON trees can do that.
      if (before.form() != Form::leaf) contents(before.form(), before, Node(), found);
      if (after.form() != Form::leaf) contents(after.form(), Node(), after, found);
      found.modified.member = true;
      return found;
    }
    found.added.member = !before.exists();
    found.removed.member = !after.exists();
    if (form != Form::leaf && !(before.is_empty() && after.is_empty()))
      contents(form, before, after, found);
    else if (before.exists() && after.exists())
      found.modified.member = !before.same(after);
    return found;
  }

  static void contents(Form form, const Node& before, const Node& after, Difference& found) {
    if (form == Form::set || form == Form::keyed_list) return lists(before, after, found);
    Node::zip(before, after, [&](std::string_view name, const Node& a, const Node& b) {
      if (a.exists() || b.exists()) found.add("f:", name, compare(a, b));
    });
  }

  static void lists(const Node& before, const Node& after, Difference& found) {
    if (before.exists() && after.exists() && before.same(after)) return;
    const auto old_items = before.items(), new_items = after.items();
    std::map<std::string_view, MatchingItems> by_element;
    for (const auto& [element, node] : old_items) by_element[element].before.push_back(&node);
    for (const auto& [element, node] : new_items) by_element[element].after.push_back(&node);
    for (const auto& [element, matching] : by_element)
      found.add("", element, compare_items(matching));
  }

  // Items that occur more than once are treated as a whole.
  static Difference compare_items(const MatchingItems& matching) {
    const Node absent;
    const auto& [before, after] = matching;
    Difference found;
    if (before.size() == 1 || after.size() == 1)
      found =
          compare(before.size() == 1 ? *before[0] : absent, after.size() == 1 ? *after[0] : absent);
    if (before.size() > 1 && after.size() > 1)
      found.modified.member = !std::ranges::equal(
          before, after, [](const Node* a, const Node* b) { return a->same(*b); });
    else if (before.size() > 1)
      found.removed.member = true;
    else if (after.size() > 1)
      found.added.member = true;
    return found;
  }
};

}  // namespace shoal::apply
