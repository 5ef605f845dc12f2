#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

const Field* Struct::find(std::string_view field) const {
  for (const Field& candidate : fields) {
    if (candidate.name == field) return &candidate;
  }
  return nullptr;
}

const Field* Struct::find_other_members() const {
  const bool has = !fields.empty() && fields.back().other_members;
  return has ? &fields.back() : nullptr;
}

}  // namespace shoal::schema
