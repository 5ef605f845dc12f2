#pragma once
// Filter decides which objects a list or watch returns, based on the request's selectors. Pure.

#include "actors/api/access/request/options.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::api {

class Filter {
 public:
  // Returns bad_request for an invalid selector, or for a field that cannot be selected in this
  // kind.
  static Result<Filter> make(const schema::Kind& kind, const ListOptions& options);
  // Selects only the object with this name, for a watch of a single object.
  void only(std::string name) { name_ = std::move(name); }

  bool matches(const schema::Kind& kind, const schema::Box& object) const;
  // False if the name in this key of the store rules the object out, which saves decoding it.
  bool may_match(std::string_view key) const;
  // Returns the key of the only object that can match, or "" if there may be several. An empty
  // `namespace_` stands for all of them.
  std::string only_key(const schema::Kind& kind, std::string_view namespace_) const;
  // False if may_match() alone decides.
  bool needs_content() const;
  bool everything() const {
    return labels_.empty() && fields_.requirements().empty() && name_.empty();
  }

 private:
  schema::LabelSelector labels_;
  schema::FieldSelector fields_;
  std::string name_;
};

// Returns the fields that a field selector can use, in the order in which messages list them.
std::vector<std::string> selectable_fields(const schema::Kind& kind);

}  // namespace shoal::api
