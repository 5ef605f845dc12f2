// Plays the files in testdata/. Each block is a request, "----" and its result. Run with REWRITE=1
// to write the results.
//
//   METHOD PATH [FIELD ...]    then the body in YAML
//   client METHOD PATH ...     the same as the request of a client, not of a controller
//
// The result is the HTTP status, warnings, the message of an error, and the fields of the object.

#include <gtest/gtest.h>

#include <sstream>

#include "actors/api/rest/testing.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

// Finds spec.containers.0.name.
const json::Value* find(const json::Value* value, const std::string& path) {
  std::istringstream names(path);
  for (std::string name; value && std::getline(names, name, '.');) {
    if (value->is_array()) {
      const size_t at = std::stoul(name);
      value = at < value->elements().size() ? &value->elements()[at] : nullptr;
    } else {
      value = value->find(name);
    }
  }
  return value;
}

class Requests {
 public:
  std::string run(const golden::Block& block) {
    const std::string first = block.command(), body = block.body();
    std::istringstream words(first);
    std::string method, path;
    const bool by_client = first.starts_with("client ");
    if (by_client) words >> method;
    words >> method >> path;
    Query query;
    if (const size_t mark = path.find("?dryRun=All"); mark != std::string::npos) {
      path.resize(mark);
      query.push_back({"dryRun", "All"});
    }
    auto call = testing::call(method, path, body, std::move(query));
    for (const auto& part : call.kind->subresources)
      if (part.name == call.target.subresource) call.subresource = &part;
    if (method != "PATCH") call.content_type = "application/yaml";
    const Answer answer = log_.write(std::move(call), by_client);
    std::ostringstream out;
    out << answer.status << "\n";
    for (const auto& warning : answer.warnings) out << "warning: " << warning << "\n";
    const auto tree = json::parse(answer.body);
    if (answer.status >= 400) out << find(&*tree, "message")->text() << "\n";
    if (answer.status == 429) out << find(&*tree, "details.causes.0.message")->text() << "\n";
    for (std::string field; answer.status < 400 && words >> field;) {
      const auto* value = find(&*tree, field);
      out << field << ": " << (value ? json::print(*value) : "-") << "\n";
    }
    return out.str();
  }

 private:
  testing::Log log_;
};

TEST(Admission, answers_as_recorded) {
  EXPECT_EQ(golden::check_stories<Requests>("testdata"), "");
}

}  // namespace
}  // namespace shoal::api
