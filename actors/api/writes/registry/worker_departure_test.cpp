#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"
#include "actors/cluster/rules/former_member.hpp"

namespace shoal::api {
namespace {

class WorkerDeparture : public ::testing::Test {
 protected:
  WorkerDeparture() {
    put(member_);
    send("POST", "/api/v1/nodes", R"({"metadata":{"name":"w"}})");
  }

  int send(const std::string& method, const std::string& path, const std::string& body = "") {
    return log_.write(testing::call(method, path, body)).status;
  }
  void put(const cluster::Member& member) {
    log::Transaction transaction;
    transaction.preconditions = {
        log::precondition::Claim{std::string(cluster::pod_cidr_pool), member.pod_cidr, "w"}};
    transaction.writes = {{.key = cluster::member_key("w"), .uid = "w", .body = encode(member)}};
    ASSERT_TRUE(log_.commit(std::move(transaction)).committed());
  }
  int delete_node() { return send("DELETE", "/api/v1/nodes/w"); }
  bool has_left() const { return cluster::is_former_member(log_.view().snapshot(), "w"); }

  testing::Log log_;
  cluster::Member member_{.name = "w",
                          .id = {1},
                          .pin = std::string(cluster::pin_bytes, 'w'),
                          .pod_cidr = "10.244.1.0/24",
                          .worker = true};
};

TEST_F(WorkerDeparture, a_worker_leaves_and_frees_its_range) {
  EXPECT_EQ(delete_node(), 200);
  EXPECT_TRUE(has_left());
  EXPECT_EQ(cluster::choose_pod_cidr(log_.view().snapshot(),
                                     {.name = "next", .pod_cidr = member_.pod_cidr},
                                     cluster::default_cluster_cidr),
            member_.pod_cidr);
}

TEST_F(WorkerDeparture, a_finalizer_delays_it) {
  send("PATCH", "/api/v1/nodes/w", R"({"metadata":{"finalizers":["example.com/drain"]}})");
  EXPECT_EQ(delete_node(), 200);
  EXPECT_FALSE(has_left());
  EXPECT_EQ(send("PATCH", "/api/v1/nodes/w", R"({"metadata":{"finalizers":null}})"), 200);
  EXPECT_TRUE(has_left());
}

TEST_F(WorkerDeparture, a_replica_stays_even_if_it_is_dead) {
  member_.worker = false;
  member_.dead = true;
  put(member_);
  EXPECT_EQ(delete_node(), 200);
  EXPECT_FALSE(has_left());
}

}  // namespace
}  // namespace shoal::api
