// A program on a node connects to that node's shoald, over loopback with real TLS.

#include "actors/net/link/client_link.hpp"

#include <gtest/gtest.h>

#include <future>

#include "actors/net/link/links.hpp"

namespace shoal::link {
namespace {

constexpr Duration client_timeout = std::chrono::seconds(20);

// Answers each request with the reversed payload.
struct Shoald {
  Shoald() {
    LinkOptions options;
    options.name = "n1";
    options.cluster = "c1";
    options.key = key;
    options.clients_max = 1;
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, const Frame&) { FAIL() << "a client is no peer"; };
    callbacks.on_up = [](const NodeName&, LinkClass) { FAIL() << "a client is no peer"; };
    callbacks.on_down = [this](const NodeName& client, LinkClass, LinkDown why, std::string) {
      EXPECT_EQ(why, LinkDown::forgotten) << "a client is no peer";
      if (client == asking) asking_has_left.set_value();
    };
    callbacks.is_pinned = [](const KeyPin&) { return NodeName(); };
    callbacks.on_client = [this](const NodeName& client, const Frame& frame) {
      asking = client;
      std::string text(frame.payload.view());
      std::reverse(text.begin(), text.end());
      auto answer = text.empty() ? Result<Bytes>(Code::bad_request, "nothing was asked")
                                 : Result<Bytes>(Bytes::copy(text));
      links->respond(client, frame, std::move(answer), LinkClass::control);
    };
    links = *make_links(options, callbacks);
  }
  ClientLinkOptions client() const { return {"n1", "c1", key, "127.0.0.1", links->port()}; }

  NodeKey key = *make_node_key();
  NodeName asking;
  std::promise<void> asking_has_left;
  std::unique_ptr<RealLinks> links;
};

Result<Bytes> ask_link(ClientLink& link, Bytes payload) {
  auto answer = std::make_shared<std::promise<Result<Bytes>>>();
  link.request("reverse", std::move(payload), client_timeout,
               [answer](Result<Bytes> result) { answer->set_value(std::move(result)); });
  return answer->get_future().get();
}

TEST(ClientLink, a_program_with_the_nodes_key_asks_and_is_answered) {
  Shoald shoald;
  auto link = ClientLink::open(shoald.client(), client_timeout);
  ASSERT_TRUE(link.ok()) << link.status().to_string();
  auto answer = ask_link(**link, Bytes::copy("abc"));
  ASSERT_TRUE(answer.ok()) << answer.status().to_string();
  EXPECT_EQ(answer->view(), "cba");
  auto refused = ask_link(**link, {});
  EXPECT_EQ(refused.status().code(), Code::bad_request);
  EXPECT_EQ(refused.status().message(), "nothing was asked");
}

TEST(ClientLink, the_node_learns_when_a_program_has_left) {
  Shoald shoald;
  const auto left = shoald.asking_has_left.get_future();
  auto link = ClientLink::open(shoald.client(), client_timeout);
  ASSERT_TRUE(link.ok() && ask_link(**link, Bytes::copy("abc")).ok());
  link->reset();
  EXPECT_EQ(left.wait_for(client_timeout), std::future_status::ready);
}

TEST(ClientLink, another_key_is_refused) {
  Shoald shoald;
  auto options = shoald.client();
  options.key = *make_node_key();
  EXPECT_FALSE(ClientLink::open(options, std::chrono::milliseconds(500)).ok());
}

TEST(ClientLink, another_cluster_is_refused_with_a_reason) {
  Shoald shoald;
  auto options = shoald.client();
  options.cluster = "c2";
  auto link = ClientLink::open(options, client_timeout);
  EXPECT_EQ(link.status().code(), Code::forbidden);
  EXPECT_EQ(link.status().message(), "this node belongs to cluster c1");
}

TEST(ClientLink, the_number_of_connected_programs_is_limited) {
  Shoald shoald;
  auto first = ClientLink::open(shoald.client(), client_timeout);
  ASSERT_TRUE(first.ok());
  auto second = ClientLink::open(shoald.client(), client_timeout);
  EXPECT_EQ(second.status().message(), "too many programs are connected; try again");
  first->reset();
  Status last;
  for (int tries = 0; tries < 100; ++tries) {
    auto third = ClientLink::open(shoald.client(), client_timeout);
    last = third.status();
    if (third.ok()) break;
  }
  EXPECT_TRUE(last.ok()) << last.to_string();
}

TEST(ClientLink, requests_to_a_stopping_node_fail_immediately) {
  auto shoald = std::make_unique<Shoald>();
  auto link = ClientLink::open(shoald->client(), client_timeout);
  ASSERT_TRUE(link.ok());
  shoald->links.reset();
  auto answer = ask_link(**link, Bytes::copy("abc"));
  EXPECT_FALSE(answer.ok());
}

}  // namespace
}  // namespace shoal::link
