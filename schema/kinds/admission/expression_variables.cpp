#include "schema/kinds/admission/expressions.hpp"

#include "schema/cel/declared_type.hpp"

namespace shoal {
namespace {

cel::DeclaredType request_type() {
  using Type = cel::DeclaredType;
  using enum cel::JsonType::Kind;
  const Type texts = Type::list_of(text);
  const Type user =
      Type::object_of({{"username uid", text}, {"groups", texts}, {"extra", Type::map_of(texts)}});
  return Type::object_of(
      {{"kind requestKind", Type::object_of({{"group version kind", text}})},
       {"resource requestResource", Type::object_of({{"group version resource", text}})},
       {"subResource requestSubResource name namespace operation", text},
       {"userInfo", user},
       {"dryRun", boolean},
       {"options", dynamic}});
}

cel::DeclaredType namespace_type() {
  using Type = cel::DeclaredType;
  using enum cel::JsonType::Kind;
  const Type texts = Type::list_of(text);
  const Type metadata = Type::object_of({{"name generateName namespace UID resourceVersion", text},
                                         {"labels annotations", Type::map_of(text)},
                                         {"creationTimestamp deletionTimestamp", date_time},
                                         {"deletionGracePeriodSeconds generation", integer},
                                         {"finalizers", texts}});
  const Type condition =
      Type::object_of({{"type status reason message", text}, {"lastTransitionTime", date_time}});
  return Type::object_of(
      {{"metadata", metadata},
       {"spec", Type::object_of({{"finalizers", texts}})},
       {"status", Type::object_of({{"conditions", Type::list_of(condition)}, {"phase", text}})}});
}

}  // namespace

std::vector<cel::Declaration> admission_variables() {
  static const cel::DeclaredType request = request_type(), namespace_ = namespace_type();
  return {{"object"}, {"oldObject"}, {"request", &request}, {"namespaceObject", &namespace_}};
}

}  // namespace shoal
