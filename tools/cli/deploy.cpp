// `shoal deploy` runs an image as a web application.

#include <fmt/format.h>

#include <filesystem>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/cli/cluster_check.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/push.hpp"
#include "tools/cli/why.hpp"
#include "tools/client/health/judge.hpp"
#include "tools/client/poll.hpp"
#include "tools/operations/deploy/steps.hpp"

namespace shoal::cli {
namespace {

using deploy::Application;

struct DeployRequest {
  Application application;
  std::optional<push::Archive> archive;
  deploy::ExplicitOptions explicit_options;
  Duration timeout{};
};

// A missing file must not be taken for the name of an image.
bool means_archive(const std::string& word) {
  for (const char* ending : {".tar", ".tgz", ".gz", ".zst", ".xz", ".bz2"})
    if (word.ends_with(ending) && word.find(':') == word.npos) return true;
  std::error_code error;
  return word == "-" || word.starts_with('.') || word.starts_with('/') ||
         std::filesystem::is_regular_file(word, error);
}

Status read_deployed_image(const Arguments& arguments, DeployRequest& request) {
  const std::string& word = arguments.words()[0];
  Application& application = request.application;
  oci::Name name;
  if (means_archive(word)) {
    SHOAL_ASSIGN(request.archive, read_image_archive(word, arguments));
    push::Contents& contents = request.archive->contents;
    name = contents.images.front().name;
    if (const Status one = push::rename_image(contents, name); !one.ok())
      return {one.code(), word + ": " + one.message() + ". Push it, and deploy one by its name"};
    const push::Image& image = contents.images.front();
    application.image = image.pinned_name();
    if (!arguments.has("port") && image.tcp_ports.size() == 1)
      application.port = *image.tcp_ports.begin();
  } else {
    if (arguments.has("as")) return {Code::bad_request, "--as needs an archive"};
    SHOAL_ASSIGN(name, oci::parse_name(word));
    application.image = word;
  }
  application.name =
      request.explicit_options.name ? arguments.get("app") : deploy::application_name(name);
  return {};
}

Result<DeployRequest> read_deploy_request(const Arguments& arguments) {
  if (arguments.words().size() != 1) return Status(Code::bad_request, "name one archive or image");
  DeployRequest request;
  Application& application = request.application;
  request.explicit_options = {arguments.has("app"), arguments.has("replicas")};
  application.host = to_lower(arguments.get("host"));
  application.tls = !arguments.has("no-tls");
  if (application.host.empty() && (!application.tls || arguments.has("host")))
    return Status(Code::bad_request, "name the host of the application with --host");
  application.environment = arguments.all("env");
  application.arguments = arguments.rest();
  if (arguments.has("port")) {
    SHOAL_ASSIGN(application.port, arguments.number("port"));
  }
  if (arguments.has("volume")) SHOAL_TRY(deploy::set_volume(application, arguments.get("volume")));
  if (request.explicit_options.replicas) {
    SHOAL_ASSIGN(application.replicas, arguments.number("replicas"));
  }
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("timeout"));
  request.timeout = std::chrono::seconds(seconds);
  SHOAL_TRY(read_deployed_image(arguments, request));
  SHOAL_TRY(deploy::check_application(application));
  return request;
}

// The objects can be printed without a cluster.
Status print_objects(const Arguments& arguments, DeployRequest request) {
  Application& application = request.application;
  auto session = ApiSession::open(arguments);
  if (session.status().code() == Code::bad_request) return session.status();
  application.namespace_ = session.ok() ? session->current_namespace() : arguments.get("namespace");
  if (!application.namespace_.empty()) SHOAL_TRY(checked_namespace(application.namespace_));
  const Status completed = session.ok()
                               ? deploy::complete_application(cluster_api(*session, ""),
                                                              application, request.explicit_options)
                               : Status(Code::unavailable, session.status().message());
  if (completed.code() == Code::unavailable)
    say("note: the objects ignore the settings of the cluster: " + completed.message());
  else if (!completed.ok())
    say("warning: without --dry-run, the command would fail: " + completed.message());
  json::Array items;
  std::string text;
  for (const deploy::Object& object : deploy::objects_of(application)) {
    text += (text.empty() ? "" : "---\n") + yaml::print(object.content);
    items.push_back(object.content);
  }
  const json::Value list = json::Members{{"apiVersion", "v1"}, {"kind", "List"}, {"items", items}};
  print(arguments.json() ? json::print(list) + "\n" : text);
  if (request.archive) say("note: the image was not pushed; `shoal push` does that");
  return {};
}

Status with_diagnosis(const Status& failure, ApiSession& session, const Application& application) {
  if (failure.code() != Code::timeout && failure.code() != Code::invalid) return failure;
  std::string text = failure.message() + "\n", warning;
  const auto get = [&](const std::string& target) { return session.send("GET", target); };
  const auto kind = advice::diagnosed_kind("deployment");
  const auto diagnosis = ask_why(get, **kind, application.namespace_, application.name, warning);
  if (failure.code() == Code::timeout && diagnosis.ok()) text += advice::to_text(*diagnosis);
  text += "The objects stay";
  if (application.volume_path.empty()) text += ", and pods of an earlier version keep serving";
  return {failure.code(), text + ". Correct the cause, and repeat the command."};
}

void print_deployed(const Arguments& arguments, const Application& application,
                    const std::optional<deploy::Reached>& reached) {
  const std::string url =
      reached ? application.url()
              : fmt::format("http://{}.{}/", application.name, application.namespace_);
  if (!reached) say("Without --host, only pods can reach the application:");
  if (reached) say(fmt::format("{} answers with status {}", reached->address, reached->status));
  if (reached && reached->certificate == "cluster")
    say("Its certificate comes from the cluster's own authority, which clients must trust:\n"
        "  kubectl -n kube-system get secret shoal-ingress-ca -o jsonpath='{.data.tls\\.crt}' | "
        "base64 -d");
  if (!arguments.json()) return print(url + "\n");
  print(json::print(json::Members{{"name", application.name},
                                  {"namespace", application.namespace_},
                                  {"image", application.image},
                                  {"url", url},
                                  {"certificate", reached ? reached->certificate : "none"}}) +
        "\n");
}

Result<std::set<std::string>> nodes_of_pods(const deploy::ClusterApi& api,
                                            const Application& application) {
  SHOAL_ASSIGN(const auto pods,
               deploy::get_object(
                   api, fmt::format("/api/v1/namespaces/{}/pods?labelSelector={}%3D{}",
                                    application.namespace_, deploy::name_label, application.name)));
  std::set<std::string> nodes;
  for (const auto& pod : json::list_at(pods, "items"))
    if (json::text_at(pod, {"metadata", "deletionTimestamp"}).empty())
      nodes.insert(json::text_at(pod, {"spec", "nodeName"}));
  return nodes;
}

// The application can answer through one node while its pods reach no other node. Other problems of
// the cluster are only shown, because a deployment must work while a node is down.
Status check_network_of_pods(const Arguments& arguments, const deploy::ClusterApi& api,
                             const Application& application) {
  constexpr Duration patience = 30s;
  SHOAL_ASSIGN(const auto nodes, nodes_of_pods(api, application));
  Result<ClusterReport> report = ClusterReport();
  Status network;
  client::poll_until(patience, 500ms, [&] {
    report = check_cluster(arguments);
    network = report.status();
    if (!report.ok()) return network.code() == Code::forbidden;
    for (const client::Peer& peer : report->peers)
      if (network.ok() && nodes.contains(peer.name)) network = health::check_pod_network(peer);
    return !report->verdict.is_pending(cluster::Area::network);
  });
  if (network.code() == Code::forbidden) {
    say("note: the state of the cluster is unknown: " + network.message());
    return {};
  }
  if (report.ok())
    say(report->verdict.is_healthy()
            ? report->verdict.summary() + " `shoal status` has the details."
            : report->verdict.to_text());
  if (network.ok()) return {};
  return {Code::unavailable, "the check of the cluster has failed: " + network.message() +
                                 ". The objects stay. See `shoal status`, or use --skip-checks"};
}

Status run_deploy(const Arguments& arguments) {
  SHOAL_ASSIGN(DeployRequest request, read_deploy_request(arguments));
  if (arguments.has("dry-run")) return print_objects(arguments, std::move(request));
  Application& application = request.application;
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(application.namespace_, checked_namespace(session.current_namespace()));
  const auto api = cluster_api(session, std::string(deploy::manager_name));
  SHOAL_TRY(deploy::complete_application(api, application, request.explicit_options));
  const auto objects = deploy::objects_of(application);
  for (const auto& [path, content] : objects)
    SHOAL_TRY(api.apply(path, json::print(content), true));
  if (request.archive) SHOAL_TRY(push_images(api, *request.archive, application.namespace_));
  for (const auto& [path, content] : objects) {
    SHOAL_TRY(api.apply(path, json::print(content), false));
    say(fmt::format("Applied the {} {}/{}", content.find("kind")->text(), application.namespace_,
                    content.find("metadata")->find("name")->text()));
  }
  const MonoTime deadline = system_clock().mono() + request.timeout;
  if (const Status rollout = deploy::await_rollout(api, application, deadline); !rollout.ok())
    return with_diagnosis(rollout, session, application);
  // Before the URL, which would only time out if the Ingress could not reach the pods.
  if (!arguments.has("skip-checks")) SHOAL_TRY(check_network_of_pods(arguments, api, application));
  std::optional<deploy::Reached> reached;
  if (!application.host.empty()) {
    say("Waiting for " + application.url());
    SHOAL_ASSIGN(reached, deploy::await_url(api, application, session.access().host, deadline));
  }
  print_deployed(arguments, application, reached);
  return {};
}

}  // namespace

Command deploy_command() {
  return {
      "deploy",
      "ARCHIVE|IMAGE --host NAME --port PORT [--dry-run] [-- ARGUMENT ...]",
      "Runs an image as a web application with HTTPS",
      "The command pushes the archive to the namespace (see `shoal push`), applies a Deployment,\n"
      "a Service and an Ingress, waits until the URL answers, and prints it. The certificate\n"
      "comes from ACME if the cluster is set up for it, and else from the cluster's authority.\n"
      "It also runs the checks of `shoal status`, and fails unless its pods' network works.\n"
      "Words after -- are the arguments of the image's program.\n\n"
      "Repeat the command to roll out a new version; the old pods serve until the new ones are\n"
      "ready. The objects are ordinary ones, so kubectl can change or delete them.\n"
      "With --volume, there is one pod, which stops before its successor starts. Its claim\n"
      "APP-data has the class replicated if `shoal storage enable` has run before.\n\n"
      "  shoal deploy ./app.tar --host app.example.com --port 8080\n"
      "  shoal deploy registry.example.com/shop:2 --host shop.example.com --port 80 -e MODE=live\n"
      "  shoal deploy ./app.tar --host app.example.com --port 8080 --dry-run > app.yaml\n"
      "  kubectl delete deployment,service,ingress app\n",
      with_cluster_options(
          {{"host", "NAME",
            "the DNS name of the site; without it, only pods can reach the program"},
           {"port", "PORT", "where the program serves HTTP; the default is the archive's EXPOSE"},
           {"app", "NAME", "the name of the objects; the default is that of the image"},
           {"namespace,n", "NAME", "the default is that of the context"},
           {"replicas", "N", "the number of pods; the default is their present number, or 2"},
           {"env,e", "NAME=VALUE", "an environment variable; may be repeated", "", true},
           {"volume", "PATH:SIZE", "keep the files of this folder, such as /data:5Gi"},
           {"no-tls", "", "serve plain HTTP"},
           image_name_option(),
           {"timeout", "TIME", "how long to wait for the pods and the URL", "5m"},
           {"skip-checks", "", "do not run the checks of `shoal status`"},
           {"dry-run", "", "print the objects, and change nothing"}}),
      run_deploy};
}

}  // namespace shoal::cli
