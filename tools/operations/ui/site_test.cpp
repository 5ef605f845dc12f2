#include "tools/operations/ui/site.hpp"

#include <gtest/gtest.h>

#include <latch>

#include "schema/base/text.hpp"
#include "tools/operations/ui/assets.hpp"

namespace shoal::ui {
namespace {

class RecordedExchange final : public http::Exchange {
 public:
  std::promise<http::Response> response;

  void respond(http::Response given) override { response.set_value(std::move(given)); }
  void start(int, http::Headers) override {}
  bool write(Bytes) override { return false; }
  void finish() override {}
  void abort() override {}
  size_t buffered() const override { return 0; }
  bool closed() const override { return false; }
  void on_close(std::function<void()>) override {}
  void on_drained(std::function<void()>) override {}
};

class SiteTest : public testing::Test {
 protected:
  static http::Request request(const std::string& method, const std::string& path,
                               http::Headers headers = {{"authorization", "Bearer secret"}}) {
    http::Request made;
    made.method = method;
    made.path = path;
    made.authority = "127.0.0.1:8400";
    made.headers = std::move(headers);
    return made;
  }
  std::future<http::Response> begin(http::Request sent) {
    const auto exchange = std::make_shared<RecordedExchange>();
    auto response = exchange->response.get_future();
    site.handle(std::move(sent), exchange);
    return response;
  }
  int status(http::Request sent) { return begin(std::move(sent)).get().status; }

  std::atomic<int> kills = 0;
  std::latch released{1};
  Site site{
      "secret",
      {{"POST", "/api/kill", [this](const http::Query&) { return json::Value(++kills); }},
       {"GET", "/api/refused",
        [](const http::Query&) { return Status(Code::forbidden, "not for you"); }},
       {"GET", "/api/broken", [](const http::Query&) { return json::Value(json::Value().text()); }},
       {"GET", "/api/slow", [this](const http::Query&) {
          released.wait();
          return json::Value();
        }}}};
};

TEST_F(SiteTest, RoutesNeedTheToken) {
  EXPECT_EQ(status(request("POST", "/api/kill", {})), 401);
  for (const char* wrong : {"", "Bearer ", "Bearer secre", "Bearer secrets", "secret"})
    EXPECT_EQ(status(request("POST", "/api/kill", {{"authorization", wrong}})), 401) << wrong;
  EXPECT_EQ(status(request("POST", "/api/kill", {{"cookie", "token=secret"}})), 401);
  EXPECT_EQ(kills, 0);
  EXPECT_EQ(status(request("POST", "/api/kill")), 200);
  EXPECT_EQ(kills, 1);
}

TEST_F(SiteTest, OnlyNamesOfLoopbackAreServed) {
  const auto status_as = [&](const char* path, const char* authority) {
    auto sent = request(path == std::string("/") ? "GET" : "POST", path);
    sent.authority = authority;
    return status(std::move(sent));
  };
  for (const char* path : {"/", "/api/kill"}) {
    for (const char* other : {"", "evil.example:8400", "127.0.0.1.evil.example:8400",
                              "localhost.evil.example", "localhost:80@evil.example"})
      EXPECT_EQ(status_as(path, other), 403) << other;
    for (const char* own : {"127.0.0.1:8400", "localhost:9000", "localhost"})
      EXPECT_EQ(status_as(path, own), 200) << own;
  }
}

TEST_F(SiteTest, OtherSitesAreRefusedEvenWithTheToken) {
  const auto status_with = [&](const char* name, const char* value) {
    auto sent = request("POST", "/api/kill");
    sent.headers.add(name, value);
    return status(std::move(sent));
  };
  for (const char* origin : {"null", "https://evil.example", "http://127.0.0.1:8401", ""})
    EXPECT_EQ(status_with("origin", origin), 403) << origin;
  EXPECT_EQ(status_with("sec-fetch-site", "cross-site"), 403);
  EXPECT_EQ(status_with("sec-fetch-site", "same-site"), 403);
  EXPECT_EQ(kills, 0);
  EXPECT_EQ(status_with("origin", "http://127.0.0.1:8400"), 200);
  EXPECT_EQ(status_with("sec-fetch-site", "same-origin"), 200);
}

TEST_F(SiteTest, OnlyListedRoutesAndFilesExist) {
  for (const char* path : {"/api/kill", "/api/v1/secrets", "/apis/apps/v1/deployments",
                           "/../etc/passwd", "/report.html", "/assets/app.js"})
    EXPECT_EQ(status(request("GET", path)), 404) << path;
  EXPECT_EQ(status(request("OPTIONS", "/api/kill")), 404);
  EXPECT_EQ(status(request("POST", "/")), 405);
  EXPECT_EQ(status(request("GET", "/app.js", {})), 200);
  EXPECT_EQ(kills, 0);
}

TEST_F(SiteTest, EveryAnswerCarriesThePolicy) {
  for (const char* path : {"/", "/icon.svg", "/api/refused", "/missing"}) {
    const auto headers = begin(request("GET", path)).get().headers;
    const auto policy = headers.find("content-security-policy");
    EXPECT_TRUE(policy.starts_with("default-src 'none'; script-src 'self';")) << path;
    EXPECT_NE(policy.find("frame-ancestors 'none'"), policy.npos) << path;
    EXPECT_EQ(headers.find("x-content-type-options"), "nosniff") << path;
    EXPECT_FALSE(headers.has("access-control-allow-origin")) << path;
  }
}

TEST_F(SiteTest, FailuresOfRoutesBecomeAnswers) {
  const auto refused = begin(request("GET", "/api/refused")).get();
  EXPECT_EQ(refused.status, 403);
  EXPECT_EQ(refused.body.view(), R"({"message":"not for you"})");
  EXPECT_EQ(status(request("GET", "/api/broken")), 500);
}

TEST_F(SiteTest, WaitingRoutesAreBounded) {
  std::vector<std::future<http::Response>> waiting;
  for (size_t i = 0; i < running_routes_max; ++i)
    waiting.push_back(begin(request("GET", "/api/slow")));
  EXPECT_EQ(status(request("POST", "/api/kill")), 429);
  EXPECT_EQ(status(request("GET", "/")), 200);
  released.count_down();
  for (auto& response : waiting) EXPECT_EQ(response.get().status, 200);
}

TEST(ReportPage, TextOfTheDocumentCannotBecomeMarkup) {
  const auto page = render_report_page(R"({"name":"</script><!--{{script}}"})");
  EXPECT_NE(page.find(R"({"name":"\u003c/script>\u003c!--{{script}}"}</script>)"), page.npos);
}

TEST(ReportPage, NeedsNoOtherFile) {
  const auto page = render_report_page("{}");
  for (const auto line : split_at(page, '\n')) {
    EXPECT_FALSE(line.starts_with("import ") || line.starts_with("} from ")) << line;
    EXPECT_EQ(line.find("{{"), line.npos) << line;
  }
  EXPECT_LT(page.find("export function h("), page.find("export class Report"));
  EXPECT_NE(page.find(find_asset("theme.css")->text), page.npos);
}

}  // namespace
}  // namespace shoal::ui
