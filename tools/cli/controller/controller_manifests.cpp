// `shoal controller manifests` prints the objects that run a controller in a cluster.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/cli/controller/controller_commands.hpp"
#include "tools/cli/controller/stored_objects.hpp"
#include "tools/sdk/project/describe.hpp"

namespace shoal::cli {
namespace {

Result<project::Installation> deployment_choices(const Arguments& arguments) {
  auto installation = installation_of(arguments);
  installation.image = arguments.get("image");
  if (installation.image.empty())
    return Status(Code::bad_request, "--image must name the image that contains the program");
  if (std::ranges::any_of(installation.image, [](char c) { return c <= ' ' || c > '~'; }))
    return Status(Code::bad_request, "'" + installation.image + "' is not the name of an image");
  SHOAL_ASSIGN(installation.replicas, arguments.number("replicas"));
  if (installation.replicas < 0) return Status(Code::bad_request, "--replicas is negative");
  return installation;
}

// Only a cluster that the user has named must be reachable.
Status check_against_cluster(const Arguments& arguments, const json::Value& definition,
                             const project::Program& program) {
  auto api = ApiSession::open(arguments.without("output"));
  if (api.ok()) api->set_timeout(10s);
  const Status status = api.ok() ? check_stored_objects(*api, definition, program) : api.status();
  if (status.ok() || (api.ok() && status.code() == Code::invalid)) return status;
  for (const char* flag : {"kubeconfig", "context", "data-dir", "config", "at", "name"})
    if (arguments.has(flag)) return status;
  say("the schema was not checked against stored objects: " + status.message());
  return {};
}

Status run_controller_manifests(const Arguments& arguments) {
  if (arguments.has("output") && !arguments.json() && arguments.get("output") != "yaml")
    return {Code::bad_request, "the formats of --output are yaml and json"};
  if (!arguments.rest().empty())
    return {Code::bad_request, "unexpected argument " + arguments.rest().front()};
  SHOAL_ASSIGN(auto installation, deployment_choices(arguments));
  SHOAL_ASSIGN(const auto program, program_named_by(arguments));
  SHOAL_ASSIGN(const auto description, project::describe(program));
  std::set<std::string> guessed;
  installation.discover = [&](const external::Kind& kind) -> Result<project::Resource> {
    const project::Resource guess{project::plural_of(kind.kind)};
    if (guessed.insert(kind.api_version + kind.kind).second)
      say(fmt::format("the roles assume that {} of {} is the namespaced resource {}", kind.kind,
                      kind.api_version, guess.plural));
    return guess;
  };
  SHOAL_ASSIGN(auto objects, project::manifests_of(description, installation));
  if (!description.definition.empty() && !arguments.has("allow-breaking-change"))
    SHOAL_TRY(check_against_cluster(arguments, objects.front(), program));
  std::string text;
  if (arguments.json()) {
    json::print_pretty(json::Members{{"apiVersion", "v1"}, {"kind", "List"}, {"items", objects}},
                       text);
    text += '\n';
  } else {
    for (const auto& object : objects) text += (text.empty() ? "" : "---\n") + yaml::print(object);
  }
  print(text);
  return {};
}

}  // namespace

Command controller_manifests_command() {
  return {
      "controller manifests",
      "[PROGRAM] --image IMAGE [--namespace NAME] [--watch-namespace NAME] [-o json]",
      "Prints the objects that run a controller in a cluster",
      "The objects are the CustomResourceDefinition, a service account with the permissions\n"
      "that the program needs, the Controller, and a Deployment. Its pods run the entry point\n"
      "of the image, without root and with a read-only file system. One process is active; the\n"
      "others take over when it ends. The command needs no cluster. If it finds one, it refuses\n"
      "a schema that would break the objects there.\n\n"
      "PROGRAM is the program or its folder. The default is the current folder, or the only\n"
      "controller in it.\n\n"
      "  shoal controller manifests --image registry.example.com/website:1 | kubectl apply -f -\n",
      with_cluster_options(with_installation_options(
          {{"image", "IMAGE", "the image that contains the program"},
           {"replicas", "N", "the number of pods", "2"},
           {"output,o", "FORMAT", "output format: json (default: YAML)"}})),
      run_controller_manifests};
}

}  // namespace shoal::cli
