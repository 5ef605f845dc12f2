// Tests the public interface with the structs of a generated schema.

#include <gtest/gtest.h>

#include "actors/controllers/sdk/call.hpp"
#include "actors/controllers/sdk/context.hpp"
#include "actors/controllers/sdk/set_fields.hpp"
#include "everything.capnp.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::sdk {
namespace {

using LibraryContext =
    Context<::Library, Owns<apps::Deployment, core::Service>, Writes<core::ConfigMap>>;

external::Decision decision_of(void (*reconcile)(const ::Library&, LibraryContext&)) {
  external::Reconcile request;
  request.object = R"({"metadata":{"namespace":"a","name":"b","generation":3},"status":{
      "conditions":[{"type":"Old","status":"True","lastTransitionTime":"2020-01-01T00:00:00Z"}]}})";
  request.children = {
      R"({"apiVersion":"v1","kind":"Service","metadata":{"name":"Deployment"}})",
      R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web","uid":"u"}})"};
  request.now_unix_ms = 60'000;
  return decide(controller("library", reconcile), request, [](const external::Read& read) {
    return external::Objects{.error =
                                 read.namespace_ + "/" + read.name + "?" + read.label_selector};
  });
}

TEST(SdkContext, the_header_has_the_definition_of_the_schema) {
  EXPECT_TRUE(*json::parse(::Library::resource_definition) ==
              *json::parse(read_file("../../testdata/everything.crd.json")));
}

TEST(SdkContext, only_fields_that_were_set_are_sent) {
  const auto decision = decision_of([](const ::Library&, LibraryContext& context) {
    context.child<core::Service>("web").spec.ports.emplace_back().port = 80;
    context.child<apps::Deployment>("web").spec.replicas = 0;
    auto& pod = context.child<apps::Deployment>("web").spec.template_.spec;
    pod.volumes.emplace_back().emptyDir.emplace();
    context.status().visitors = 0;
  });
  const auto& desired = std::get<external::Desired>(decision.outcome);
  ASSERT_EQ(desired.children.size(), 2u);
  EXPECT_EQ(desired.children[0], R"({"apiVersion":"v1","kind":"Service","metadata":{"name":"web"},)"
                                 R"("spec":{"ports":[{"port":80}]}})");
  EXPECT_EQ(desired.children[1],
            R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},)"
            R"("spec":{"replicas":0,"template":{"spec":{"volumes":[{"emptyDir":{}}]}}}})");
  EXPECT_EQ(desired.status, R"({"visitors":0})");
}

TEST(SdkContext, zero_is_sent_if_the_default_differs_or_the_field_is_required) {
  ::Library library;
  EXPECT_EQ(set_fields(::Library::descriptor(), &library), R"({"spec":{"title":"","rooms":0}})");
  library.spec.floors = 0;
  library.spec.city = "";
  EXPECT_EQ(set_fields(::Library::descriptor(), &library),
            R"({"spec":{"title":"","floors":0,"rooms":0,"city":""}})");
}

TEST(SdkContext, every_type_survives_reading_and_writing) {
  const std::string text =
      R"({"title":"t","floors":1,"seats":0,"rooms":2,"open":false,"quiet":true,"fee":2.5,)"
      R"("city":"Ulm","policy":"Lend","size":"small","logo":"AAE=","tags":[""],)"
      R"("shelves":[{"name":"s","rows":0}],"labels":{"k":""},"space":"2Gi","port":0,)"
      R"("extra":{"x":[null]},"hours":{"until":0},"entrance":{"name":"e"},"x-class":"c",)"
      R"("flags":[false]})";
  ::Library::Spec spec;
  read_fields(text, spec.descriptor(), &spec);
  EXPECT_EQ(spec.hours.from, 9);
  EXPECT_EQ(set_fields(spec.descriptor(), &spec), text);
}

TEST(SdkContext, a_condition_keeps_its_time_until_it_changes) {
  const auto decision = decision_of([](const ::Library&, LibraryContext& context) {
    context.set_condition("Old", true, "Same");
    context.set_condition("New", false, "Waiting");
    context.requeue_after(2s);
    context.requeue_after(1500us);
  });
  EXPECT_EQ(std::get<external::Desired>(decision.outcome).status,
            R"({"conditions":[{"type":"Old","status":"True","observedGeneration":3,)"
            R"("lastTransitionTime":"2020-01-01T00:00:00Z","reason":"Same"},)"
            R"({"type":"New","status":"False","observedGeneration":3,)"
            R"("lastTransitionTime":"1970-01-01T00:01:00Z","reason":"Waiting"}]})");
  EXPECT_EQ(decision.requeue_after_ms, 2u);
}

TEST(SdkContext, a_plan_lists_transactions_with_their_preconditions) {
  const auto decision = decision_of([](const ::Library& library, LibraryContext& context) {
    ASSERT_EQ(context.observed<apps::Deployment>().size(), 1u);
    EXPECT_EQ(context.observed<core::Service>("web"), nullptr);
    context.plan().transaction("nothing");
    context.plan()
        .transaction("move")
        .remove(*context.observed<apps::Deployment>("web"))
        .update_status(library);
  });
  const auto& units = std::get<external::Plan>(decision.outcome).units;
  ASSERT_EQ(units.size(), 1u);
  EXPECT_EQ(units[0].operations.at(0).verb, external::Verb::delete_);
  EXPECT_EQ(units[0].operations.at(0).object,
            R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web","uid":"u"}})");
  EXPECT_EQ(units[0].operations.at(1).verb, external::Verb::update_status);
}

TEST(SdkContext, an_update_keeps_the_fields_that_the_type_does_not_know) {
  const auto reconcile = [](const ::Library& library,
                            Context<::Library, Writes<::Library>>& context) {
    ::Library next = library;
    next.spec.shelves.erase(next.spec.shelves.begin());
    next.spec.shelves[0].rows = 7;
    next.spec.tags.clear();
    context.transaction("edit").update(next);
  };
  const external::Reconcile request{1, R"({"metadata":{"name":"b"},"status":{"new":1},"spec":{
      "tags":["t"],"shelves":[{"name":"a","new":2},{"name":"b","new":3}]}})"};
  const auto decision = decide(controller("library", +reconcile), request, {});
  const auto sent = *json::parse(
      std::get<external::Desired>(decision.outcome).units.at(0).operations.at(0).object);
  EXPECT_TRUE(*sent.find("status") == *json::parse(R"({"new":1})"));
  EXPECT_TRUE(*sent.find("spec")->find("shelves") ==
              *json::parse(R"([{"name":"b","rows":7,"new":3}])"));
  EXPECT_EQ(sent.find("spec")->find("tags"), nullptr);
}

TEST(SdkContext, has_a_selector_options_of_children_and_metrics) {
  using Options = Context<::Library, Owns<core::Pod, core::Service>, Optional<core::Service>,
                          Replaces<core::Pod>, Selects<"a=b">>;
  const auto made = controller(
      "library", +[](const ::Library&, Options& context) {
        if (!context.selected() && !context.defined<core::Service>())
          context.metric("books", 2, {{"a", "b"}});
      });
  EXPECT_EQ(describe(made).label_selector, "a=b");
  EXPECT_EQ(describe(made).optional_children.at(0).kind, "Service");
  EXPECT_EQ(describe(made).replaced_children.at(0).kind, "Pod");
  const external::Reconcile request{
      .object = "{}", .missing_kinds = {{"v1", "Service"}}, .deselected = true};
  EXPECT_EQ(decide(made, request, {}).metrics.at(0).labels.at(0).value, "b");
}

TEST(SdkContext, mistakes_become_errors) {
  const auto error_of = [](auto reconcile) {
    return std::get<std::string>(decision_of(reconcile).outcome);
  };
  EXPECT_EQ(error_of([](const ::Library&, LibraryContext&) { throw 1; }),
            "an exception that is not a std::exception");
  EXPECT_EQ(error_of([](const ::Library&, LibraryContext& context) {
              context.list<core::ConfigMap>("x=y");
            }),
            "a/?x=y");
  EXPECT_EQ(error_of([](const ::Library&, LibraryContext& context) {
              context.keep_finalizer();
              context.plan();
            }),
            "with child(), status() or keep_finalizer(), call transaction() without plan()");
}

}  // namespace
}  // namespace shoal::sdk
