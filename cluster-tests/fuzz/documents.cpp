// The encodings of objects, patches, CEL, and the schemas of custom resources.

#include "cluster-tests/fuzz/parser.hpp"
#include "schema/apply/field_set.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/cel/evaluate.hpp"
#include "schema/codec/capnp/message.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/custom/definition.hpp"
#include "schema/custom/json_path.hpp"
#include "schema/custom/schema.hpp"
#include "schema/kinds/apiextensions/custom_definition.hpp"
#include "schema/model/patch/patch.hpp"
#include "schema/model/walk/arbitrary.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "schema/model/walk/sample_tables.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::fuzz {
namespace {

using schema::Box;

// Has fields of all types and shapes.
const schema::Struct& sample_type() {
  return schema::sample::Sample::descriptor();
}

struct JsonCodec {
  static std::string print(const Box& box) {
    json::Writer writer;
    schema::encode_json(box.type(), box.get(), writer);
    return writer.take();
  }
  static Status parse(std::string_view text, Box& box) {
    schema::FieldReport report;
    return schema::decode_json(text, box.type(), box.get(), {schema::Strictness::warn}, &report);
  }
};

struct ProtobufCodec {
  static std::string print(const Box& box) {
    std::string bytes;
    protobuf::print_message(box.type(), box.get(), bytes);
    return bytes;
  }
  static Status parse(std::string_view bytes, Box& box) {
    return protobuf::parse_message(bytes, box.type(), box.get());
  }
};

template <auto encode, auto decode>
struct CapnpCodec {
  static std::string print(const Box& box) {
    return std::string(encode(box.type(), box.get()).view());
  }
  static Status parse(std::string_view bytes, Box& box) {
    // Low limits, so that short inputs reach them.
    return decode(box.type(), Bytes::copy(bytes), box.get(), {1u << 14, 32, 1u << 16});
  }
};
using PlainCodec = CapnpCodec<schema::encode_message, schema::decode_message>;
using PackedCodec = CapnpCodec<schema::encode_packed_message, schema::decode_packed_message>;

template <class Codec>
bool read_object(std::string_view bytes) {
  Box box(sample_type()), again(sample_type());
  if (!Codec::parse(bytes, box).ok()) return false;
  const std::string printed = Codec::print(box);
  // A message may share content, so its copy can exceed the low limits.
  if (printed.size() > 1u << 14) return true;
  const Status status = Codec::parse(printed, again);
  require(status.ok(), "an encoded object can be decoded: " + status.message());
  // As in Go, an optional time that is zero is printed as null, which is read as absent.
  const bool has_zero_time = printed.find(R"("deletedAt":null)") != std::string::npos;
  require(has_zero_time || Codec::print(again) == printed,
          "encoding and decoding does not change an object");
  schema::apply_defaults(box.type(), box.get());
  require(schema::validate(box.type(), box.get()).size() <= schema::causes_max,
          "the number of errors is limited");
  return true;
}

template <class Codec>
Texts object_seeds() {
  Texts seeds;
  while (seeds.size() < 10)
    seeds.push_back(Codec::print(schema::Arbitrary(seeds.size()).box(sample_type())));
  return seeds;
}

bool read_json_tree(std::string_view text) {
  std::vector<std::string> repeated;
  const auto tree = json::parse(text, {}, &repeated);
  const std::string error = json::syntax_error(text);
  require(error.empty() || tree.status().message() == error, "both parsers report the same error");
  (void)api::Json::parse(text);
  Box from_text(sample_type()), from_tree(sample_type());
  const Status direct = schema::decode_json(text, sample_type(), from_text.get());
  require(tree.ok() || !direct.ok(), "the typed decoder refuses malformed JSON");
  if (!tree.ok()) return false;
  // The typed decoder also decodes the first value of a repeated member, which may be an error.
  const Status indirect = schema::decode_json_tree(*tree, sample_type(), from_tree.get());
  require(!repeated.empty() || indirect.ok() == direct.ok(), "both typed decoders agree");
  std::string pretty;
  json::print_pretty(*tree, pretty);
  require(json::parse_or_null(pretty) == json::parse_or_null(json::print(*tree)),
          "indentation does not change a value");
  return true;
}

bool read_yaml(std::string_view text) {
  const auto trees = yaml::parse_all(text, {.depth_max = 20, .nodes_max = 1u << 12});
  if (!trees.ok()) return false;
  for (const json::Value& tree : *trees) {
    const auto again = yaml::parse(yaml::print(tree));
    require(again.ok(), "printed YAML can be parsed: " + again.status().message());
    require(json::parse_or_null(json::print(*again)) == json::parse_or_null(json::print(tree)),
            "printing and parsing does not change YAML");
  }
  return true;
}

bool read_envelope(std::string_view bytes) {
  const auto event = protobuf::parse_watch_event(bytes);
  const auto envelope = protobuf::open_envelope(event.ok() ? event->object : bytes);
  if (!envelope.ok()) return false;
  std::string printed;
  protobuf::print_envelope(envelope->api_version, envelope->kind, envelope->raw, printed);
  const auto again = protobuf::open_envelope(printed);
  require(again.ok() && again->raw == envelope->raw, "an envelope keeps its content");
  return true;
}

Texts envelope_seeds() {
  std::string body, frame;
  protobuf::print_envelope("v1", "Pod", "raw", body);
  protobuf::print_watch_frame("ADDED", body, frame);
  return {body, frame.substr(4)};
}

// The first line is the document, and the rest is the patch.
bool read_patch_of_document(std::string_view text) {
  const auto document = json::parse(take_until(text, '\n'));
  const auto change = json::parse(text);
  if (!document.ok() || !change.ok()) return false;
  const json::Value once = patch::apply_merge_patch(*document, *change);
  require(patch::apply_merge_patch(once, *change) == once, "a merge patch is idempotent");
  const bool merged = patch::apply_strategic_patch(*document, *change, sample_type()).ok();
  return patch::apply_json_patch(*document, *change).ok() || merged;
}

Texts patch_seeds() {
  Texts seeds;
  const std::string folder = "schema/model/patch/testdata/";
  const Texts lines =
      lines_after("", {folder + "json.txt", folder + "merge.txt", folder + "strategic.txt"});
  std::string document;
  for (size_t i = 1; i < lines.size(); ++i) {
    if (lines[i - 1] == "state") document = lines[i];
    if (lines[i - 1].starts_with("patch ")) seeds.push_back(document + "\n" + lines[i]);
  }
  return seeds;
}

// Two sets of managed fields, one in each line.
bool read_field_sets(std::string_view text) {
  if (json::repair_utf8(text) != text) return false;  // printing would replace these bytes
  const auto first = api::Json::parse(take_until(text, '\n')), second = api::Json::parse(text);
  if (!first.ok() || !second.ok()) return false;
  const auto a = apply::parse_fields(first->text()), b = apply::parse_fields(second->text());
  if (!a.ok() || !b.ok()) return false;
  a->each_path([](const std::string&) {});
  const std::string printed = apply::print_fields(*a);
  const auto again = apply::parse_fields(printed);
  require(again.ok() && *again == *a, "managed fields can be printed and parsed again");
  require(apply::unite(printed, *b) == apply::print_fields(apply::unite(*a, *b)) &&
              apply::subtract(printed, *b) == apply::print_fields(apply::subtract(*a, *b)),
          "operations on the text equal those on the set");
  return true;
}

const json::Value& example_value() {
  static const json::Value value = json::parse_or_null(
      R"({"a":"x","n":5,"f":1.5,"l":[1,2,3],"o":{"b":"y"},"s":["a","b"],"z":null,"t":true,)"
      R"("m":[{"k":"a","v":1},{"k":"b"}]})");
  return value;
}

bool read_expression(std::string_view text) {
  const auto expression = cel::Expression::parse(text);
  if (!expression) return false;
  cel::Evaluation evaluation;
  const cel::Variable variables[] = {{"self", cel::Value::of(example_value())}};
  const cel::Value value = evaluation.run(*expression, variables, 10'000);
  describe(value);
  return !value.is_error();
}

Texts expression_seeds() {
  const std::string folder = "schema/cel/testdata/";
  return lines_after(
      "> ", {folder + "functions.txt", folder + "kubernetes.txt", folder + "language.txt"});
}

// The first line is a schema, and the rest is an object.
bool read_custom_schema(std::string_view text) {
  apiextensions::JSONSchemaProps typed;
  if (!schema::decode_json(take_until(text, '\n'), typed.descriptor(), &typed).ok()) return false;
  const json::Value root = schema_tree(typed);
  std::vector<std::string> warnings;
  custom::warn(root, warnings);
  const bool valid = custom::validate_schema(root, "s", false).empty();
  const auto compiled = custom::Schema::compile(root);
  const json::Value old = json::parse_or_null(text);
  if (!old.is_object()) return false;
  json::Value object = old;
  custom::find_malformed(object, *compiled);
  custom::prune(object, *compiled, &warnings);
  custom::apply_defaults(object, *compiled);
  json::Value again = object;
  custom::prune(again, *compiled);
  custom::apply_defaults(again, *compiled);
  require(!valid || again == object, "pruning and defaulting are idempotent");
  for (const json::Value* before : {&old, static_cast<const json::Value*>(nullptr)}) {
    std::vector<Cause> causes;
    custom::validate(object, before, *compiled, causes);
    require(causes.size() <= custom::causes_max, "the number of errors is limited");
  }
  return valid;
}

Texts custom_schema_seeds() {
  Texts seeds = lines_after("{", {"schema/custom/testdata/schemas.txt"});
  for (std::string& seed : seeds) seed = "{" + seed;
  seeds.push_back(
      R"({"type":"object","required":["a"],"properties":{)"
      R"("a":{"type":"string","pattern":"^[a-z]+$","maxLength":9,"format":"hostname"},)"
      R"("n":{"type":"integer","minimum":1,"multipleOf":5},"f":{"type":"number","maximum":2},)"
      R"("m":{"type":"array","maxItems":9,"x-kubernetes-list-type":"map",)"
      R"("x-kubernetes-list-map-keys":["k"],"items":{"type":"object","required":["k"],)"
      R"("properties":{"k":{"type":"string"},"v":{"type":"integer","default":5}}}}},)"
      R"("x-kubernetes-validations":[{"rule":"self.m.all(e, e.v > 0) && self.n >= oldSelf.n",)"
      R"("messageExpression":"'bad ' + self.a","fieldPath":".a"}]})");
  for (std::string& seed : seeds) seed += "\n" + json::print(example_value());
  return seeds;
}

bool read_json_path(std::string_view text) {
  const auto path = custom::JsonPath::parse(text);
  for (const char* type : {"string", "integer", "date"})
    custom::printer_cell(example_value(), path, type);
  return path.is_valid();
}

const Texts yaml_seeds = {"a: [1, two, {b: c}]\nd: |\n  text\n  more\n",
                          "x: &a [1, 0x2, 1_0, .5, ~]\ny: [*a, *a]\n<<: {z: no}\n",
                          "---\na: !!binary YQ==\n---\n- !!str 1\n- \"q\\u0041\"\n"};
const std::string field_set_seed =
    R"({"f:a":{".":{},"k:{\"name\":\"web\",\"port\":80}":{"f:b":{}},"v:\"a\"":{},"i:0":{}}})"
    "\n"
    R"({"f:a":{"v:1.5":{},"v:\"a\"":{}},"f:c":{}})";

}  // namespace

Parsers document_parsers() {
  return {{"json/tree", read_json_tree, object_seeds<JsonCodec>},
          {"json/object", read_object<JsonCodec>, object_seeds<JsonCodec>},
          {"json/yaml", read_yaml, written(yaml_seeds)},
          {"protobuf/object", read_object<ProtobufCodec>, object_seeds<ProtobufCodec>},
          {"protobuf/envelope", read_envelope, envelope_seeds},
          {"protobuf/capnp", read_object<PlainCodec>, object_seeds<PlainCodec>},
          {"protobuf/packed-capnp", read_object<PackedCodec>, object_seeds<PackedCodec>},
          {"patch/document", read_patch_of_document, patch_seeds},
          {"patch/managed-fields", read_field_sets, written({field_set_seed})},
          {"cel/expression", read_expression, expression_seeds},
          {"cel/schema", read_custom_schema, custom_schema_seeds},
          {"cel/json-path", read_json_path,
           written({R"(.m[?(@.k=="a")].v)", "..k", ".l[-1:]", ".o['b']", ".m[*].v"})}};
}

}  // namespace shoal::fuzz
