#pragma once
// The annotations of a struct or field, by their names in schema/api.capnp or
// schema/messages/mail.capnp.

#include <capnp/schema.capnp.h>

#include <map>
#include <string>
#include <vector>

namespace shoal::schema::compiler {

// Maps annotation ids to names.
using AnnotationNames = std::map<uint64_t, std::string>;

class Annotations {
 public:
  using List = capnp::List<capnp::schema::Annotation>::Reader;
  Annotations(List list, const AnnotationNames& names) : list_(list), names_(&names) {}

  bool has(std::string_view name) const;
  std::string text(std::string_view name) const;  // empty if it does not exist
  int64_t number(std::string_view name) const;    // 0 if it does not exist
  std::vector<std::string> texts(std::string_view name) const;
  // Returns the value of an annotation that is a struct. The annotation must exist.
  template <class T>
  typename T::Reader structure(std::string_view name) const {
    return find(name).getStruct().getAs<T>();
  }

 private:
  capnp::schema::Value::Reader find(std::string_view name) const;
  List list_;
  const AnnotationNames* names_;
};

}  // namespace shoal::schema::compiler
