#pragma once
// FieldSet: a set of paths to fields, as in metadata.managedFields. Each step of a path is an
// element in the text form of Kubernetes' FieldsV1:
//
//   f:replicas        a field of an object, or a key of a map
//   k:{"name":"web"}  the item of a list whose key fields have these values
//   v:"a"             the item of a list of scalars that is a set
//   i:0               the item of a list at this index
//
// A path can be in the set without its parents, and a parent without its children. Pure. Copies are
// deep.

#include <functional>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::apply {

// The order of elements in FieldsV1: fields, keys, values, indexes. Numbers in keys and values are
// compared as numbers. Returns a number less than, equal to or greater than 0.
int compare_elements(std::string_view a, std::string_view b);

class FieldSet {
 public:
  struct Node;

  bool empty() const { return nodes_.empty(); }
  // Sorted by element. Each node is a member of the set, or has members below it, or both.
  const std::vector<Node>& nodes() const { return nodes_; }
  // Returns nullptr if neither this path nor one below it is in the set.
  const Node* find(std::string_view element) const;

  // Whether the path is in the set.
  bool contains(std::span<const std::string> path) const;

  // Adds a path. An empty path is ignored: the whole object belongs to nobody.
  void insert(std::span<const std::string> path);
  void insert(std::initializer_list<std::string> path) {
    insert(std::span<const std::string>(path.begin(), path.size()));
  }
  // Adds a node after all others. Does nothing if the node is empty.
  void append(Node node);

  // Calls `visit` with the text of each path, such as .spec.containers[name="web"].image, in the
  // order in which Kubernetes lists conflicts: the members of a level before those below it.
  void each_path(const std::function<void(const std::string&)>& visit) const;

  bool operator==(const FieldSet&) const = default;

 private:
  void each_path(const std::string& prefix,
                 const std::function<void(const std::string&)>& visit) const;
  std::vector<Node> nodes_;
};

struct FieldSet::Node {
  std::string element;
  bool member = false;  // the path that ends here is in the set
  FieldSet below;
  bool operator==(const Node&) const = default;
};

FieldSet unite(const FieldSet& a, const FieldSet& b);
FieldSet intersect(const FieldSet& a, const FieldSet& b);
// Removes the paths of `b` from `a`, but not the paths below them.
FieldSet subtract(const FieldSet& a, const FieldSet& b);

// FieldsV1, such as {"f:spec":{"f:replicas":{}}}. A path that has others below it is marked with
// the member ".".
std::string print_fields(const FieldSet& fields);
// Accepts elements in any order and any valid form, and returns them in the form above. The text
// must be valid, compact JSON. Code::bad_request: it is not FieldsV1.
Result<FieldSet> parse_fields(std::string_view json);

// The same as unite() and subtract() for a text of print_fields(), without parsing it: most updates
// change few of the fields that an object has.
std::string unite(std::string_view printed, const FieldSet& more);
std::string subtract(std::string_view printed, const FieldSet& gone);

// The next two functions build a set from many parts. Calling FieldSet::insert() or unite() for
// each part would take quadratic time.

// Accepts nodes in any order. If several nodes have the same element, the first one is used.
FieldSet set_of(std::vector<FieldSet::Node> nodes);

FieldSet unite_all(std::vector<FieldSet> sets);

}  // namespace shoal::apply
