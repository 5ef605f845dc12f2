// Tests the checker of API answers with each kind of violation and a similar correct answer.

#include "actors/chaos/checkers/api_answers.hpp"

#include <gtest/gtest.h>

#include "storage/store/key.hpp"

namespace shoal::chaos {
namespace {

constexpr const char* namespace_ = "east";
constexpr const char* name = "a";

// Builds a history of changes and checks answers against it.
class Judged : public testing::Test {
 protected:
  Judged() { history_.changed(store::namespace_key(namespace_), {{1}, ApiObject{}, 0}); }
  static ApiObject object(Revision revision, std::string value, Uid uid = "u1") {
    return {name, std::move(uid), revision, "", {{"k", std::move(value)}}};
  }
  // Records that the request `by` has written revision `at`.
  void put(uint64_t at, const std::string& value, uint64_t by = 0, const Uid& uid = "u1") {
    history_.changed(config_map_key(namespace_, name), {{at}, object({at}, value, uid), by});
  }
  void drop(uint64_t at, uint64_t by = 0) {
    history_.changed(config_map_key(namespace_, name), {{at}, std::nullopt, by});
  }

  // Returns a call that is sent at `asked` and answered one time unit later, at revision `newest`.
  static ApiCall call(ApiVerb verb, int asked, uint64_t newest) {
    ApiCall out;
    out.id = static_cast<uint64_t>(asked);
    out.request.verb = verb;
    out.request.namespace_ = namespace_;
    out.request.name = name;
    out.node = "n1";
    out.asked = Duration(asked);
    out.answered = Duration(asked + 1);
    out.newest = {newest};
    return out;
  }
  static ApiCall get(int asked, uint64_t newest, std::optional<ApiObject> seen) {
    auto out = call(ApiVerb::get, asked, newest);
    out.id = 0;
    out.answer = {seen ? 200 : 404, seen ? "" : "NotFound", std::move(seen), {}, {}, {}};
    return out;
  }
  static ApiCall list(int asked, uint64_t newest, uint64_t at, std::vector<ApiObject> items) {
    auto out = call(ApiVerb::list, asked, newest);
    out.id = 0;
    out.answer = {200, "", {}, std::move(items), {at}, {}};
    return out;
  }
  static ApiCall patch(int asked, uint64_t newest, const std::string& value, ApiObject answer) {
    auto out = call(ApiVerb::patch, asked, newest);
    out.request.data["k"] = value;
    out.answer.status = 200;
    out.answer.object = std::move(answer);
    return out;
  }
  static ApiCall refused(ApiVerb verb, int asked, uint64_t newest, int status,
                         const std::string& reason) {
    auto out = call(verb, asked, newest);
    out.answer = {status, reason, {}, {}, {}, {}};
    return out;
  }

  // Returns the name of the first checker that reports a violation, or an empty string.
  std::string verdict(std::vector<ApiCall> calls) const {
    Violations violations;
    api_answers_explained(std::move(calls), history_, violations);
    return violations.empty() ? "" : violations.all().front().checker;
  }

  ApiHistory history_;
};

TEST_F(Judged, a_read_returns_a_state_from_the_time_of_the_call) {
  put(2, "w");
  put(5, "x", 1);
  put(9, "y", 3);
  const auto x = patch(1, 5, "x", object({5}, "x"));
  const auto y = patch(3, 9, "y", object({9}, "y"));
  EXPECT_EQ(verdict({y, get(5, 9, object({9}, "y"))}), "");
  EXPECT_EQ(verdict({y, get(5, 9, object({5}, "x"))}), "api_reads_are_fresh");
  EXPECT_EQ(verdict({y, get(5, 9, std::nullopt)}), "api_reads_are_fresh");
  // A read during the write may return either state, but never the old one after the new one.
  auto beside = get(3, 9, object({5}, "x"));
  EXPECT_EQ(verdict({y, beside}), "");
  EXPECT_EQ(verdict({get(1, 9, object({9}, "y")), get(5, 9, object({5}, "x"))}),
            "api_reads_are_fresh");
}

TEST_F(Judged, a_violation_names_the_state_and_the_earlier_answer_that_contradict_it) {
  put(5, "x");
  put(9, "y", 3);
  Violations violations;
  api_answers_explained({patch(3, 9, "y", object({9}, "y")), get(5, 9, object({5}, "x")),
                         refused(ApiVerb::get, 7, 9, 503, "ServiceUnavailable")},
                        history_, violations);
  EXPECT_EQ(violations.total("api_").checks, 2u);
  const auto& witness = violations.all().at(0).witness;
  ASSERT_EQ(witness.size(), 3u);
  EXPECT_EQ(witness[0].text, "revision 9: a at 9 { k=y }, by call 3");
  EXPECT_EQ(witness[1].at, Duration(3));
  EXPECT_EQ(witness[2].at, Duration(5));
}

TEST_F(Judged, a_read_with_a_version_returns_a_real_state_at_least_that_new) {
  put(5, "x");
  put(9, "y");
  auto any = get(5, 9, object({5}, "x"));
  any.request.at_least = Revision{};
  EXPECT_EQ(verdict({get(1, 9, object({9}, "y")), any}), "");
  any.request.at_least = Revision{9};
  EXPECT_EQ(verdict({any}), "api_reads_are_real");
  any = get(5, 9, object({5}, "z"));
  any.request.at_least = Revision{};
  EXPECT_EQ(verdict({any}), "api_reads_are_real");
}

TEST_F(Judged, a_list_is_the_whole_state_at_its_revision) {
  put(5, "x");
  put(9, "y");
  EXPECT_EQ(verdict({list(1, 9, 5, {object({5}, "x")})}), "");
  EXPECT_EQ(verdict({list(1, 9, 9, {object({5}, "x")})}), "api_reads_are_fresh");
  EXPECT_EQ(verdict({list(1, 9, 9, {})}), "api_reads_are_fresh");
  EXPECT_EQ(verdict({list(1, 8, 9, {object({9}, "y")})}), "api_reads_are_fresh");
  EXPECT_EQ(verdict({get(1, 9, object({9}, "y")), list(5, 9, 5, {object({5}, "x")})}),
            "api_reads_are_fresh");
}

TEST_F(Judged, all_pages_belong_to_one_revision) {
  const ApiObject a = object({5}, "x"), b{"b", "u2", {6}, "", {}}, changed = object({9}, "y");
  put(5, "x");
  history_.changed(config_map_key(namespace_, "b"), {{6}, b, 0});
  put(9, "y");
  auto first = list(1, 6, 6, {a});
  first.request.limit = 1;
  EXPECT_EQ(verdict({first}), "api_reads_are_fresh") << "the continue token is missing";
  first.answer.token = "t";
  EXPECT_EQ(verdict({first}), "");
  auto second = list(3, 9, 6, {b});
  second.request.exactly = Revision{6};
  second.request.token = "t";
  second.request.after = "a";
  EXPECT_EQ(verdict({first, second}), "");
  second.answer.items = {changed, b};
  EXPECT_EQ(verdict({first, second}), "api_reads_are_real");
  second.answer = {410, "Expired", {}, {}, {}, {}};
  EXPECT_EQ(verdict({first, second}), "api_reads_are_real") << "the revision was not compacted";
  second.horizon = {7};
  EXPECT_EQ(verdict({first, second}), "");
}

TEST_F(Judged, an_acknowledged_write_is_in_the_history_as_requested) {
  put(5, "x");
  put(9, "y", 3);
  EXPECT_EQ(verdict({patch(3, 9, "y", object({9}, "y"))}), "");
  EXPECT_EQ(verdict({patch(3, 9, "z", object({9}, "y"))}), "api_writes_happen");
  EXPECT_EQ(verdict({patch(3, 9, "y", object({8}, "y"))}), "api_writes_happen");
  EXPECT_EQ(verdict({patch(4, 9, "z", object({10}, "z"))}), "api_refusals_are_true");
  put(11, "x");
  put(12, "y", 3);
  EXPECT_EQ(verdict({patch(3, 12, "y", object({9}, "y"))}), "api_writes_happen") << "twice";
}

// The bug that motivated this checker: x, y and x are written through three nodes. The third node
// still has the first x, and skips its write as unchanged.
TEST_F(Judged, an_update_skipped_by_a_stale_replica_is_reported) {
  put(2, "w");
  put(5, "x", 1);
  put(9, "y", 3);
  const auto x = patch(1, 5, "x", object({5}, "x"));
  const auto y = patch(3, 9, "y", object({9}, "y"));
  EXPECT_EQ(verdict({x, patch(2, 9, "x", object({5}, "x")), y}), "") << "before y: nothing to do";
  EXPECT_EQ(verdict({x, y, patch(5, 9, "x", object({5}, "x"))}), "api_refusals_are_true");
}

TEST_F(Judged, a_refusal_must_be_true_at_some_moment_of_the_call) {
  put(2, "w");
  put(5, "x", 1);
  const auto x = patch(1, 5, "x", object({5}, "x"));
  const auto missing = refused(ApiVerb::remove, 3, 9, 404, "NotFound");
  const auto exists = refused(ApiVerb::create, 3, 9, 409, "AlreadyExists");
  auto conflict = refused(ApiVerb::update, 3, 9, 409, "Conflict");
  conflict.request.expected = {5};
  EXPECT_EQ(verdict({x, exists}), "");
  EXPECT_EQ(verdict({x, missing}), "api_refusals_are_true");
  EXPECT_EQ(verdict({x, conflict}), "api_refusals_are_true");
  drop(9);
  EXPECT_EQ(verdict({x, missing}), "");
  put(10, "y", 0, "u2");
  EXPECT_EQ(verdict({get(1, 10, object({10}, "y", "u2")), missing}), "api_refusals_are_true");
  conflict.newest = {10};
  EXPECT_EQ(verdict({x, conflict}), "");
  drop(11);
  EXPECT_EQ(verdict({list(1, 11, 11, {}), refused(ApiVerb::create, 3, 11, 409, "AlreadyExists")}),
            "api_refusals_are_true");
}

TEST_F(Judged, refused_writes_and_dry_runs_have_no_effect) {
  put(5, "x", 1);
  drop(9, 3);
  EXPECT_EQ(verdict({refused(ApiVerb::remove, 3, 9, 409, "Conflict")}), "api_refusals_are_true");
  EXPECT_EQ(verdict({refused(ApiVerb::remove, 3, 9, 429, "TooManyRequests")}),
            "api_refusals_are_true");
  EXPECT_EQ(verdict({refused(ApiVerb::remove, 3, 9, 504, "Timeout")}), "")
      << "the result is unknown";
  auto tried = refused(ApiVerb::remove, 3, 9, 200, "");
  EXPECT_EQ(verdict({tried}), "");
  tried.request.dry_run = true;
  EXPECT_EQ(verdict({tried}), "api_writes_happen");
}

TEST_F(Judged, a_write_follows_all_earlier_acknowledged_writes) {
  put(2, "w");
  put(5, "x", 3);
  put(9, "y");
  EXPECT_EQ(verdict({get(1, 9, object({9}, "y")), patch(3, 9, "x", object({5}, "x"))}),
            "api_order");
}

TEST_F(Judged, only_active_namespaces_take_new_objects) {
  const auto key = store::namespace_key(namespace_);
  const auto missing = refused(ApiVerb::create, 3, 9, 404, "NotFound");
  const auto ending = refused(ApiVerb::create, 3, 9, 403, "Forbidden");
  put(2, "w");
  put(5, "x", 1);
  const auto x = patch(1, 5, "x", object({5}, "x"));
  EXPECT_EQ(verdict({missing}), "") << "the namespace did not exist at first";
  EXPECT_EQ(verdict({x, missing}), "api_refusals_are_true");
  EXPECT_EQ(verdict({x, ending}), "api_refusals_are_true");
  history_.changed(key, {{7}, ApiObject{"", "u", {7}, "", {{"ending", "true"}}}, 0});
  EXPECT_EQ(verdict({x, ending}), "");
  drop(8);
  put(9, "x", 20, "u3");
  auto made = call(ApiVerb::create, 20, 9);
  made.request.data["k"] = "x";
  made.answer = {201, "", object({9}, "x", "u3"), {}, {}, {}};
  EXPECT_EQ(verdict({made}), "api_writes_happen") << "its namespace was ending";
}

TEST_F(Judged, a_namespace_is_deleted_after_its_objects) {
  Violations violations;
  put(5, "x");
  history_.changed(store::namespace_key(namespace_), {{6}, std::nullopt, 0});
  namespaces_end_empty(history_, violations);
  EXPECT_EQ(violations.all().at(0).checker, "namespaces_end_empty");
}

TEST_F(Judged, deleting_a_collection_removes_all_objects_that_existed_throughout) {
  put(2, "w");
  put(5, "x", 1);
  auto all = call(ApiVerb::remove_collection, 3, 9);
  all.answer.status = 200;
  const auto x = patch(1, 5, "x", object({5}, "x"));
  EXPECT_EQ(verdict({x, all}), "api_writes_happen");
  auto red = all;
  red.request.color = "red";
  EXPECT_EQ(verdict({x, red}), "");
  drop(8, 3);
  EXPECT_EQ(verdict({x, all}), "");
  EXPECT_EQ(verdict({x, red}), "api_writes_happen") << "it was not red";
}

}  // namespace
}  // namespace shoal::chaos
