// Plays the files in testdata/. Each block contains commands, "----" and the result of the last
// one. Run with REWRITE=1 to write the results.
//
//   hook mutating|validating JSON   adds a webhook. It sees all configmaps unless it has rules
//   says NAME JSON                  what it answers from now on. A patch is written as JSON
//   fails NAME TEXT                 it cannot be reached, for this reason
//   METHOD PATH [JSON]              sends a request
//   show METHOD PATH [JSON]         also prints the reviews

#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"
#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::webhook {
namespace {

using api::testing::call;

std::string cut_word(std::string& line) {
  const size_t end = std::min(line.find(' '), line.size());
  std::string word = line.substr(0, end);
  line.erase(0, std::min(end + 1, line.size()));
  return word;
}

// Webhooks have the URL https://NAME/.
std::string name_of(const ReviewRequest& review_request) {
  const std::string& url = review_request.address.url;
  return url.substr(8, url.size() - 9);
}

class Cluster {
 public:
  std::string run(std::string line) {
    const std::string command = cut_word(line);
    if (command == "hook") return add_hook(line);
    if (command == "says" || command == "fails") {
      const std::string name = cut_word(line);
      answers_[name] = {command == "fails", line};
      return {};
    }
    const bool show = command == "show";
    const std::string method = show ? cut_word(line) : command;
    std::string path = cut_word(line);
    api::Query query;
    if (const size_t mark = path.find("?dryRun=All"); mark != std::string::npos) {
      path.resize(mark);
      query = {{"dryRun", "All"}};
    }
    return send(call(method, path, line, query), show);
  }

 private:
  struct Reported {
    bool fails = false;
    std::string text;
  };

  std::string add_hook(std::string& line) {
    const bool mutating = cut_word(line) == "mutating";
    json::Value hook = *json::parse(line);
    const std::string name = hook.find("name")->text();
    const auto set = [&](std::string_view key, std::string_view value) {
      if (!hook.find(key)) hook.set(key, *json::parse(value));
    };
    set("clientConfig", R"({"url":"https://)" + name + R"(/"})");
    set("rules", R"([{"apiGroups":[""],"apiVersions":["v1"],"operations":["*"],
                      "resources":["configmaps"]}])");
    set("sideEffects", R"("None")");
    set("admissionReviewVersions", R"(["v1"])");
    json::Value configuration = json::Value::object();
    configuration.set("metadata", json::Value::object()).set("name", name);
    configuration.set("webhooks", json::Array{hook});
    const std::string kind = mutating ? "mutating" : "validating";
    const auto answer = log_.write(
        call("POST", "/apis/admissionregistration.k8s.io/v1/" + kind + "webhookconfigurations",
             json::print(configuration)));
    return answer.status == 201 ? "" : answer.body + "\n";
  }

  std::string send(api::Call request, bool show) {
    auto context = log_.context();
    context.caller = request.caller;
    context.webhook_calls = std::make_shared<WebhookCalls>(hooks_);
    api::WriteStep step(std::move(request));
    step.views_are_current();
    std::string result;
    while (true) {
      auto decision = step.plan(log_.view(), context);
      if (auto* answer = std::get_if<api::Answer>(&decision)) return result + print(*answer);
      if (std::holds_alternative<api::NeedsAnswers>(decision)) {
        result += ask(*context.webhook_calls, show);
        continue;
      }
      const auto outcomes =
          log_.commit_all(std::move(std::get<std::vector<log::Transaction>>(decision)));
      if (auto answer = step.finish(outcomes)) return result + print(*answer);
    }
  }

  std::string ask(WebhookCalls& webhook_calls, bool show) {
    std::set<std::string> names;
    std::string reviews;
    for (const ReviewRequest& review_request : webhook_calls.take_reviews()) {
      names.insert(name_of(review_request));
      if (show) reviews += without(review_request.body, review_request.id) + "\n";
      webhook_calls.answer(review_request.id, answer_to(review_request));
    }
    std::string line = "asks";
    for (const auto& name : names) line += " " + name;
    return line + "\n" + reviews;
  }

  Response answer_to(const ReviewRequest& review_request) {
    const Reported& reported = answers_[name_of(review_request)];
    if (reported.fails) return Status(Code::unavailable, reported.text);
    json::Value response =
        reported.text.empty() ? *json::parse(R"({"allowed":true})") : *json::parse(reported.text);
    response.set("uid", review_request.id);
    if (const auto* patch = response.find("patch"); patch && !patch->is_text()) {
      response.set("patch", encode_base64(json::print(*patch)));
      response.set("patchType", "JSONPatch");
    }
    json::Value review = json::Value::object();
    review.set("apiVersion", "admission.k8s.io/v1");
    review.set("kind", "AdmissionReview");
    review.set("response", std::move(response));
    return json::print(review);
  }

  static std::string without(std::string text, const std::string& uid) {
    const size_t at = text.find(uid);
    return at == std::string::npos ? text : text.replace(at, uid.size(), "<uid>");
  }

  static std::string print(const api::Answer& answer) {
    std::string result;
    for (const auto& warning : answer.warnings) result += "warning " + warning + "\n";
    json::Value body = *json::parse(answer.body);
    if (auto* metadata = body.find("metadata"); metadata && answer.status < 300)
      for (const char* field : {"uid", "resourceVersion", "creationTimestamp", "managedFields"})
        metadata->erase(field);
    return result + std::to_string(answer.status) + " " + json::print(body) + "\n";
  }

  api::testing::Log log_;
  std::shared_ptr<HookTable> hooks_ = std::make_shared<HookTable>();
  std::map<std::string, Reported> answers_;
};

// A block has the result of its last line.
struct Story {
  std::string run(const golden::Block& block) {
    std::string result;
    for (const std::string& line : block.lines) result = cluster.run(line);
    return result;
  }
  Cluster cluster;
};

TEST(Reviews, behave_as_recorded) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

}  // namespace
}  // namespace shoal::webhook
