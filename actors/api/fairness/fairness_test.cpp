#include <gtest/gtest.h>

#include <set>

#include "actors/api/fairness/cost.hpp"
#include "actors/api/fairness/dispatcher.hpp"
#include "actors/api/fairness/flow_rules.hpp"
#include "actors/api/fairness/work_queue.hpp"
#include "actors/api/fairness/write_slots.hpp"
#include "actors/api/rest/testing.hpp"

namespace shoal::fairness {
namespace {

using namespace std::chrono_literals;

class Classification : public ::testing::Test {
 protected:
  void add(const std::string& name, int precedence, const std::string& rule,
           const std::string& level = "catch-all") {
    auto call = api::testing::call(
        "POST", "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas",
        "metadata: {name: " + name + "}\nspec: {matchingPrecedence: " + std::to_string(precedence) +
            ", distinguisherMethod: {type: ByNamespace}, priorityLevelConfiguration: {name: " +
            level + "}, rules: [{" + rule + "}]}");
    call.content_type = "application/yaml";
    const auto answer = log.write(call);
    ASSERT_EQ(answer.status, 201) << answer.body;
  }
  Flow flow_of(const api::Caller& caller, const char* method, const char* path) {
    return rules()->classify(caller, method, api::parse_target(method, path, {}));
  }
  std::string schema_of(const api::Caller& caller, const char* method, const char* path) {
    return rules()->schemas()[flow_of(caller, method, path).schema].name;
  }
  std::shared_ptr<const FlowRules> rules() { return log.view().derived<FlowRules>(); }
  api::testing::Log log;
};

TEST_F(Classification, matches_subjects_and_resources) {
  add("pods", 10, R"(subjects: [{kind: ServiceAccount, serviceAccount: {namespace: a, name: "*"}}],
      resourceRules: [{verbs: [list, update], apiGroups: [""], resources: [pods, services/status],
                       namespaces: [a, b]}])");
  const api::Caller account{"system:serviceaccount:a:x"};
  EXPECT_EQ(schema_of(account, "GET", "/api/v1/namespaces/a/pods"), "pods");
  EXPECT_EQ(schema_of(account, "PUT", "/api/v1/namespaces/a/services/s/status"), "pods");
  EXPECT_EQ(schema_of(account, "PUT", "/api/v1/namespaces/a/services/s"), "catch-all");
  EXPECT_EQ(schema_of(account, "PUT", "/api/v1/namespaces/a/pods/p/status"), "catch-all");
  EXPECT_EQ(schema_of(account, "GET", "/api/v1/namespaces/a/pods/p"), "catch-all");
  EXPECT_EQ(schema_of(account, "GET", "/api/v1/namespaces/c/pods"), "catch-all");
  EXPECT_EQ(schema_of(account, "GET", "/api/v1/pods"), "catch-all");
  EXPECT_EQ(schema_of({"system:serviceaccount:ab:x"}, "GET", "/api/v1/namespaces/a/pods"),
            "catch-all");
  EXPECT_NE(flow_of(account, "GET", "/api/v1/namespaces/a/pods").hash,
            flow_of(account, "GET", "/api/v1/namespaces/b/pods").hash);
}

TEST_F(Classification, orders_by_precedence_and_name_and_skips_dangling_schemas) {
  const std::string rule = R"(subjects: [{kind: User, user: {name: ann}}],
      nonResourceRules: [{verbs: [get], nonResourceURLs: [/healthz]}])";
  add("a", 30, rule);
  add("c", 20, rule);
  add("b", 20, rule);
  add("dangling", 10, rule, "missing");
  EXPECT_EQ(schema_of({"ann"}, "GET", "/healthz/ping"), "b");
  EXPECT_EQ(schema_of({"ann"}, "GET", "/healthzz"), "catch-all");
  EXPECT_EQ(schema_of({"ann", "", {"system:masters"}}, "GET", "/healthz"), "exempt");
}

TEST_F(Classification, a_list_takes_seats_for_the_objects_that_it_reads) {
  const char* path = "/api/v1/namespaces/default/configmaps";
  for (int i = 0; i < 201; ++i)
    log.write(api::testing::call("POST", path, R"({"metadata":{"generateName":"m-"}})"));
  const auto seats = [&](api::Query query) {
    const auto call = api::testing::call("GET", path, "", query);
    return seats_for(log.view(), call);
  };
  EXPECT_EQ(seats({}), 3);
  EXPECT_EQ(seats({{"limit", "100"}}), 1);
  EXPECT_EQ(seats({{"limit", "100"}, {"labelSelector", "a"}}), 3);
}

TEST_F(Classification, a_request_takes_seats_for_its_bytes) {
  const std::string path = "/api/v1/namespaces/default/configmaps";
  const auto body = [](size_t bytes) {
    return R"({"metadata":{"name":"large"},"data":{"k":")" + std::string(bytes, 'x') + "\"}}";
  };
  const auto seats = [&](const api::Call& call) { return seats_for(log.view(), call); };
  auto create = api::testing::call("POST", path, body(100'000));
  EXPECT_EQ(seats(create), 1);
  create.content_type = "application/yaml";
  EXPECT_EQ(seats(create), 2);
  ASSERT_EQ(log.write(api::testing::call("POST", path, body(700'000))).status, 201);
  EXPECT_EQ(seats(api::testing::call("GET", path)), 3);
  EXPECT_EQ(seats(api::testing::call("PATCH", path + "/large", "{}")), 3);
  EXPECT_EQ(seats(api::testing::call("PATCH", path + "/other", "{}")), 1);
}

TEST(WorkQueue, users_get_equal_shares_of_time_and_bytes_and_a_new_one_comes_first) {
  struct : Clock {
    MonoTime mono() const override { return now; }
    WallTime wall() const override { return {}; }
    MonoTime now{};
  } clock;
  WorkQueue queue;
  std::map<std::string, int> runs;
  for (int i = 0; i < 1000; ++i) {
    queue.push("slow", [&] {
      ++runs["slow"];
      clock.now += 10ms;
      return 0;
    });
    queue.push("quick", [&] {
      ++runs["quick"];
      clock.now += 1ms;
      return 0;
    });
    queue.push("large", [&] {
      ++runs["large"];
      return 5ms / cost_per_byte;
    });
  }
  for (int i = 0; i < 130; ++i) queue.run_next(clock);
  EXPECT_NEAR(runs["slow"], 10, 1);
  EXPECT_NEAR(runs["large"], 20, 1);
  queue.push("new", [&] {
    ++runs["new"];
    return 0;
  });
  queue.run_next(clock);
  EXPECT_EQ(runs["new"], 1);
}

TEST(WriteSlots, limit_a_flood_only_while_another_user_writes) {
  WriteSlots slots;
  const MonoTime now = MonoTime{} + 1s;
  size_t flood = 0, other = 0;
  for (int i = 0; i < 100; ++i) slots.acquire("flood", now, [&] { ++flood; });
  EXPECT_EQ(flood, 100u);
  slots.acquire("other", now, [&] { ++other; });
  EXPECT_EQ(other, 1u);
  for (int i = 0; i < 100; ++i) slots.acquire("flood", now, [&] { ++flood; });
  for (int i = 0; i < 100; ++i) slots.release("flood", now);
  EXPECT_EQ(flood, 100 + contended_writes_max);
  slots.release("flood", now + contention_lasts);
  EXPECT_EQ(flood, 200u);
  EXPECT_EQ(slots.waiting(), 0u);
}

LevelLimits queuing(std::string name, uint32_t hand_size = 2) {
  return {.name = name, .shares = 1, .queues = 64, .hand_size = hand_size, .queue_length_max = 5};
}

std::vector<Seats> occupy(Dispatcher& dispatcher, size_t level) {
  std::vector<Seats> all;
  while (auto seats = dispatcher.try_start(level, 1, {})) all.push_back(*seats);
  return all;
}

int flood(Dispatcher& dispatcher, uint64_t flow, size_t bytes = 0) {
  int accepted = 0;
  while (dispatcher.enqueue(0, flow, {.id = flow, .bytes = bytes})) ++accepted;
  return accepted;
}

TEST(Dispatcher, hands_have_distinct_queues_and_differ_between_flows) {
  std::set<std::set<uint32_t>> hands;
  for (uint64_t flow = 0; flow < 1000; ++flow) {
    const auto hand = deal_hand(flow, 128, 6);
    const auto& queues = *hands.emplace(hand.begin(), hand.end()).first;
    ASSERT_EQ(queues.size(), 6u);
    ASSERT_LT(*queues.rbegin(), 128u);
  }
  EXPECT_EQ(hands.size(), 1000u);
}

// Serves flows on one seat for 10 s. Each keeps `outstanding` requests under way.
struct Client {
  int outstanding;
  Duration takes;
  Duration served{};
};
void serve(std::vector<Client>& clients) {
  Dispatcher dispatcher(1);
  dispatcher.configure({queuing("a", 1)});
  std::vector<size_t> flows;
  const auto send = [&](size_t flow) {
    ASSERT_TRUE(dispatcher.enqueue(0, flow, {.id = flows.size()}));
    flows.push_back(flow);
  };
  for (size_t flow = 0; flow < clients.size(); ++flow)
    for (int i = 0; i < clients[flow].outstanding; ++i) send(flow);
  for (MonoTime now{}; now < MonoTime{} + 10s;) {
    const auto started = dispatcher.start_next(now).value();
    Client& client = clients[flows[started.id]];
    client.served += client.takes;
    dispatcher.finish(started.seats, now += client.takes);
    send(flows[started.id]);
  }
}

TEST(Dispatcher, flows_get_equal_time_whatever_their_requests_cost) {
  std::vector<Client> clients{{5, 50ms}, {2, 2ms}};
  serve(clients);
  EXPECT_NEAR(clients[0].served / 1.0s, 5, 0.1);
}

TEST(Dispatcher, neither_a_flow_with_a_backlog_nor_one_without_starves) {
  std::vector<Client> clients{{5, 10ms}, {1, 10ms}, {1, 10ms}};
  serve(clients);
  for (const auto& client : clients) EXPECT_GT(client.served / 1.0s, 2);
}

TEST(Dispatcher, queues_are_limited_by_length_memory_and_time) {
  Dispatcher dispatcher(1);
  dispatcher.configure({queuing("a")});
  EXPECT_EQ(flood(dispatcher, 1), 10);
  EXPECT_FALSE(dispatcher.try_start(0, 1, {})) << "a new request must not overtake";
  EXPECT_EQ(dispatcher.expire(MonoTime{} + queue_wait_max - 1ns).size(), 0u);
  EXPECT_EQ(dispatcher.expire(MonoTime{} + queue_wait_max).size(), 10u);
  EXPECT_EQ(flood(dispatcher, 2, queue_bytes_max / 2), 4);
  dispatcher.expire(MonoTime{} + queue_wait_max);
  size_t accepted = 0;
  for (uint64_t flow = 0; flow < 100; ++flow) accepted += flood(dispatcher, flow, queue_bytes_max);
  EXPECT_EQ(accepted, level_bytes_max / queue_bytes_max);
}

TEST(Dispatcher, levels_borrow_only_lendable_seats_and_keep_their_own) {
  Dispatcher dispatcher(30);
  dispatcher.configure({{.name = "limited", .shares = 1, .borrowing_percent = 20},
                        {.name = "greedy", .shares = 1},
                        {.name = "lender", .shares = 1, .lendable_percent = 50},
                        {.name = "exempt", .exempt = true}});
  EXPECT_EQ(occupy(dispatcher, 0).size(), 12u);
  EXPECT_EQ(occupy(dispatcher, 1).size(), 13u);
  EXPECT_EQ(occupy(dispatcher, 2).size(), 10u);
  EXPECT_TRUE(dispatcher.try_start(3, 1, {}));
  EXPECT_FALSE(dispatcher.enqueue(0, 1, {})) << "the level has no queues";
}

TEST(Dispatcher, long_requests_leave_seats_for_short_ones) {
  Dispatcher dispatcher(100);
  dispatcher.configure({queuing("a")});
  std::vector<Seats> running;
  while (auto seats = dispatcher.try_start(0, 10, {})) running.push_back(*seats);
  EXPECT_EQ(running.size(), 8u);
  ASSERT_TRUE(dispatcher.enqueue(0, 1, {.id = 1, .seats = 10}));
  EXPECT_FALSE(dispatcher.start_next({}));
  EXPECT_EQ(occupy(dispatcher, 0).size(), 20u);
  dispatcher.finish(running.back(), {});
  EXPECT_FALSE(dispatcher.try_start(0, 1, {})) << "now it is the turn of the long request";
  EXPECT_EQ(dispatcher.start_next({}).value().id, 1u);
}

TEST(Dispatcher, a_deleted_level_finishes_its_requests) {
  Dispatcher dispatcher(1);
  dispatcher.configure({queuing("a")});
  const auto running = occupy(dispatcher, 0);
  ASSERT_TRUE(dispatcher.enqueue(0, 1, {.id = 7, .seats = request_seats_max}));
  dispatcher.configure({queuing("b")});
  EXPECT_FALSE(dispatcher.start_next({}));
  dispatcher.finish(running.at(0), {});
  dispatcher.finish(dispatcher.start_next({}).value().seats, {});
  dispatcher.configure({queuing("b")});
  EXPECT_EQ(dispatcher.levels().size(), 1u);
}

}  // namespace
}  // namespace shoal::fairness
