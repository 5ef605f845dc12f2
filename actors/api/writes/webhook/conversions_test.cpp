#include "actors/api/writes/webhook/conversions.hpp"

#include <gtest/gtest.h>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::webhook {
namespace {

// Objects are stored in version v1.
std::vector<schema::KindPtr> widgets() {
  const auto version = [](const std::string& name, bool storage) {
    return R"({"name":")" + name + R"(","served":true,"storage":)" + (storage ? "true" : "false") +
           R"(,"schema":{"openAPIV3Schema":{"type":"object",
               "x-kubernetes-preserve-unknown-fields":true}}})";
  };
  apiextensions::CustomResourceDefinition definition;
  const auto read = schema::decode_json(
      R"({"metadata":{"name":"widgets.example.com"},"spec":{"group":"example.com",
          "scope":"Namespaced","conversion":{"strategy":"Webhook","webhook":{
            "clientConfig":{"url":"https://hooks/"},"conversionReviewVersions":["v1"]}},
          "versions":[)" +
          version("v2", false) + "," + version("v1", true) + R"(]},
          "status":{"acceptedNames":{"plural":"widgets","kind":"Widget"},
                    "conditions":[{"type":"Established","status":"True"}]}})",
      definition.descriptor(), &definition);
  EXPECT_TRUE(read.ok()) << read.message();
  return custom::kinds_of(definition);
}

class ConversionsTest : public ::testing::Test {
 protected:
  // Asks for an object in version v2. Returns it as JSON, or an empty string if it is not known.
  std::string widget(const std::string& name) {
    schema::Box stored(*v1_->structure);
    EXPECT_TRUE(schema::decode_json(R"({"metadata":{"name":")" + name + R"("},"spec":1})",
                                    *v1_->structure, stored.get())
                    .ok());
    const auto converted = conversions_.convert(stored, *v1_, *v2_);
    if (!converted) return {};
    json::Writer out;
    schema::encode_json(*v2_->structure, converted->get(), out);
    return out.take();
  }
  // Answers the only review with these objects, or with another text after the uid.
  void answer(const std::string& objects, const std::string& result = R"("status":"Success")") {
    const auto reviews = conversions_.take_reviews();
    ASSERT_EQ(reviews.size(), 1u);
    EXPECT_TRUE(conversions_.answer(reviews[0].id, R"({"response":{"uid":")" + reviews[0].id +
                                                       R"(","convertedObjects":[)" + objects +
                                                       R"(],"result":{)" + result + "}}}"));
  }
  static std::string converted(const std::string& name) {
    return R"({"apiVersion":"example.com/v2","kind":"Widget","metadata":{"name":")" + name +
           R"(","labels":{"l":"1"},"generation":7},"spec":2})";
  }

  const std::vector<schema::KindPtr> kinds_ = widgets();
  const schema::KindPtr v2_ = kinds_[0], v1_ = kinds_[1];
  Conversions conversions_;
};

TEST_F(ConversionsTest, one_call_converts_all_objects) {
  EXPECT_EQ(widget("a"), "");
  EXPECT_EQ(widget("a"), "");
  EXPECT_TRUE(conversions_.is_waiting());
  answer(converted("a"));
  EXPECT_FALSE(conversions_.is_waiting());
  // The webhook may change labels, but no other metadata.
  EXPECT_EQ(widget("a"), R"({"metadata":{"name":"a","labels":{"l":"1"}},"spec":2})");
  EXPECT_TRUE(conversions_.failure().ok());
}

TEST_F(ConversionsTest, wrong_answers_are_errors) {
  const std::string prefix = "conversion webhook for example.com/v1, Kind=Widget ";
  const std::string cases[][3] = {
      {"", R"("status":"Failure","message":"no")", "failed: no"},
      {"", R"("status":"")", "failed: response.result.status was '', not 'Success'"},
      {"", R"("status":"Success")", "returned 0 objects, expected 1"},
      {converted("b"), R"("status":"Success")",
       "returned invalid converted object at index 0: must have the same name: a != b"},
      {R"({"apiVersion":"example.com/v3"})", R"("status":"Success")",
       "returned invalid converted object at index 0: invalid groupVersion (expected "
       "example.com/v2, received example.com/v3)"}};
  for (const auto& [objects, result, message] : cases) {
    conversions_ = Conversions();
    EXPECT_EQ(widget("a"), "");
    answer(objects, result);
    EXPECT_EQ(conversions_.failure().message(), prefix + message);
    EXPECT_EQ(widget("a"), "");
    EXPECT_FALSE(conversions_.is_waiting());
  }
}

}  // namespace
}  // namespace shoal::webhook
