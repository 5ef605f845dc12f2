#pragma once
// Schemas writes types of the API as OpenAPI v3 component schemas, with the extensions of
// Kubernetes for lists, maps and strategic merge patches. It contains the added kinds and all types
// that they refer to. Pure.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/writer.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::api {

inline constexpr std::string_view schema_prefix = "#/components/schemas/";
inline constexpr std::string_view delete_options_schema =
    "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions";
inline constexpr std::string_view status_schema = "io.k8s.apimachinery.pkg.apis.meta.v1.Status";
inline constexpr std::string_view patch_schema = "io.k8s.apimachinery.pkg.apis.meta.v1.Patch";

class Schemas {
 public:
  // Adds the kind, its list type, and all types they refer to.
  void add(const schema::Kind& kind);
  // Adds a type that requests use but that is not a served kind, such as Scale or Binding.
  void add(const schema::Struct& type, std::string_view group, std::string_view version,
           std::string_view kind);
  // Adds a custom kind. `schema` is its openAPIV3Schema.
  void add(const custom::CustomKind& kind, json::Value schema);
  void write(json::Writer& out) const;  // the components.schemas object

 private:
  struct Gvk {
    std::string_view group, version, kind;
  };
  void reach(const schema::Struct& type);
  void write_struct(const schema::Struct& type, json::Writer& out) const;
  void write_list(const schema::Kind& kind, json::Writer& out) const;

  std::map<std::string_view, const schema::Struct*> types_;
  std::map<const schema::Struct*, std::vector<Gvk>> named_;
  std::map<std::string, const schema::Kind*> lists_;
  std::map<std::string, json::Value> custom_;
};

// The name of the kind's schema, for example io.k8s.api.apps.v1.Deployment.
std::string schema_name(const schema::Kind& kind);

// Writes {"$ref": …} for a type with this OpenAPI name.
void write_reference(std::string_view name, json::Writer& out);
void write_gvk(std::string_view group, std::string_view version, std::string_view kind,
               json::Writer& out);

}  // namespace shoal::api
