#include "actors/api/rest/write_step.hpp"

#include <gtest/gtest.h>

#include "actors/api/rest/continue_token.hpp"
#include "actors/api/rest/testing.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/key.hpp"

namespace shoal::api {
namespace {

using testing::call;
using testing::Log;

constexpr const char* all_maps = "/api/v1/namespaces/default/configmaps";
constexpr const char* one_map = "/api/v1/namespaces/default/configmaps/v";

std::string with(std::string_view value) {
  return R"({"metadata":{"name":"v"},"data":{"a":")" + std::string(value) + R"("}})";
}

// Returns the result of plan(): the status of its answer, or what it requests.
std::string decide(WriteStep& step, const objects::View& view, WriteContext context) {
  context.manager = field_manager(step.call());
  const auto decision = step.plan(view, context);
  if (const auto* answer = std::get_if<Answer>(&decision)) return std::to_string(answer->status);
  return std::holds_alternative<NeedsCurrentView>(decision) ? "needs a current view" : "proposes";
}

size_t count_maps(const Log& log) {
  return log.view().snapshot().count(objects::prefix_of(*find_kind("", "v1", "configmaps"), ""));
}

struct Case {
  std::string name;
  Call call;
  std::string stale = "needs a current view";  // planned with an outdated view
  std::string current;                         // ... and again with a current one
};

// The outdated replica contains v with a=1. Since then, v was deleted and created again with a=2,
// `gone` was deleted, and `new` and the namespace `late` were created.
std::vector<Case> cases() {
  const std::string of_late = "/api/v1/namespaces/late/configmaps";
  const Query dry = {{"dryRun", "All"}};
  return {
      {"a replace with what it remembers", call("PUT", one_map, with("1")), "needs a current view",
       "proposes"},
      {"a patch to what it remembers", call("PATCH", one_map, R"({"data":{"a":"1"}})"),
       "needs a current view", "proposes"},
      {"a patch to what is there", call("PATCH", one_map, R"({"data":{"a":"2"}})"), "proposes",
       "200"},
      {"a delete of what it does not know", call("DELETE", std::string(all_maps) + "/new"),
       "needs a current view", "proposes"},
      {"a delete of what is gone", call("DELETE", std::string(all_maps) + "/gone"), "proposes",
       "404"},
      {"a create of what is gone", call("POST", all_maps, R"({"metadata":{"name":"gone"}})"),
       "needs a current view", "proposes"},
      {"a create in a namespace that it does not know",
       call("POST", of_late, R"({"metadata":{"name":"v"}})"), "needs a current view", "proposes"},
      {"a dry run", call("PATCH", one_map, R"({"data":{"a":"3"}})", dry), "needs a current view",
       "200"},
      {"a delete of a collection", call("DELETE", all_maps), "needs a current view", "proposes"},
  };
}

TEST(WriteStep, only_transactions_are_planned_on_a_possibly_stale_view) {
  Log log;
  log.write(call("POST", all_maps, with("1")));
  log.write(call("POST", all_maps, R"({"metadata":{"name":"gone"}})"));
  const auto stale = log.view();
  log.write(call("DELETE", one_map));
  log.write(call("POST", all_maps, with("2")));
  log.write(call("DELETE", std::string(all_maps) + "/gone"));
  log.write(call("POST", all_maps, R"({"metadata":{"name":"new"}})"));
  log.write(call("POST", "/api/v1/namespaces", R"({"metadata":{"name":"late"}})"));
  for (auto& tried : cases()) {
    WriteStep step(tried.call);
    const auto context = log.context();
    EXPECT_EQ(decide(step, stale, context), tried.stale) << tried.name;
    step.views_are_current();
    EXPECT_EQ(decide(step, log.view(), context), tried.current) << tried.name;
  }
}

TEST(WriteStep, an_invalid_request_is_refused_without_a_current_view) {
  Log log;
  for (const auto& [request, status] : std::vector<std::pair<Call, std::string>>{
           {call("POST", all_maps, "{"), "400"},
           {call("POST", all_maps, with("1"), {{"dryRun", "Some"}}), "422"},
           {call("PUT", one_map, R"({"kind":"Secret","apiVersion":"v1"})"), "400"},
           {call("DELETE", one_map, "", {{"gracePeriodSeconds", "x"}}), "400"}}) {
    WriteStep step(request);
    EXPECT_EQ(decide(step, log.view(), log.context()), status) << request.method;
  }
}

// The replica has applied the refused transaction, so its view includes the reason for the refusal.
TEST(WriteStep, after_a_refusal_the_next_plan_may_answer) {
  Log log;
  log.write(call("POST", all_maps, with("1")));
  WriteStep step(call("DELETE", one_map));
  const auto context = log.context();
  auto planned = step.plan(log.view(), context);
  log.write(call("DELETE", one_map));
  auto& transactions = std::get<std::vector<log::Transaction>>(planned);
  EXPECT_FALSE(step.finish(log.commit_all(std::move(transactions))));
  EXPECT_EQ(decide(step, log.view(), context), "404");
}

TEST(WriteStep, an_update_of_hosts_needs_a_current_view_and_ends_as_a_conflict) {
  Log log;
  const std::string ingresses = "/apis/networking.k8s.io/v1/namespaces/default/ingresses";
  const auto with_host = [](const std::string& host) {
    return R"({"metadata":{"name":"a"},"spec":{"rules":[{"host":")" + host + R"("}]}})";
  };
  ASSERT_EQ(log.write(call("POST", ingresses, with_host("a.test"))).status, 201);
  WriteStep step(call("PUT", ingresses + "/a", with_host("b.test")));
  const auto context = log.context();
  EXPECT_EQ(decide(step, log.view(), context), "needs a current view");
  step.views_are_current();
  std::optional<Answer> answer;
  while (!answer) {
    ASSERT_EQ(decide(step, log.view(), context), "proposes");
    answer = step.finish({store::Outcome{store::Refusal::counter}});
  }
  EXPECT_EQ(answer->status, 409);
}

TEST(WriteStep, a_collection_of_more_than_one_batch_is_deleted_whole) {
  Log log;
  const size_t count = delete_batch_max * 9 + 1;  // more batches than a write has tries
  for (size_t i = 0; i < count; ++i)
    log.write(call("POST", all_maps, R"({"metadata":{"name":"v)" + std::to_string(i) + R"("}})"));
  EXPECT_EQ(count_maps(log), count);
  const auto answer = log.write(call("DELETE", all_maps));
  EXPECT_EQ(answer.status, 200);
  EXPECT_EQ(count_maps(log), 0u);
  size_t listed = 0;
  for (auto at = answer.body.find(R"("uid")"); at != std::string::npos;
       at = answer.body.find(R"("uid")", at + 1))
    ++listed;
  EXPECT_EQ(listed, count);
}

TEST(WriteStep, deleting_a_collection_with_a_limit_deletes_one_page) {
  Log log;
  for (const std::string name : {"a", "b", "c", "d", "e"})
    log.write(call("POST", all_maps, R"({"metadata":{"name":")" + name + R"("}})"));
  auto page = call("DELETE", all_maps);
  page.query = {{"limit", "2"}};
  const auto answer = log.write(page);
  EXPECT_EQ(count_maps(log), 3u);
  EXPECT_NE(answer.body.find(R"("remainingItemCount":3)"), std::string::npos) << answer.body;
  EXPECT_NE(answer.body.find(print_continue({log.view().revision(), "b"})), std::string::npos);
  page.query.emplace_back("continue", print_continue({log.view().revision(), "d"}));
  EXPECT_EQ(log.write(page).body.find("continue"), std::string::npos);
  EXPECT_EQ(count_maps(log), 2u);
}

TEST(WriteStep, deleting_a_collection_also_deletes_an_object_that_changes_meanwhile) {
  Log log;
  log.write(call("POST", all_maps, with("1")));
  log.write(call("POST", all_maps, R"({"metadata":{"name":"w"}})"));
  WriteStep step(call("DELETE", all_maps));
  step.views_are_current();
  const auto context = log.context();
  auto planned = step.plan(log.view(), context);
  log.write(call("PUT", one_map, with("2")));
  EXPECT_FALSE(step.finish(log.commit_all(std::get<std::vector<log::Transaction>>(planned))));
  planned = step.plan(log.view(), context);
  EXPECT_FALSE(step.finish(log.commit_all(std::get<std::vector<log::Transaction>>(planned))));
  EXPECT_EQ(decide(step, log.view(), context), "200");
  EXPECT_EQ(count_maps(log), 0u);
}

TEST(WriteStep, a_generated_name_is_generated_again_after_a_collision) {
  Log log;
  const auto create = call("POST", all_maps, R"({"metadata":{"generateName":"v-"}})");
  const auto context = log.context();
  const auto stale = log.view();
  WriteStep first(create), second(create);
  auto taken = first.plan(stale, context);
  EXPECT_TRUE(first.finish(log.commit_all(std::get<std::vector<log::Transaction>>(taken))));
  auto refused = second.plan(stale, context);  // with the same seed, the same name is generated
  EXPECT_FALSE(second.finish(log.commit_all(std::get<std::vector<log::Transaction>>(refused))));
  auto planned = second.plan(log.view(), context);
  const auto answer =
      second.finish(log.commit_all(std::get<std::vector<log::Transaction>>(planned)));
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, 201);
}

// A member with an older program would drop the field whenever it writes the object.
TEST(Writes, drop_fields_that_the_feature_level_does_not_include) {
  Log log;
  schema::Kind kind = *find_kind("", "v1", "configmaps");
  schema::Struct type = *kind.structure;
  std::vector<schema::Field> fields(type.fields.begin(), type.fields.end());
  std::ranges::find(fields, "immutable", &schema::Field::name)->since = 2;
  type.fields = fields;
  kind.structure = &type;
  schema::Box object(type);
  ASSERT_TRUE(
      schema::decode_json(R"({"metadata":{"name":"v"},"immutable":true})", type, object.get())
          .ok());
  const auto planned = plan_create(log.context(), log.view(), kind, "default", std::move(object));
  ASSERT_TRUE(planned.ok()) << planned.status().message();
  EXPECT_EQ(planned->warnings,
            std::vector<std::string>{
                "immutable: dropped, because not all nodes of the cluster support it yet"});
  EXPECT_FALSE(static_cast<const core::ConfigMap*>(planned->object.get())->immutable);
}

TEST(Writes, tolerate_an_invalid_stored_spec_until_it_changes) {
  const auto& kind = objects::View::kind_of<networking::IngressClass>();
  networking::IngressClass object;  // lacks spec.controller
  object.metadata.name = "old";
  const auto stored = schema::Box::of(object);
  EXPECT_FALSE(validate(kind, stored, nullptr).ok());
  const auto is_accepted = [&] {
    const auto next = schema::Box::of(object);
    const Update update{stored, main_part_differs(kind, next, stored), nullptr, false};
    return validate(kind, next, &update).ok();
  };
  object.metadata.labels["a"] = "b";
  EXPECT_TRUE(is_accepted());
  object.metadata.labels["a"] = "no label";
  EXPECT_FALSE(is_accepted());
  object.metadata.labels["a"] = "b";
  object.spec.controller = "no path";
  EXPECT_FALSE(is_accepted());
}

TEST(Writes, choose_the_default_class) {
  Log log;
  const auto ingress_class = [&](const std::string& name, const char* marked) {
    log.write(call("POST", "/apis/networking.k8s.io/v1/ingressclasses",
                   R"({"metadata":{"name":")" + name +
                       R"(","annotations":{"ingressclass.kubernetes.io/is-default-class":")" +
                       marked + R"("}},"spec":{"controller":"example.com/c"}})"));
  };
  const auto chosen = [&](const std::string& name, const std::string& spec) {
    const auto answer =
        log.write(call("POST", "/apis/networking.k8s.io/v1/namespaces/default/ingresses",
                       R"({"metadata":{"name":")" + name + R"("},"spec":{)" + spec +
                           R"("rules":[{"host":"a.b"}]}})"));
    EXPECT_EQ(answer.status, 201) << answer.body;
    const auto made = log.view().get<networking::Ingress>("default", name);
    return made ? made->spec.ingressClassName.value_or("none") : "";
  };
  EXPECT_EQ(chosen("a", ""), "none");
  ingress_class("other", "false");
  EXPECT_EQ(chosen("b", ""), "none");
  ingress_class("usual", "true");
  EXPECT_EQ(chosen("c", ""), "usual");
  EXPECT_EQ(chosen("d", R"("ingressClassName":"other",)"), "other");
}

TEST(WriteStep, a_name_that_cannot_be_stored_is_refused) {
  Log log;
  const auto create = [&](const std::string& name) {
    const char* path = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
    return log.write(call("POST", path, R"({"metadata":{"name":")" + name + R"("}})")).status;
  };
  EXPECT_EQ(create(R"(a\u0000)"), 400);
  EXPECT_EQ(create(std::string(log::key_bytes_max, 'a')), 413);
  EXPECT_EQ(create("a"), 201);
}

}  // namespace
}  // namespace shoal::api
