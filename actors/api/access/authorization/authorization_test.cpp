// Runs the stories in testdata/. Each block is a command with its input, a line "----" and the
// result. A blank line ends the result. Run with REWRITE=1 to update the results.
//
//   given                          creates objects as an administrator
//   USER[,GROUP...] METHOD PATH    prints whether the user may send the request, and why. With a
//                                  body, sends the request without this check, and prints its
//                                  result.
//   ... as USER[,GROUP...]         the same, but the user acts as somebody else
//
// Objects and bodies are in YAML.

#include <gtest/gtest.h>

#include <sstream>

#include "actors/api/access/authorization/grants.hpp"
#include "actors/api/access/authorization/impersonation.hpp"
#include "actors/api/rest/testing.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::api {
namespace {

class Stage {
 public:
  std::string run(const golden::Block& block) {
    const std::string command = block.command(), input = block.body();
    if (command == "given") return given(input);
    std::istringstream words(command);
    std::string names, method, url, as, other;
    words >> names >> method >> url >> as >> other;
    Caller caller = caller_of(names);
    if (as == "as") {
      const auto asked = caller_of(other);
      auto acting =
          impersonate(Authorizer(log_.view()), caller, {asked.user, "", asked.groups, {}});
      if (!acting.ok()) return "refused: " + acting.status().message() + "\n";
      caller = std::move(*acting);
    }
    const auto mark = std::min(url.find('?'), url.size());
    Query query;
    if (mark < url.size()) {
      const auto equals = url.find('=', mark);
      query.emplace_back(url.substr(mark + 1, equals - mark - 1), url.substr(equals + 1));
    }
    auto call = testing::call(method, url.substr(0, mark), body_of(input), query);
    call.caller = caller;
    return input.empty() ? decision(call) : answer(call);
  }

 private:
  static Caller caller_of(const std::string& names) {
    Caller caller;
    std::istringstream list(names);
    std::getline(list, caller.user, ',');
    for (std::string group; std::getline(list, group, ',');) caller.groups.push_back(group);
    return caller;
  }

  static std::string body_of(const std::string& text) {
    const auto tree = yaml::parse(text);
    return tree.ok() && !text.empty() ? json::print(*tree) : std::string();
  }

  std::string given(const std::string& input) {
    std::string errors;
    const auto documents = yaml::parse_all(input);
    for (const auto& tree : *documents) {
      const auto kind_name = tree.find("kind")->text_or_empty();
      const schema::Kind* kind = nullptr;
      for (const auto& known : kinds())
        if (known.kind == kind_name) kind = &known;
      const auto* namespace_ = tree.find("metadata")->find("namespace");
      std::string path = kind->group.empty() ? "/api/" : "/apis/";
      path.append(kind->api_version).append("/");
      if (namespace_) path += "namespaces/" + namespace_->text() + "/";
      auto created =
          log_.write(testing::call("POST", path.append(kind->plural), json::print(tree)));
      if (created.status != 201) errors += created.body + "\n";
    }
    return errors;
  }

  std::string decision(const Call& call) {
    const auto wanted = attributes_of(call.method, call.target, call.query);
    const Authorizer authorizer(log_.view());
    const auto decided = authorizer.decide(call.caller, wanted);
    EXPECT_EQ(decided.allowed, authorizer.allows(call.caller, wanted));
    if (!decided.allowed)
      return "refused: " + authorizer.check(call.caller, wanted).message() + "\n";
    return decided.reason.empty() ? "allowed\n" : "allowed: " + decided.reason + "\n";
  }

  std::string answer(const Call& call) {
    const auto answer = log_.write(call, true);
    const auto tree = json::parse(answer.body);
    const auto* message = tree.ok() ? tree->find("message") : nullptr;
    return std::to_string(answer.status) + (message ? " " + message->text() : "") + "\n";
  }

  testing::Log log_;
};

TEST(Authorization, stories) {
  EXPECT_EQ(golden::check_stories<Stage>("testdata"), "");
}

TEST(Grants, are_kept_until_a_role_or_a_binding_changes) {
  testing::Log log;
  const auto before = log.view().derived<Grants>();
  log.write(testing::call("POST", "/api/v1/namespaces/default/configmaps",
                          R"({"metadata":{"name":"a"}})"));
  EXPECT_EQ(log.view().derived<Grants>(), before);
  log.write(testing::call("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles",
                          R"({"metadata":{"name":"a"}})"));
  EXPECT_NE(log.view().derived<Grants>(), before);
}

}  // namespace
}  // namespace shoal::api
