#include <gtest/gtest.h>

#include "schema/codec/capnp/message.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/arbitrary.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::schema {
namespace {

// Encodes random objects of each kind in each format and expects the same objects after decoding.
TEST(Kinds, survive_capnp_and_json_round_trips_with_any_content) {
  for (const Kind& kind : kinds()) {
    const Struct& type = *kind.structure;
    for (uint64_t seed = 0; seed < 20; ++seed) {
      const Box box = Arbitrary(seed).box(type);
      Box from_message(type), from_json(type);
      const Bytes message = encode_message(type, box.get());
      ASSERT_EQ(decode_message(type, message, from_message.get()), Status()) << kind.kind;
      ASSERT_TRUE(equal(type, box.get(), from_message.get())) << kind.kind << " " << seed;
      json::Writer writer;
      encode_json(type, box.get(), writer);
      ASSERT_EQ(decode_json(writer.view(), type, from_json.get(), {Strictness::strict}), Status())
          << kind.kind;
      ASSERT_TRUE(equal(type, box.get(), from_json.get())) << kind.kind << " " << seed;
    }
  }
}

// Protobuf omits fields without a number, so the result of the first decoding is compared with that
// of the second.
TEST(Kinds, do_not_change_in_a_second_protobuf_round_trip) {
  for (const Kind& kind : kinds()) {
    const Struct& type = *kind.structure;
    for (uint64_t seed = 0; seed < 20; ++seed) {
      const Box box = Arbitrary(seed).box(type);
      Box once(type), twice(type);
      std::string first, second;
      protobuf::print_message(type, box.get(), first);
      ASSERT_EQ(protobuf::parse_message(first, type, once.get()), Status()) << kind.kind;
      protobuf::print_message(type, once.get(), second);
      ASSERT_EQ(first, second) << kind.kind << " " << seed;
    }
  }
}

// Clients would take an empty message for a value: `default: null` in a definition.
TEST(Kinds, print_no_message_for_unset_json_in_protobuf) {
  apiextensions::JSONSchemaProps schema;
  std::string unset, set;
  protobuf::print_message(schema.descriptor(), &schema, unset);
  schema.default_ = api::Json::trusted("1");
  protobuf::print_message(schema.descriptor(), &schema, set);
  EXPECT_EQ(unset.size() + 5, set.size());  // two tags, two lengths, and the value
}

TEST(Kinds, get_their_declared_defaults_idempotently) {
  for (const Kind& kind : kinds()) {
    Box box = Arbitrary(3).box(*kind.structure);
    apply_defaults(box.type(), box.get());
    const Box once = box.clone();
    apply_defaults(box.type(), box.get());
    EXPECT_TRUE(equal(box.type(), once.get(), box.get())) << kind.kind;
  }
}

}  // namespace
}  // namespace shoal::schema
