#include "tools/chaos/workload/probe.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/net/http/testing/test_server.hpp"
#include "schema/base/golden/golden.hpp"
#include "tools/chaos/workload/local_probes.hpp"

namespace shoal::chaos {
namespace {

std::string describe(const Result<Probe>& probe) {
  if (!probe.ok()) return probe.status().message();
  auto text = probe->command.empty() ? fmt::format("{} {} port {} {}", probe->tls ? "TLS" : "plain",
                                                   probe->host, probe->port, probe->path)
                                     : "run `" + probe->command + "`";
  text += fmt::format(", every {} ms for {} ms", probe->every / 1ms, probe->timeout / 1ms);
  if (probe->gap) text += fmt::format(", gap {} ms", *probe->gap / 1ms);
  if (probe->errors) text += fmt::format(", errors {:g}", *probe->errors);
  if (probe->latency)
    text += fmt::format(", {:g} within {} ms", probe->latency_share, *probe->latency / 1ms);
  return text;
}

TEST(Probe, is_parsed_or_refused_with_advice) {
  const auto run = [](const golden::Block& block) {
    std::string out;
    for (const auto& line : block.lines) out += describe(parse_probe(line)) + "\n";
    return out;
  };
  EXPECT_EQ(golden::check_file("testdata/probes.txt", run), "");
  for (const auto& text :
       {std::string(), std::string(" "), std::string("true\0x", 6), std::string(5000, 'x')})
    EXPECT_EQ(parse_probe(text).status().code(), Code::bad_request);
}

std::string attempt_command(const std::string& text, const std::stop_token& stop = {}) {
  return command_attempt(*parse_probe(text))(stop).error;
}

TEST(Probe, reports_how_a_command_has_failed) {
  EXPECT_EQ(attempt_command("echo fine timeout=1m"), "");
  EXPECT_EQ(attempt_command("seq 5; echo no rows >&2; exit 3 timeout=1m"), "exit code 3: no rows");
  EXPECT_EQ(attempt_command("kill -TERM $$ timeout=1m"), "signal 15");
}

TEST(Probe, does_not_wait_for_a_command_that_hangs_or_for_its_children) {
  EXPECT_EQ(attempt_command("sleep 1000 timeout=50ms"), "the command did not end in time");
  EXPECT_EQ(attempt_command("yes timeout=50ms"), "the command did not end in time");
  EXPECT_EQ(attempt_command("sleep 1000 & true timeout=1h"), "");
  std::stop_source stop;
  stop.request_stop();
  EXPECT_NE(attempt_command("sleep 1000 timeout=1h", stop.get_token()), "");
}

TEST(Probe, takes_a_status_from_400_for_a_failure) {
  http::TestServer server(
      [](http::Request&& request, std::shared_ptr<http::Exchange> exchange) {
        exchange->respond({std::stoi(request.path.substr(1))});
      },
      {}, true);
  const auto attempt = [&](int status) {
    const auto text =
        fmt::format("http://127.0.0.1:{}/{} timeout=1m", server.server->port(), status);
    return url_attempt([](const auto&) { return json::Value(); }, *parse_probe(text)).value()({});
  };
  EXPECT_EQ(attempt(200).error, "");
  EXPECT_EQ(attempt(302).error, "");
  EXPECT_EQ(attempt(503).error, "HTTP 503");
  EXPECT_EQ(attempt(503).status, 503);
}

TEST(Probe, tells_the_errors_of_the_service_proxy_from_those_of_the_application) {
  EXPECT_EQ(proxied_status({.status = 503, .body = "no database"}), 503);
  EXPECT_EQ(proxied_status({.status = 503, .body = R"({"kind": "Status", "code": 503})"}), 0);
}

}  // namespace
}  // namespace shoal::chaos
