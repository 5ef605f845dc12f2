#pragma once
// Tree: an ordered map, implemented as a persistent B+ tree. Copying a tree copies one pointer. A
// change copies the nodes from the root to one leaf, except for nodes that were created in the same
// Edit, which are changed in place. A writer can therefore combine many changes in one Edit, and
// copies that were made before the Edit do not change. Pure. Any thread may read copies. Each Edit
// needs a new number.
//
// A copy does not own its nodes. When the writer's tree replaces a node, it adds the node to the
// Edit's ReclaimEpoch, which readers hold (reclaim_epoch.hpp). The writer must call clear() at the
// end.
//
// A node contains the common prefix of its keys, and for each key the next eight bytes as a number.
// A search mostly compares these numbers, which are next to each other in memory; it reads a key
// only if the numbers are equal.
//
// Items are immutable, and KeyOf()(item) returns the unique key of one.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "storage/store/reclaim_epoch.hpp"
#include "storage/store/tree_node.hpp"

namespace shoal::store {

// A group of changes, identified by a number that no published state has used.
struct Edit {
  uint64_t number;
  ReclaimEpoch& reclaim_epoch;
};

template <class Item, class KeyOf>
class Tree {
 public:
  // Returns null if there is no such key. The result is valid as long as the reclaim epoch is held.
  const Item* find(std::string_view key) const {
    const Node* node = root_;
    if (!node) return nullptr;
    while (!node->leaf) node = inner(*node).children[child_of(inner(*node), key)];
    const auto& at = leaf(*node);
    const auto slot = at.lower(key);
    return slot < at.width && at.key(slot) == key ? &at.cells[slot]->item : nullptr;
  }

  // Returns an item whose key is next or close to `key`, or null if the tree is empty.
  const Item* near(std::string_view key) const {
    const Node* node = root_;
    if (!node) return nullptr;
    while (!node->leaf) node = inner(*node).children[child_of(inner(*node), key)];
    const auto& at = leaf(*node);
    return at.width == 0 ? nullptr : &at.cells[std::max<size_t>(at.lower(key), 1) - 1]->item;
  }

  size_t size() const { return root_ ? root_->count : 0; }

  // Returns how many keys are smaller than `key`.
  size_t rank(std::string_view key) const {
    const Node* node = root_;
    size_t before = 0;
    while (node && !node->leaf) {
      const auto at = child_of(inner(*node), key);
      for (size_t i = 0; i < at; ++i) before += inner(*node).children[i]->count;
      node = inner(*node).children[at];
    }
    return node ? before + leaf(*node).lower(key) : 0;
  }

  // Visits the items with a key >= `from`, in order, until `visit(item)` returns false.
  template <class Visit>
  void scan(std::string_view from, Visit&& visit) const {
    if (root_) walk(*root_, from, visit);
  }

  void put(Item item, const Edit& edit) {
    root_ = root_ ? own(root_, edit) : new Leaf(edit.number);
    auto* cell = new Cell{std::move(item)};
    const auto right = insert(*root_, KeyOf()(cell->item), cell, edit);
    if (!right.node) return;
    auto* grown = new Inner(edit.number);
    grown->begin(root_);
    grown->insert(1, right);
    root_ = grown;
  }

  // Returns false if there is no such key; nothing is copied then.
  bool remove(std::string_view key, const Edit& edit) {
    if (!find(key)) return false;
    root_ = own(root_, edit);
    erase(*root_, key, edit);
    while (!root_->leaf && root_->width == 1) {
      auto* only = inner(*root_).children[0];
      drop(root_, edit);
      root_ = only;
    }
    return true;
  }

  // Removes all items.
  void clear(const Edit& edit) {
    if (root_)
      edit.reclaim_epoch.retire(root_, [](void* root) { end_all(static_cast<Node*>(root)); });
    root_ = nullptr;
  }

 private:
  struct Cell {
    Item item;
  };
  struct Leaf : Node {
    explicit Leaf(uint64_t edit) : Node(edit, true) {}
    std::string_view key(size_t i) const { return KeyOf()(cells[i]->item); }
    size_t lower(std::string_view k) const {
      return Node::lower(0, k, [this](size_t i) { return key(i); });
    }
    void insert(size_t at, Cell* cell) {
      open_gap(cells, at);
      cells[at] = cell;
      admit(0, at, [this](size_t i) { return key(i); });
      count = width;
    }
    void refit() {
      Node::refit(0, [this](size_t i) { return key(i); });
    }
    Cell* cells[width_max + 1];
  };
  // The new right half of a node that was split, and the lowest key that it may contain.
  struct Right {
    const std::string* separator = nullptr;
    Node* node = nullptr;
  };
  struct Inner : Node {
    explicit Inner(uint64_t edit) : Node(edit, false) {}
    std::string_view key(size_t i) const { return *separators[i]; }
    // The first child has no separator: it contains all keys that are smaller than the second
    // child's.
    void begin(Node* child) {
      separators[0] = nullptr;
      children[0] = child;
      digests[0] = 0;
      width = 1;
      count = child->count;
    }
    void insert(size_t at, const Right& right) {
      open_gap(separators, at);
      open_gap(children, at);
      separators[at] = right.separator;
      children[at] = right.node;
      admit(1, at, [this](size_t i) { return key(i); });
      count += right.node->count;
    }
    // Appends the children of `from`, beginning with number `first`. `separator` is the lowest key
    // of that child.
    void join(const Inner& from, size_t first, const std::string* separator) {
      std::copy(from.separators + first, from.separators + from.width, separators + width);
      std::copy(from.children + first, from.children + from.width, children + width);
      separators[width] = separator;
      for (size_t i = first; i < from.width; ++i) count += from.children[i]->count;
      width = static_cast<uint16_t>(width + from.width - first);
      refit();
    }
    void refit() {
      Node::refit(1, [this](size_t i) { return key(i); });
    }
    const std::string* separators[width_max + 1];  // the lowest key that child i may contain
    Node* children[width_max + 1];
  };

  static const Leaf& leaf(const Node& node) { return static_cast<const Leaf&>(node); }
  static const Inner& inner(const Node& node) { return static_cast<const Inner&>(node); }
  static Leaf& leaf(Node& node) { return static_cast<Leaf&>(node); }
  static Inner& inner(Node& node) { return static_cast<Inner&>(node); }

  static size_t child_of(const Inner& node, std::string_view key) {
    return node.upper(1, key, [&](size_t i) { return node.key(i); }) - 1;
  }

  // A node that was created in this Edit was never visible to readers, so it can be deleted at
  // once.
  static void drop(Node* node, const Edit& edit) {
    if (node->edit == edit.number) return end(node);
    edit.reclaim_epoch.retire(node, [](void* n) { end(static_cast<Node*>(n)); });
  }
  static void end(Node* node) {
    if (node->leaf)
      delete static_cast<Leaf*>(node);
    else
      delete static_cast<Inner*>(node);
  }
  static void end_all(Node* node) {
    for (size_t i = 0; i < node->width; ++i) {
      if (node->leaf) {
        delete leaf(*node).cells[i];
      } else {
        delete inner(*node).separators[i];
        end_all(inner(*node).children[i]);
      }
    }
    end(node);
  }

  static Node* own(Node* node, const Edit& edit) {
    if (node->edit == edit.number) return node;
    auto* copy = node->leaf ? static_cast<Node*>(new Leaf(leaf(*node))) : new Inner(inner(*node));
    copy->edit = edit.number;
    drop(node, edit);
    return copy;
  }

  static Right insert(Node& node, std::string_view key, Cell* cell, const Edit& edit) {
    if (node.leaf) {
      put_in_leaf(leaf(node), key, cell, edit);
      return node.width > Node::width_max ? split(leaf(node), edit) : Right();
    }
    auto& at = inner(node);
    const auto place = child_of(at, key);
    at.children[place] = own(at.children[place], edit);
    // The count is updated by the difference, so the other children need not be read.
    at.count -= at.children[place]->count;
    const auto right = insert(*at.children[place], key, cell, edit);
    at.count += at.children[place]->count;
    if (right.node) at.insert(place + 1, right);
    return node.width > Node::width_max ? split(at, edit) : Right();
  }

  static void put_in_leaf(Leaf& leaf, std::string_view key, Cell* cell, const Edit& edit) {
    const auto at = leaf.lower(key);
    if (at == leaf.width || leaf.key(at) != key) return leaf.insert(at, cell);
    edit.reclaim_epoch.retire(std::exchange(leaf.cells[at], cell));
  }

  // Splits unevenly, so that keys that are added in order leave nearly full nodes behind.
  static Right split(Leaf& left, const Edit& edit) {
    auto* right = new Leaf(edit.number);
    const size_t keep = left.width * 3 / 4;
    std::copy(left.cells + keep, left.cells + left.width, right->cells);
    right->count = right->width = static_cast<uint16_t>(left.width - keep);
    left.count = left.width = static_cast<uint16_t>(keep);
    left.refit();
    right->refit();
    return {new std::string(right->key(0)), right};
  }

  static Right split(Inner& left, const Edit& edit) {
    auto* right = new Inner(edit.number);
    const size_t keep = left.width * 3 / 4;
    const auto* separator = left.separators[keep];
    right->join(left, keep, nullptr);
    left.width = static_cast<uint16_t>(keep);
    left.count -= right->count;
    left.refit();
    return {separator, right};
  }

  static void erase(Node& node, std::string_view key, const Edit& edit) {
    if (node.leaf) {
      auto& at = leaf(node);
      const auto slot = at.lower(key);
      edit.reclaim_epoch.retire(at.cells[slot]);
      at.close(at.cells, slot);
      at.leave(slot);
      at.count = at.width;
      return;
    }
    auto& at = inner(node);
    const auto place = child_of(at, key);
    at.children[place] = own(at.children[place], edit);
    erase(*at.children[place], key, edit);
    --at.count;
    if (at.children[place]->width < Node::width_max / 4) shrink(at, place, edit);
  }

  // Merges a small child with its neighbor if both fit into one node. An empty child disappears
  // this way.
  static void shrink(Inner& node, size_t at, const Edit& edit) {
    if (node.width < 2) return;
    const size_t left = at == 0 ? 0 : at - 1;
    const size_t right = left + 1;
    if (node.children[left]->width + node.children[right]->width > Node::width_max) return;
    node.children[left] = own(node.children[left], edit);
    Node& into = *node.children[left];
    Node& from = *node.children[right];
    const auto* seam = node.separators[right];
    if (into.leaf) {
      std::copy(leaf(from).cells, leaf(from).cells + from.width, leaf(into).cells + into.width);
      into.count = into.width = static_cast<uint16_t>(into.width + from.width);
      leaf(into).refit();
      edit.reclaim_epoch.retire(seam);
    } else {
      // The separator of the two nodes now separates their children.
      inner(into).join(inner(from), 0, seam);
    }
    drop(&from, edit);
    node.close(node.separators, right);
    node.close(node.children, right);
    node.leave(right);
  }

  template <class Visit>
  static bool walk(const Node& node, std::string_view from, Visit& visit) {
    if (node.leaf) {
      const auto& at = leaf(node);
      for (size_t i = at.lower(from); i < at.width; ++i)
        if (!visit(at.cells[i]->item)) return false;
      return true;
    }
    const auto& at = inner(node);
    for (size_t i = child_of(at, from); i < at.width; ++i)
      if (!walk(*at.children[i], from, visit)) return false;
    return true;
  }

  Node* root_ = nullptr;
};

}  // namespace shoal::store
