#pragma once
// CustomKind: one version of a kind that a CustomResourceDefinition defines. It works like a
// built-in kind: its objects are stored, read, listed, watched and written by the same code. Their
// C++ type is custom::CustomResource, which holds the fields as JSON. Immutable, thread safe.

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "schema/custom/json_path.hpp"
#include "schema/custom/scale.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::apiextensions {
struct CustomResourceDefinition;
struct WebhookConversion;
}  // namespace shoal::apiextensions

namespace shoal::custom {

// Converter: converts custom resources whose definition has a conversion webhook
// (spec.conversion.strategy: Webhook). Each request has a converter of its own.
class Converter {
 public:
  virtual ~Converter() = default;
  // Returns the object in the form of `to`, another version of its kind, or null if the form is not
  // known yet. The caller may then continue with any object, because its result is not used: the
  // webhook is asked, and the request is handled again.
  virtual std::shared_ptr<const schema::Box> convert(const schema::Box& object,
                                                     const schema::Kind& from,
                                                     const schema::Kind& to) = 0;
};

// A version in a CustomResourceDefinition, whether it is served or not.
struct DefinedVersion {
  std::string api_version;
  std::shared_ptr<const Schema> schema;  // never null
  std::string scale_spec;                // path of the replicas; empty: no scale subresource
};

struct CustomKind : schema::Kind {
  std::shared_ptr<const Schema> schema;  // never null
  // All versions of the definition. The entries of metadata.managedFields refer to them.
  std::shared_ptr<const std::vector<DefinedVersion>> versions;
  // If the definition has several versions: a kind for each, served or not, that reads and writes
  // objects as they are stored in that version. Empty in these kinds themselves.
  std::vector<schema::KindPtr> stored_forms;
  size_t storage_version = 0;  // index of the form in which objects are written
  // True if all objects were written with the current definition, in its storage version.
  bool never_changed = false;
  std::optional<ScalePaths> scale;  // set if there is a subresource scale
  std::vector<JsonPath> cells;      // one for each column; the first is the name
  std::string deprecation;          // warning for users of this version, or empty
  std::string definition;           // name of the CustomResourceDefinition
  std::string definition_version;   // its resourceVersion
  // Converts objects between versions. Null: only apiVersion is changed.
  std::shared_ptr<const apiextensions::WebhookConversion> conversion;
  // Set for the kind of one request, see with_converter().
  std::shared_ptr<Converter> converter;
  schema::KindPtr origin;
  std::string list_kind;     // for example WidgetList
  std::string openapi_name;  // for example com.example.v1.Widget
  // Owns the data that the members of schema::Kind refer to.
  std::deque<std::string> texts;
  std::vector<std::string_view> short_name_list, category_list, selectable_list;
  std::vector<schema::Subresource> subresource_list;
  std::vector<schema::Column> column_list;
  schema::KindPtr storage;
};

// Returns one kind for each version that is served. Empty if the definition has not been
// established, that is, if its names are not accepted yet.
std::vector<schema::KindPtr> kinds_of(const apiextensions::CustomResourceDefinition& definition);

// Returns null if the kind is built in.
const CustomKind* as_custom(const schema::Kind& kind);

// Each object is stored in the version that had `storage: true` when it was last written. Returns
// the kind for the objects that are stored in `version`; null if the definition no longer has it.
const schema::Kind* stored_form(const CustomKind& kind, std::string_view version);
// Returns the kind in which objects are written now.
const schema::Kind& storage_form(const CustomKind& kind);

// Whether objects of this kind may be stored in another version, from which a webhook converts.
bool is_converted_by_webhook(const schema::Kind& kind);
// Returns the kind for one request. Its objects are read and written with the help of `converter`.
schema::KindPtr with_converter(const schema::Kind& kind, std::shared_ptr<Converter> converter);
// Returns an object of kind `from` in the form of `to`, another version of its kind. Uses the
// converter of one of the kinds if there is one. If a webhook would be needed but there is no
// converter, the object stays as it is: only its metadata can be used in the other version.
schema::Box convert(const schema::Box& object, const schema::Kind& from, const schema::Kind& to);

// The kind of objects whose definition is unknown, for example because it has been deleted. Only
// their metadata can be used.
const schema::Kind& unknown_kind(bool namespaced);

// Returns the object in the form of another version of its kind, without the fields that this
// version does not have. As in Kubernetes, it does not get the defaults of this version.
schema::Box in_version(const schema::Kind& kind, const schema::Box& object);

// Returns the object as it will be read after it has been stored. Fields that only its own version
// has are lost.
schema::Box as_read(const schema::Kind& kind, schema::Box object);

// Brings an object that was stored into the form of the present definition. `kind` is the version
// in which it was stored.
void restore(const schema::Kind& kind, schema::Box& object);

}  // namespace shoal::custom
