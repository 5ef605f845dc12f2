// `shoal push` stores the images of an archive in the cluster.

#include "tools/cli/push.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <thread>

#include "node/runtime/images/rules/versions.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/walk/names.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

std::string pushed_json(const push::Pushed& pushed, const std::string& namespace_) {
  json::Array list;
  for (const images::PushedImage& each : pushed.objects)
    list.emplace_back(
        json::Members{{"image", each.spec.image},
                      {"digest", each.spec.digest},
                      {"object", each.metadata.name},
                      {"bytes", int64_t(images::bytes_of(each))},
                      {"nodes", json::Array(each.status.nodes.begin(), each.status.nodes.end())}});
  return json::print(json::Members{{"namespace", namespace_},
                                   {"sentBytes", int64_t(pushed.sent_bytes)},
                                   {"images", list}}) +
         "\n";
}

// An image of a pod's own namespace comes before a shared one.
void warn_of_private_versions(const push::ClusterApi& api, const push::Contents& contents) {
  const auto view = push::pushed_images(api, "");
  if (!view.ok()) return;
  std::set<std::string> namespaces;
  for (const auto& each : view->list<images::PushedImage>(""))
    namespaces.insert(each->metadata.namespace_);
  for (const push::Image& image : contents.images)
    for (const std::string& namespace_ : namespaces)
      if (const auto used = images::find_pushed(*view, namespace_, image.name);
          used && used->spec.digest != image.root.digest)
        say(
            fmt::format("warning: the namespace {0} has its own {1}, which its pods get instead. "
                        "To replace that one, push with -n {0}",
                        namespace_, image.name.text()));
}

Status run_push(const Arguments& arguments) {
  if (arguments.words().size() != 1) return {Code::bad_request, "name one archive"};
  if (arguments.has("all-namespaces") && !arguments.get("namespace").empty())
    return {Code::bad_request, "--namespace and --all-namespaces exclude each other"};
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const bool shared = arguments.has("all-namespaces") || (arguments.get("namespace").empty() &&
                                                          session.current_namespace() == "default");
  SHOAL_ASSIGN(const std::string namespace_,
               checked_namespace(shared ? std::string(images::shared_namespace)
                                        : session.current_namespace()));
  SHOAL_ASSIGN(const auto archive, read_image_archive(arguments.words()[0], arguments));
  const auto api = cluster_api(session, "shoal-push");
  SHOAL_ASSIGN(const auto pushed, push_images(api, archive, namespace_));
  if (shared) warn_of_private_versions(api, archive.contents);
  say(namespace_ == images::shared_namespace
          ? "Pods of all namespaces can run it. To keep an image private, push it with -n "
            "NAMESPACE."
          : "Pods of the namespace " + namespace_ + " can run it.");
  if (arguments.json()) {
    print(pushed_json(pushed, namespace_));
    return {};
  }
  for (const push::Image& image : archive.contents.images) print(image.pinned_name() + "\n");
  return {};
}

}  // namespace

Option image_name_option() {
  return {"as", "NAME[:TAG]",
          "the name of the image in the cluster; the default is its name in the archive, or else "
          "the name of the file"};
}

push::ClusterApi cluster_api(ApiSession& session, std::string manager) {
  return push::with_retries(
      {[&session](const std::string& method, const std::string& url, const std::string& body) {
         return session.send(method, url, body);
       },
       [&session, manager](const std::string& path, const std::string& body, bool dry_run) {
         return session.apply(path, body, manager, dry_run);
       },
       say, [](Duration time) { std::this_thread::sleep_for(time); }, &system_clock()});
}

Result<std::string> checked_namespace(const std::string& namespace_) {
  if (schema::check_dns1123_label(namespace_).empty()) return namespace_;
  return Status(Code::bad_request, "\"" + namespace_ + "\" is not the name of a namespace");
}

Result<push::Archive> read_image_archive(const std::string& path, const Arguments& arguments) {
  say("Checking " + (path == "-" ? "the archive" : path));
  return push::read_archive(path, arguments.get("as"));
}

Result<push::Pushed> push_images(const push::ClusterApi& api, const push::Archive& archive,
                                 const std::string& namespace_) {
  for (const push::Image& image : archive.contents.images) say("Pushing " + image.name.text());
  SHOAL_ASSIGN(push::Pushed pushed, push::push_archive(api, archive, namespace_));
  for (const images::PushedImage& each : pushed.objects)
    say(fmt::format("{} ({}) is stored on {}", each.spec.image,
                    images::size_text(images::bytes_of(each)), fmt::join(each.status.nodes, ", ")));
  return pushed;
}

Command push_command() {
  return {
      "push",
      "ARCHIVE [-n NAMESPACE] [--as NAME[:TAG]] [-o json]",
      "Stores an image in the cluster, so that pods need no registry",
      "ARCHIVE is a file of `docker save` or `podman save`, or an OCI archive. It may be\n"
      "compressed; - is the standard input. The command checks it, sends the layers that the\n"
      "cluster lacks, and waits until up to three nodes have a copy. Other nodes, also those\n"
      "that join later, get the image from these. Pods use it by its name, with any pull policy.\n"
      "If the command is interrupted, repeat it: it continues where it stopped.\n\n"
      "With -n, or if the context has a namespace other than default, only the pods of that\n"
      "namespace can run the image. Otherwise all pods can.\n\n"
      "  docker save app:1 | shoal push -\n"
      "  shoal push app.tar.gz -n shop --as app:2\n"
      "  kubectl get pushedimages -A\n",
      with_cluster_options(
          {{"namespace,n", "NAME", "only the pods of this namespace can run the image"},
           {"all-namespaces,A", "", "all pods can run the image, whatever the context says"},
           image_name_option()}),
      run_push};
}

}  // namespace shoal::cli
