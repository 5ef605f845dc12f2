#include "storage/objects/key.hpp"

namespace shoal::objects {

std::string prefix_of(const schema::Kind& served, std::string_view namespace_) {
  const schema::Kind& kind = served.stored ? *served.stored : served;
  return store::key_prefix(kind.group, kind.plural, kind.namespaced ? namespace_ : "");
}

std::string key_of(const schema::Kind& served, std::string_view namespace_, std::string_view name) {
  const schema::Kind& kind = served.stored ? *served.stored : served;
  return store::object_key(kind.group, kind.plural, kind.namespaced ? namespace_ : "", name);
}

}  // namespace shoal::objects
