// `shoal controller deploy` builds the image of a controller, and runs it in a cluster.

#include <fmt/format.h>
#include <unistd.h>

#include <span>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/controller/controller_commands.hpp"
#include "tools/cli/controller/controller_registration.hpp"
#include "tools/cli/controller/controller_view.hpp"
#include "tools/cli/push.hpp"
#include "tools/operations/deploy/steps.hpp"
#include "tools/sdk/project/describe.hpp"
#include "tools/sdk/project/manifests/ownership.hpp"

namespace shoal::cli {

std::span<const std::string_view> image_script();  // generated from the file build_image

namespace {

constexpr Duration image_build_timeout = 15min, first_reconciles_time = 3s;

Result<push::Archive> build_image(const project::Program& program, const std::string& name,
                                  const std::string& folder, const Arguments& arguments) {
  say("Building the image of " + program.file);
  const std::string python = program.command.size() > 1 ? program.command.front() : "";
  project::Program script{.command = {"bash", "-c", std::string(image_script()[0]), "build_image",
                                      folder, program.file, python, program.folder}};
  for (const auto& file : arguments.all("include")) script.command.push_back(file);
  SHOAL_ASSIGN(const auto process, project::Process::start(script, {.stdout_fd = STDERR_FILENO}));
  const auto end = process->ended(image_build_timeout).value_or("has taken too long");
  if (!process->succeeded())
    return Status(Code::invalid, "the build of the image " + end + ", so nothing was changed");
  return push::read_archive(folder + "/image.tar", name);
}

// The image runs only on machines like this one.
void bind_to_image(json::Value& deployment, const push::Image& image) {
  json::Value& pod = *deployment.find("spec")->find("template");
  pod.find("metadata")
      ->set("annotations",
            json::Members{{std::string(deploy::version_annotation), image.root.digest}});
  pod.find("spec")->set("nodeSelector",
                        json::Members{{"kubernetes.io/arch", *image.architectures.begin()}});
}

// Changes the cluster in an order that lets an earlier version work for as long as possible.
struct ControllerRollout {
  ApiSession& session;
  const std::vector<project::WantedObject>& objects;  // the Controller and the Deployment are last
  deploy::Rollout pods;
  Duration timeout;

  Status run(const push::Archive& archive) {
    for (const auto& object : objects)
      if (json::text_at(object.manifest, "kind") == "Namespace") SHOAL_TRY(apply(object));
    SHOAL_TRY(push_images(cluster_api(session, "shoal-push"), archive, pods.namespace_));
    const bool upgrades = !objects.back().live.is_null();
    if (upgrades) SHOAL_TRY(try_new_image());
    for (const auto& object : std::span(objects).first(objects.size() - upgrades))
      if (json::text_at(object.manifest, "kind") != "Namespace") SHOAL_TRY(apply(object));
    SHOAL_TRY(await_pods(false, "All objects were applied, and the controller may be down"));
    return show_status();
  }

  // The old pods may be unable to work with the new definition, so a new pod must start first.
  Status try_new_image() {
    for (const auto& object : objects)
      if (json::text_at(object.manifest, "kind") == "CustomResourceDefinition")
        SHOAL_TRY(apply(object, /*dry_run=*/true));
    SHOAL_TRY(apply(objects.back()));
    return await_pods(true, "Only the Deployment was changed, and its earlier pods keep running");
  }

  Status apply(const project::WantedObject& object, bool dry_run = false) {
    const auto name = project::kubectl_name(object.manifest);
    const auto path = project::path_of(object.manifest);
    for (const auto manager : project::deploying_managers(object.live)) {
      const auto api = cluster_api(session, std::string(manager));
      if (const auto answer = api.apply(path, json::print(object.manifest), dry_run); !answer.ok())
        return {Code::invalid, "cannot apply " + name + ": " + answer.status().message()};
    }
    if (!dry_run) say("Applied " + name);
    return {};
  }

  Status await_pods(bool until_one_starts, std::string_view consequence) {
    pods.until_one_starts = until_one_starts;
    const Status status =
        deploy::await_rollout(cluster_api(session, ""), pods, system_clock().mono() + timeout);
    if (status.ok()) return status;
    return {status.code(),
            fmt::format("{}\n{}. `shoal why -n {} deployment/{}` explains more. Correct the cause, "
                        "and repeat the command",
                        status.message(), consequence, pods.namespace_, pods.deployment)};
  }

  // A ready pod has only connected. Its reconciles may still fail.
  Status show_status() {
    const auto api = cluster_api(session, "");
    api.pause(first_reconciles_time);
    SHOAL_ASSIGN(const auto controller,
                 deploy::get_object(api, project::path_of(objects.end()[-2].manifest)));
    for (const auto& line : ControllerChanges().since_last(controller)) say(line);
    if (json::at(controller, {"status", "active"}).is_null())
      say(fmt::format("warning: no process is active yet; see `shoal why controller/{}`",
                      pods.name));
    const int64_t failing = json::integer_at(controller, {"status", "failingCount"});
    if (failing <= json::integer_at(objects.end()[-2].live, {"status", "failingCount"})) return {};
    return {Code::invalid, fmt::format("the new version runs, but the number of failing objects "
                                       "has risen to {}; see `shoal why controller/{}`",
                                       failing, pods.name)};
  }
};

Status deploy_controller(const Arguments& arguments) {
  if (!arguments.rest().empty())
    return {Code::bad_request, "unexpected argument " + arguments.rest().front()};
  SHOAL_ASSIGN(const int replicas, arguments.number("replicas"));
  if (replicas < 1) return {Code::bad_request, "--replicas must be at least 1"};
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("timeout"));
  SHOAL_ASSIGN(const auto program, program_named_by(arguments));
  SHOAL_ASSIGN(const auto description, project::describe(program));
  SHOAL_TRY(project::check_controller_name(description.name));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(auto registration, ControllerRegistration::open(arguments));
  const std::string name = description.name + "-controller";
  SHOAL_ASSIGN(const auto archive, build_image(program, name, registration->folder(), arguments));
  const push::Image& image = archive.contents.images.front();
  SHOAL_ASSIGN(auto objects,
               registration->wanted_objects(description, image.pinned_name(), replicas));
  registration.reset();  // Ctrl-C would leave its folder behind. The archive is still open.
  if (!arguments.has("force")) SHOAL_TRY(project::check_deployable(objects));
  bind_to_image(objects.back().manifest, image);
  const auto namespace_ = json::text_at(json::at(objects.back().manifest, "metadata"), "namespace");
  const auto hint =
      fmt::format("it has not connected to the API. `kubectl -n {} logs deployment/{}` shows why",
                  namespace_, name);
  ControllerRollout rollout{session,
                            objects,
                            {namespace_, name, description.name, image.root.digest, hint},
                            std::chrono::seconds(seconds)};
  SHOAL_TRY(rollout.run(archive));
  const json::Value result = json::Members{
      {"name", description.name}, {"namespace", namespace_}, {"image", image.pinned_name()}};
  print((arguments.json() ? json::print(result) : image.pinned_name()) + "\n");
  return {};
}

}  // namespace

Command controller_deploy_command() {
  return {
      "controller deploy",
      "[PROGRAM] [--name CLUSTER | --kubeconfig FILE] [--include PATH] [-o json]",
      "Builds the image of a controller, and runs it in a cluster",
      "The image contains the program and its libraries, as they are on this machine. For Python,\n"
      "these are the interpreter, its installed packages, and the .py and .capnp files of the\n"
      "project. You need neither Docker nor a registry. The command pushes the image to the\n"
      "cluster, applies the objects of `shoal controller manifests`, and waits for the pods.\n\n"
      "Repeat it to roll out a new version. If that cannot start, the old one keeps working.\n\n"
      "PROGRAM is the program or its folder. The default is the current folder, or the only\n"
      "controller in it.\n\n"
      "  shoal controller deploy ./website\n"
      "  shoal controller deploy ./website --include templates --watch-namespace shop\n",
      with_cluster_options(with_installation_options(
          {{"include", "PATH", "also copy this part of the project to /app; may be repeated", "",
            true},
           {"replicas", "N", "the number of pods", "2"},
           {"timeout", "TIME", "how long to wait for the pods", "5m"},
           {"force", "", "overwrite a controller that was deployed in another way"}})),
      deploy_controller};
}

}  // namespace shoal::cli
