#include "actors/net/http/client/name_lookup.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include <filesystem>
#include <future>
#include <list>
#include <set>

#include "actors/net/http/client/client_connection.hpp"
#include "actors/runtime/services/io_loop.hpp"

namespace shoal::http {
namespace {

using Addresses = std::vector<std::string>;

// The test plays the name server.
class Lookups : public ::testing::Test {
 protected:
  void SetUp() override {
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(server_, reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(getsockname(server_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    name_servers_ = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
    loop_.run_in_thread("lookups");
  }
  void TearDown() override {
    cancel_all();
    close(server_);
  }
  void cancel_all() {
    loop_.call([this] { lookups_.clear(); });
  }

  std::future<Result<Addresses>> look_up(const std::string& name) {
    const auto result = std::make_shared<std::promise<Result<Addresses>>>();
    const auto done = [result](Result<Addresses> found) { result->set_value(std::move(found)); };
    loop_.call([&] { lookups_.emplace_back(loop_, name, done, name_servers_); });
    return result->get_future();
  }

  // Answers the questions for IPv4 and IPv6 of the name that begins with this label, and ignores
  // all others. The name has the addresses 192.0.2.0 and up, or does not exist.
  void answer(const std::string& label, char addresses) {
    for (std::set<bool> answered; answered.size() < 2;) {
      std::string message(512, '\0');
      sockaddr_in client{};
      socklen_t size = sizeof client;
      auto* from = reinterpret_cast<sockaddr*>(&client);
      message.resize(size_t(recvfrom(server_, message.data(), message.size(), 0, from, &size)));
      if (message.compare(13, label.size(), label) != 0) continue;
      message.resize(message.find('\0', 12) + 5);  // the header and the question
      const bool ipv4 = message[message.size() - 3] == 1;
      const char records = ipv4 ? addresses : 0;
      message.replace(2, 10, {'\x81', addresses ? '\x80' : '\x83', 0, 1, 0, records, 0, 0, 0, 0});
      for (char i = 0; i < records; ++i)
        message += {'\xc0', 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, '\xc0', 0, 2, i};
      sendto(server_, message.data(), message.size(), 0, from, size);
      answered.insert(ipv4);
    }
  }

  static auto open_files() {
    return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
  }

  const int server_ = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  std::string name_servers_;
  IoLoop loop_;
  std::list<NameLookup> lookups_;
};

TEST_F(Lookups, names_that_hang_delay_no_other_and_leave_nothing_when_they_are_cancelled) {
  ASSERT_TRUE(look_up("localhost").get().ok());  // the loop opens its own descriptors
  const auto files_before = open_files();
  auto first = look_up("hangs.test.");
  for (int i = 0; i < 300; ++i) (void)look_up("hangs" + std::to_string(i) + ".test.");
  for (char byte; recv(server_, &byte, 1, MSG_DONTWAIT) > 0;) {
  }
  auto quick = look_up("quick.test.");
  answer("quick", 2);
  EXPECT_EQ(quick.get().value(), (Addresses{"192.0.2.0", "192.0.2.1"}));
  EXPECT_EQ(look_up("localhost").get().value().at(0), "127.0.0.1");
  EXPECT_EQ(first.wait_for(0s), std::future_status::timeout);
  cancel_all();
  EXPECT_EQ(open_files(), files_before);
}

TEST_F(Lookups, the_number_of_addresses_is_limited) {
  auto many = look_up("many.test.");
  answer("many", host_addresses_max + 1);
  EXPECT_EQ(many.get().value().size(), host_addresses_max);
}

TEST_F(Lookups, unknown_and_malformed_names_are_errors) {
  auto unknown = look_up("unknown.test.");
  answer("unknown", 0);
  EXPECT_EQ(unknown.get().status().code(), Code::unavailable);
  EXPECT_FALSE(look_up(std::string("localhost\0.test", 15)).get().ok());
  EXPECT_FALSE(look_up(std::string(300, 'x') + ".").get().ok());
}

TEST_F(Lookups, a_pending_lookup_does_not_keep_its_connection_alive) {
  loop_.call([this] {
    auto connection = make_client_connection({std::shared_ptr<IoLoop>(), &loop_}, nullptr);
    connection->open("localhost", 1);
    EXPECT_EQ(connection.use_count(), 1);
  });
}

}  // namespace
}  // namespace shoal::http
