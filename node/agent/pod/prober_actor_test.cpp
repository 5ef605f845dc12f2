#include "node/agent/pod/prober_actor.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include "actors/runtime/supervision/system.hpp"
#include "schema/base/fd.hpp"

namespace shoal::agent {
namespace {

// A server that accepts connections and never answers.
class Probing : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(getsockname(listener_.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
    ASSERT_EQ(listen(listener_.get(), 64), 0);
    check_.port = ntohs(address.sin_port);
    SystemOptions options;
    options.clock = &clock_;
    options.deterministic = true;
    system_ = System::create(std::move(options));
    system_->run({}, {worker<ProberActor>("prober", prober_)});
  }
  void start(const Uid& pod) {
    const Reply<CheckOutcome> reply([this](const Result<CheckOutcome>& outcome) {
      EXPECT_FALSE(outcome.ok()) << outcome->message;
      ++abandoned_;
    });
    prober_.send_unbounded(RunNetworkCheck{check_, 1h, reply, pod});
  }
  // Starts a probe, and returns the head of its request.
  std::string hang(const Uid& pod = "pod") {
    start(pod);
    run_for(*system_, clock_, 1s);
    const int fd =
        connections_.emplace_back(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)).get();
    std::string head;
    for (char c; !head.ends_with("\r\n\r\n") && read(fd, &c, 1) == 1;) head += c;
    return head;
  }

  Fd listener_{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::vector<Fd> connections_;
  NetworkCheck check_{.protocol = NetworkCheck::Protocol::http, .host = "127.0.0.1", .path = "/"};
  std::atomic<int> abandoned_ = 0;
  Ref<ProberMail> prober_ = make_ref<ProberActor>();
  ManualClock clock_;
  std::unique_ptr<System> system_;
};

TEST_F(Probing, probes_that_hang_delay_no_others_and_have_no_outcome_if_the_prober_dies) {
  for (int i = 0; i < 20; ++i) hang(std::to_string(i));
  ASSERT_TRUE(system_->kill("n1/prober").ok());
  run_for(*system_, clock_, 1s);
  EXPECT_EQ(abandoned_, 20);
  EXPECT_TRUE(hang().starts_with("GET / "));
}

TEST_F(Probing, thousands_of_hanging_probes_delay_only_their_pod_and_end_with_it) {
  check_.path = "/hostile";
  for (size_t i = 0; i < pod_network_checks_max; ++i) hang("hostile");
  for (size_t i = pod_network_checks_max; i < 2000; ++i) start("hostile");
  check_.path = "/other";
  EXPECT_TRUE(hang("other").starts_with("GET /other "));
  prober_.send_unbounded(EndNetworkChecks{"hostile"});
  run_for(*system_, clock_, 1s);
  EXPECT_EQ(abandoned_, 2000);
}

TEST_F(Probing, sends_the_headers_of_the_kubelet_unless_the_pod_replaces_them) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "\nuser-agent: kube-probe/1.37\r\naccept: */*\r",
                      hang());
  check_.headers = {{"User-Agent", "own"}, {"Accept", ""}};
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "\nuser-agent: own\r\nconnection: close\r\n\r", hang());
}

}  // namespace
}  // namespace shoal::agent
