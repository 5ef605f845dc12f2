#include "actors/api/rest/print.hpp"

#include <gtest/gtest.h>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/table/table.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::api {
namespace {

// Clients decode every object of a protobuf stream as protobuf, also the one that ends it.
TEST(Print, an_error_in_a_protobuf_watch_is_a_protobuf_status) {
  const auto frame = print_error_event(expired("too old resource version: 1 (7)"),
                                       ResponseFormat{Media::protobuf, As::object});
  const auto event = protobuf::parse_watch_event(std::string_view(frame).substr(4));
  ASSERT_TRUE(event.ok());
  EXPECT_EQ(event->type, "ERROR");
  const auto envelope = protobuf::open_envelope(event->object);
  ASSERT_TRUE(envelope.ok()) << envelope.status().message();
  EXPECT_EQ(envelope->api_version, "v1");
  EXPECT_EQ(envelope->kind, "Status");
  schema::Box status(meta::Status::descriptor());
  ASSERT_TRUE(protobuf::parse_message(envelope->raw, status.type(), status.get()).ok());
  EXPECT_EQ(status.as<meta::Status>().reason, "Expired");
  EXPECT_EQ(status.as<meta::Status>().code, 410);
  EXPECT_EQ(status.as<meta::Status>().message, "too old resource version: 1 (7)");
}

TEST(Print, an_object_in_a_protobuf_watch_has_an_envelope_and_the_event_has_none) {
  const auto& kind = *find_kind("", "v1", "configmaps");
  for (const auto as : {As::object, As::partial_metadata}) {
    const auto frame = print_event("ADDED", kind, schema::Box(*kind.structure),
                                   {ResponseFormat{Media::protobuf, as}, {}, {}}, true);
    EXPECT_EQ(std::string_view(frame).substr(4, 7),
              "\x0a\x05"
              "ADDED");
    const auto event = protobuf::parse_watch_event(std::string_view(frame).substr(4));
    ASSERT_TRUE(event.ok());
    const auto envelope = protobuf::open_envelope(event->object);
    ASSERT_TRUE(envelope.ok()) << envelope.status().message();
    EXPECT_EQ(envelope->kind, as == As::object ? "ConfigMap" : "PartialObjectMetadata");
  }
}

// Old versions of the API have a field instead of this annotation.
TEST(Print, metadata_alone_lacks_the_annotation_that_stands_for_a_field) {
  const auto& kind = *find_kind("apps", "v1", "daemonsets");
  schema::Box set(*kind.structure);
  auto& annotations = set.as<apps::DaemonSet>().metadata.annotations;
  annotations["deprecated.daemonset.template.generation"] = "1";
  annotations["team"] = "a";
  meta::ObjectMeta copy;
  EXPECT_EQ(metadata_alone(kind, set, copy).annotations, (schema::Labels{{"team", "a"}}));
  annotations.erase("deprecated.daemonset.template.generation");
  EXPECT_EQ(&metadata_alone(kind, set, copy), &set.as<apps::DaemonSet>().metadata);
}

TEST(Print, the_scale_of_a_workload_has_columns_of_its_own) {
  apps::Deployment web;
  web.metadata.name = "web";
  web.spec.replicas = 3;
  web.status.replicas = 2;
  PrintOptions options;
  options.response_format = ResponseFormat{Media::json, As::table};
  const auto table = print_scale(*find_kind("apps", "v1", "deployments"),
                                 schema::Box::of(std::move(web)), options);
  ASSERT_TRUE(table.ok());
  EXPECT_NE(table->find(R"("name":"Desired","type":"integer")"), std::string::npos) << *table;
  EXPECT_NE(table->find(R"("cells":["web",3,2,"<unknown>"])"), std::string::npos) << *table;
}

}  // namespace
}  // namespace shoal::api
