#pragma once
// Catalog contains what a replica computes only once for all its workers: the shared objects and
// the objects of each node. Pure.

#include "actors/feed/rules/visible.hpp"

namespace shoal::feed {

// An object in the form in which a worker gets it.
struct Form {
  explicit Form(store::ObjectPtr form);
  store::ObjectPtr object;
  uint64_t fingerprint;
};
using Forms = std::map<std::string, Form, std::less<>>;  // by key

// Relates keys to values. A pair that is added several times must be removed as often.
class Relation {
 public:
  using Values = std::map<std::string, size_t, std::less<>>;  // with their counts

  bool add(const std::string& key, const std::string& value);     // true: the pair is new
  bool remove(const std::string& key, const std::string& value);  // true: the pair is gone
  const Values& of(std::string_view key) const;

 private:
  std::map<std::string, Values, std::less<>> all_;
};

// Call update_shared() and update_owner() for each key that has changed.
class Catalog {
 public:
  explicit Catalog(const objects::View& view);

  const Forms& shared() const { return shared_; }
  // Returns true if the shared form has changed, appeared or disappeared.
  bool update_shared(const objects::View& view, const std::string& key);

  // Returns the keys of the objects of a node, with its pods.
  std::vector<std::string> objects_of(const objects::View& view, const NodeName& node) const;
  // Returns the owner of the object, or an empty name.
  NodeName update_owner(const objects::View& view, const std::string& key);

 private:
  Forms shared_;
  Relation owned_;                         // from nodes to keys, without pods
  std::map<std::string, NodeName> owner_;  // the reverse
};

}  // namespace shoal::feed
