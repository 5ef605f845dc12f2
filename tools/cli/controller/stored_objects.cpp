#include "tools/cli/controller/stored_objects.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "actors/controllers/external/framing.hpp"
#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/kinds/external/reviews.hpp"
#include "tools/sdk/project/describe.hpp"
#include "tools/sdk/project/manifests/breaking_changes.hpp"
#include "tools/sdk/project/manifests/manifests.hpp"

namespace shoal::cli {
namespace {

constexpr Duration convert_timeout = 10s;

// Starts the process at the first call.
Result<json::Value> convert_with(const project::Program& program,
                                 std::unique_ptr<project::Process>& process,
                                 const json::Value& object, const std::string& api_version) {
  const auto send = [&](const external::ToProgram& message) {
    return process->send(mail::encode(message).bytes.view(), convert_timeout);
  };
  if (!process) {
    SHOAL_ASSIGN(process,
                 project::Process::start(program, {.session = true, .stdout_fd = STDERR_FILENO}));
    SHOAL_TRY(project::read_hello(*process, program));
    SHOAL_TRY(
        send(external::Welcome{external::protocol_version, "", {}, external::message_bytes_max}));
  }
  SHOAL_TRY(
      send(external::Review{1, external::ReviewTask::convert, api_version, {json::print(object)}}));
  SHOAL_ASSIGN(const auto bytes, process->receive(convert_timeout));
  SHOAL_ASSIGN(const auto message, mail::decode<external::FromProgram>(bytes));
  const auto* answer = std::get_if<external::Reviewed>(&message);
  if (!answer || answer->objects.size() != 1)
    return Status(Code::invalid, answer ? answer->error : "the program has not answered");
  SHOAL_ASSIGN(json::Value converted, json::parse(answer->objects[0]));
  if (converted.find("kind")) return converted;
  return Status(Code::invalid, json::text_at(converted, "failure"));
}

}  // namespace

Status check_stored_objects(ApiSession& api, const json::Value& manifest,
                            const project::Program& program) {
  if (json::text_at(manifest, "kind") != "CustomResourceDefinition") return {};
  const auto each_object = [&](const std::string& version, const auto& visit) -> Status {
    std::string next;
    do {
      const auto target = fmt::format("/apis/{}/{}/{}?limit=500&continue={}",
                                      json::text_at(manifest, {"spec", "group"}), version,
                                      json::text_at(manifest, {"spec", "names", "plural"}),
                                      http::percent_encode(next, false));
      SHOAL_ASSIGN(const auto body, api.send("GET", target));
      SHOAL_ASSIGN(const auto page, json::parse(body));
      for (const auto& object : json::list_at(page, "items")) visit(object);
      next = json::text_at(page, {"metadata", "continue"});
    } while (!next.empty());
    return {};
  };
  std::unique_ptr<project::Process> process;
  project::ConvertObject convert;
  if (external::is_review_url(
          json::text_at(manifest, {"spec", "conversion", "webhook", "clientConfig", "url"})))
    convert = std::bind_front(convert_with, std::cref(program), std::ref(process));
  const auto live = api.send("GET", project::path_of(manifest));
  if (live.status().code() == Code::not_found) return {};
  const auto found = live.ok() ? project::breaking_changes(json::parse_or_null(*live), manifest,
                                                           each_object, convert)
                               : live.status();
  if (!found.ok())
    return {Code::unavailable, "cannot read the stored objects: " + found.status().message() +
                                   "; --allow-breaking-change skips this check"};
  if (found->empty()) return {};
  return {Code::invalid,
          fmt::format("the new schema would break stored objects:\n  {}\nMake the change in a new "
                      "version with a conversion, change the objects first, or pass "
                      "--allow-breaking-change",
                      fmt::join(*found, "\n  "))};
}

}  // namespace shoal::cli
