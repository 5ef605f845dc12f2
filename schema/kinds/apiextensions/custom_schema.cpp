#include "schema/kinds/apiextensions/custom_definition.hpp"

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal {

json::Value schema_tree(const apiextensions::JSONSchemaProps& schema) {
  json::Writer writer;
  schema::encode_json(apiextensions::JSONSchemaProps::descriptor(), &schema, writer);
  auto tree = json::parse(writer.view());
  return tree ? std::move(*tree) : json::Value::object();
}

std::shared_ptr<const custom::Schema> compile_schema(
    const apiextensions::CustomResourceDefinitionVersion& version) {
  if (version.schema_ && version.schema_->openAPIV3Schema)
    return custom::Schema::compile(schema_tree(*version.schema_->openAPIV3Schema));
  json::Value anything = json::Value::object();
  anything.set("x-kubernetes-preserve-unknown-fields", true);
  return custom::Schema::compile(anything);
}

}  // namespace shoal
