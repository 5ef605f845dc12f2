#include "tools/chaos/workload/connections.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <future>

#include "actors/chaos/checkers/api_wire.hpp"
#include "actors/net/http/testing/test_server.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/merged_watch.hpp"

namespace shoal::chaos {
namespace {

// Two members whose servers have the same CA. The kubeconfig names n1.
class TwoMembers : public testing::Test {
 protected:
  using Answer = std::function<void(int node, const http::Request&, http::Exchange&)>;

  TwoMembers() : first_(serve(1)) {
    http::ServerOptions options;
    options.certificate = first_.new_certificate();
    second_ =
        http::Server::start(options, std::make_shared<http::FunctionResponder>(serve(2))).value();
    addresses_[0] = fmt::format("127.0.0.1:{}", first_.server->port());
    addresses_[1] = fmt::format("127.0.0.1:{}", second_->port());
  }

  std::unique_ptr<Connections> open() {
    const auto kubeconfig = fmt::format(
        R"({{current-context: c, contexts: [{{name: c, context: {{cluster: c, user: u}}}}],
             users: [{{name: u, user: {{token: t}}}}], clusters: [{{name: c, cluster:
               {{server: "https://127.0.0.1:{}", certificate-authority-data: "{}"}}}}]}})",
        first_.server->port(), encode_base64(first_.client_options().ca_pem));
    return Connections::open(kubeconfig, "").value();
  }

  http::FunctionResponder::Function serve(int node) {
    return [this, node](http::Request&& request, std::shared_ptr<http::Exchange> exchange) {
      if (request.path == "/version") return exchange->respond({200});
      if (!request.path.ends_with("/peers")) return answer_(node, request, *exchange);
      const auto peers = fmt::format(R"({{"items": [
          {{"metadata": {{"name": "n1"}}, "status": {{"address": "{}"}}}},
          {{"metadata": {{"name": "n2"}}, "status": {{"address": "{}"}}}}]}})",
                                     addresses_[0], addresses_[1]);
      exchange->respond({200, {}, Bytes::copy(peers)});
    };
  }

  Answer answer_;
  std::string addresses_[2];
  http::TestServer first_;
  std::unique_ptr<http::Server> second_;
};

TEST_F(TwoMembers, uses_the_server_if_the_addresses_do_not_identify_the_members) {
  EXPECT_EQ(open()->routes(), (std::vector<std::string>{"n1", "n2"}));
  addresses_[1] = addresses_[0];
  EXPECT_EQ(open()->routes(), std::vector<std::string>{Connections::server});
}

TEST_F(TwoMembers, repeats_a_write_only_if_it_was_not_sent_or_is_idempotent) {
  answer_ = [](int node, const http::Request&, http::Exchange& exchange) {
    exchange.respond({node == 1 ? 504 : 200});
  };
  const auto connections = open();
  const Request read{.target = "/x", .timeout = 1min};
  const Request write{.method = "PUT", .target = "/x", .body = "{}", .timeout = 1min};
  EXPECT_EQ(connections->send_any(read, "n1").node, "n2");
  EXPECT_EQ(connections->send_any(write, "n1").status, 504);
  EXPECT_EQ(connections->send_any(write, "n1", true).status, 200);
  second_.reset();
  connections->send("n2", read);  // closes the idle connection
  EXPECT_EQ(connections->send_any(write, "n2").node, "n1");
}

TEST_F(TwoMembers, merges_the_watches_of_all_nodes) {
  // n1 never gets beyond revision 12. n2 has no history before that.
  answer_ = [](int node, const http::Request& request, http::Exchange& exchange) {
    if (!request.query.has("watch"))
      return exchange.respond({200, {}, Bytes::copy(R"({"metadata": {"resourceVersion": "10"}})")});
    const int from = std::stoi(std::string(request.query.find("resourceVersion")));
    if (node == 2 && from < 12) return exchange.respond({410});
    std::string events;
    for (int revision = 11; revision <= (node == 1 ? 12 : 14); ++revision)
      events += fmt::format(R"({{"type": "MODIFIED", "object": {{"metadata": )"
                            R"({{"resourceVersion": "{}"}}}}}})"
                            "\n",
                            revision);
    exchange.respond({200, {}, Bytes::copy(events)});
  };
  const auto connections = open();
  const Recorder recorder(system_clock().mono());
  std::vector<uint64_t> seen;
  std::promise<void> complete;
  MergedWatch watch(*connections, recorder, "/things?",
                    {[&](const json::Value& list) { seen.push_back(read_revision(list).value); },
                     [&](const json::Value& event) {
                       seen.push_back(read_event(event).object.revision.value);
                       if (seen.back() == 14) complete.set_value();
                     }});
  ASSERT_TRUE(watch.start({}).ok());
  ASSERT_EQ(complete.get_future().wait_for(1min), std::future_status::ready);
  watch.stop();
  EXPECT_EQ(seen, (std::vector<uint64_t>{10, 11, 12, 13, 14}));
}

}  // namespace
}  // namespace shoal::chaos
