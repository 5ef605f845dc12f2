#pragma once
// KindTable: the kinds that are served at one revision. These are the built-in kinds and those that
// CustomResourceDefinitions define. A view computes its table from the definitions that it contains
// (objects::View::kinds), so all readers at one revision see the same kinds. Immutable, thread
// safe.

#include <iterator>
#include <string_view>
#include <vector>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal {

class KindTable {
 public:
  // `defined` are added after the built-in kinds, in this order.
  explicit KindTable(std::vector<schema::KindPtr> defined = {});
  // Returns a table with only the built-in kinds.
  static const KindTable& built_in();
  // Returns a table with only these kinds, without the built-in ones.
  static KindTable only(std::vector<schema::KindPtr> kinds);

  // Iterates over `const schema::Kind&`, in the order of discovery.
  class Iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = schema::Kind;
    using difference_type = std::ptrdiff_t;
    using pointer = const schema::Kind*;
    using reference = const schema::Kind&;
    explicit Iterator(const schema::KindPtr* at) : at_(at) {}
    const schema::Kind& operator*() const { return **at_; }
    const schema::Kind* operator->() const { return at_->get(); }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    bool operator==(const Iterator&) const = default;

   private:
    const schema::KindPtr* at_;
  };
  Iterator begin() const { return Iterator(rows_.data()); }
  Iterator end() const { return Iterator(rows_.data() + rows_.size()); }
  size_t size() const { return rows_.size(); }

  // These functions return null if there is no such kind.
  schema::KindPtr find(std::string_view group, std::string_view version,
                       std::string_view plural) const;
  // Finds the kind whose form the objects of `group/plural` are stored in.
  schema::KindPtr find_stored(std::string_view group, std::string_view plural) const;
  // Finds a kind by the name that owner references use. Any version of the kind is returned.
  schema::KindPtr find_any_version(std::string_view group, std::string_view kind) const;

 private:
  std::vector<schema::KindPtr> rows_;
};

}  // namespace shoal
