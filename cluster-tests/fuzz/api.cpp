// Requests of the API, from their target and body through admission and validation into the store,
// and from there into the answer. Each line of an input is one request:
//
//   METHOD TARGET CONTENT-TYPE ACCEPT BODY

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "actors/api/rest/connect.hpp"
#include "actors/api/rest/read.hpp"
#include "actors/api/rest/testing.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/net/http/uri.hpp"
#include "cluster-tests/fuzz/parser.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::fuzz {
namespace {

constexpr size_t requests_max = 8;  // of one input

class SmallApi {
 public:
  // Returns nothing if the request does not reach a read or a write.
  std::optional<api::Answer> send(std::string_view line) {
    const std::string method(take_until(line, ' '));
    http::Request request;
    if (!http::parse_target(take_until(line, ' '), request).ok()) return std::nullopt;
    api::Call call = api::testing::call(method, request.path, "", request.query.parameters());
    call.content_type = take_until(line, ' ');
    const std::string_view accept = take_until(line, ' ');
    call.body = Bytes::copy(line);
    const objects::View view = log_.view();
    if (!call.target.resource || !api::resolve(call, [&] { return view; }).ok() ||
        !api::negotiate(call, accept).ok() || api::is_connect(call))
      return std::nullopt;
    if (!api::is_write(call.target.verb)) return read(call);
    api::Answer answer = log_.write(call, true);
    if (answer.status < 300 && call.kind->verbs != "create") check_lists(call);
    return answer;
  }

 private:
  api::Answer read(const api::Call& call) {
    const WallTime now = log_.context().now;
    const objects::View view = log_.view();
    const api::ListSources sources{view, log_.store().window(), *log_.cache(), encodings_};
    auto answer = call.target.name.empty() ? api::answer_list(call, sources, now)
                                           : api::answer_get(call, view, now);
    return answer.ok() ? std::move(*answer)
                       : api::status_answer(answer.status(), call.response_format);
  }

  // One object that cannot be printed would make its whole collection useless.
  void check_lists(const api::Call& write) {
    const api::Target& target = write.target;
    const std::string group = target.group.empty() ? "/api" : "/apis/" + target.group;
    api::Call list = api::testing::call("GET", group + "/" + target.version + "/" + target.plural);
    list.kind = write.kind;
    for (const api::As form : {api::As::object, api::As::table}) {
      list.response_format.as = form;
      api::Answer answer = read(list);
      for (const Bytes& piece : answer.rest) answer.body += piece.view();
      require(answer.status == 200 && json::syntax_error(answer.body).empty(),
              "stored objects can be listed: " + answer.body);
    }
  }

  api::testing::Log log_;
  api::EncodingCache encodings_;
};

bool read_api_requests(std::string_view text) {
  SmallApi server;
  std::optional<api::Answer> answer;
  for (size_t sent = 0; sent < requests_max && !text.empty(); ++sent)
    answer = server.send(take_until(text, '\n'));
  return answer && answer->status < 300;
}

// Replaces the namespace of a scenario by `default`, and its other variables by their names.
std::string without_variables(std::string text) {
  for (size_t at = text.find("${"); at != text.npos; at = text.find("${", at)) {
    const size_t end = text.find('}', at);
    if (end == text.npos) break;
    const std::string name = text.substr(at + 2, end - at - 2);
    text.replace(at, end + 1 - at, name == "ns" ? "default" : name);
  }
  return text;
}

std::string header_of(const json::Value& step, std::string_view name) {
  std::string value = json::text_at(json::at(step, "headers"), name, "application/json");
  std::erase(value, ' ');
  return value;
}

std::string request_line(const json::Value& step) {
  std::string line = json::text_at(step, "method") + " " + json::text_at(step, "path") + "?";
  if (const json::Value& query = json::at(step, "query"); query.is_object())
    for (const json::Member& option : query.members())
      line += option.key + "=" + http::percent_encode(option.value.text_or_empty(), true) + "&";
  line += " " + header_of(step, "Content-Type") + " " + header_of(step, "Accept") + " ";
  return line + (step.find("body") ? json::print(json::at(step, "body")) : "") + "\n";
}

// Adds one step of each sort, after the request that has created its object.
void add_scenario(const std::string& file, std::set<std::string>& sorts, Texts& seeds) {
  std::map<std::string, std::string> creations;  // by the path of the object
  for (const std::string& text : lines_after("", {file})) {
    const json::Value step = json::parse_or_null(without_variables(text));
    const std::string method = json::text_at(step, "method"), path = json::text_at(step, "path");
    const api::Target target = api::parse_target(method, path, {});
    if (!target.resource || !find_kind(target.group, target.version, target.plural)) continue;
    const std::string line = request_line(step);
    const std::string object = target.subresource.empty() ? path : path.substr(0, path.rfind('/'));
    const std::string before = target.name.empty() ? "" : creations[object];
    const int64_t status = json::integer_at(step, "status");
    const std::string name = json::text_at(json::at(json::at(step, "body"), "metadata"), "name");
    if (status == 201) creations[target.name.empty() ? path + "/" + name : path] = line;
    const std::string sort = method + target.plural + target.subresource +
                             header_of(step, "Content-Type") + std::to_string(line.size() / 512);
    if (step.find("body") && status < 300 && sorts.insert(sort).second)
      seeds.push_back(before + line);
  }
}

const std::string custom_resource_requests =
    "POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions   "
    R"({"metadata":{"name":"as.a.io"},"spec":{"group":"a.io","scope":"Cluster",)"
    R"("names":{"plural":"as","kind":"A"},"versions":[{"name":"v1","served":true,"storage":true,)"
    R"("additionalPrinterColumns":[{"name":"N","type":"integer","jsonPath":".spec.n"}],)"
    R"("subresources":{"status":{},"scale":{"specReplicasPath":".spec.n",)"
    R"("statusReplicasPath":".status.n"}},"schema":{"openAPIV3Schema":{"type":"object",)"
    R"("x-kubernetes-preserve-unknown-fields":true}}}]}})"
    "\nPATCH /apis/apiextensions.k8s.io/v1/customresourcedefinitions/as.a.io/status "
    "application/merge-patch+json  "
    R"({"status":{"acceptedNames":{"plural":"as","kind":"A"},)"
    R"("conditions":[{"type":"Established","status":"True"}]}})"
    "\nPATCH /apis/a.io/v1/as/a?fieldManager=a application/apply-patch+yaml  "
    R"({"apiVersion":"a.io/v1","kind":"A","metadata":{"name":"a"},"spec":{"n":1}})"
    "\nGET /apis/a.io/v1/as/a/scale  application/yaml "
    "\nGET /apis/a.io/v1/as?limit=1&labelSelector=!a&fieldSelector=metadata.name%3Da";

Texts recorded_seeds() {
  const std::string folder = "cluster-tests/clients/testdata/recorded/";
  Texts files, seeds;
  for (const char* topic : {"rich", "crud", "patch", "ssa", "subresource", "crd", "admission"})
    for (const auto& file : std::filesystem::directory_iterator("../../" + folder + topic))
      files.push_back(folder + topic + "/" + file.path().filename().string());
  std::ranges::sort(files, std::greater());
  std::set<std::string> sorts;
  for (const std::string& file : files) add_scenario(file, sorts, seeds);
  return seeds;
}

}  // namespace

Parsers api_parsers() {
  return {{"api/built-in", read_api_requests, recorded_seeds},
          {"api/custom", read_api_requests, written({custom_resource_requests})}};
}

}  // namespace shoal::fuzz
