#include "tools/operations/push/push.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/operations/advice/object_copies.hpp"
#include "tools/operations/push/upload.hpp"

namespace shoal::push {
namespace {

using images::PushedImage;

constexpr Duration copies_poll_gap = 100ms, repair_gap = 3s;
constexpr Duration problem_patience = 12s;  // nodes try again every 5 seconds
constexpr Duration third_copy_patience = 15s;
constexpr uint64_t copy_bytes_per_second_min = 1 << 20;

std::string images_url(const std::string& namespace_) {
  const std::string scope = namespace_.empty() ? "" : "namespaces/" + namespace_ + "/";
  return "/apis/shoal.dev/v1alpha1/" + scope + "pushedimages";
}

// The same version always has the same name, such as app-v1-5f0c2b9a41.
std::string object_name(const Image& image) {
  std::string identity = image.pinned_name(), words;
  for (const oci::Blob& blob : image.blobs) identity += blob.digest;
  for (const unsigned char c : (image.name.last_segment() + "-" + image.name.tag).substr(0, 50))
    words += std::isalnum(c) ? char(std::tolower(c)) : '-';
  return words + "-" + sha256_hex(identity).substr(0, 10);
}

std::string object_json(const Image& image, const objects::View& present) {
  const std::string name = object_name(image);
  int64_t sequence = 1;
  for (const auto& other : present.list<PushedImage>(""))
    if (other->spec.image == image.name.text() && other->spec.sequence < INT64_MAX)
      sequence = std::max(sequence, other->spec.sequence + (other->metadata.name != name));
  json::Array blobs;
  for (const oci::Blob& blob : image.blobs)
    blobs.emplace_back(json::Members{{"digest", blob.digest}, {"size", int64_t(blob.size)}});
  const json::Members annotations{{std::string(images::architectures_annotation),
                                   fmt::format("{}", fmt::join(image.architectures, ","))}};
  return json::print(
      json::Members{{"apiVersion", "shoal.dev/v1alpha1"},
                    {"kind", "PushedImage"},
                    {"metadata", json::Members{{"name", name}, {"annotations", annotations}}},
                    {"spec", json::Members{{"image", image.name.text()},
                                           {"digest", image.root.digest},
                                           {"blobs", blobs},
                                           {"sequence", sequence}}}});
}

// A user who may not list the nodes learns it from the status of the pods.
Status check_architecture(const ClusterApi& api, const Contents& contents) {
  const auto text = api.send("GET", "/api/v1/nodes?limit=500", "");
  const auto list = json::parse(text.ok() ? *text : "{}");
  if (!list.ok()) return {};
  std::set<std::string> present;
  for (const json::Value& node : json::list_at(*list, "items")) {
    const json::Value& facts = json::at(json::at(node, "status"), "nodeInfo");
    present.emplace(json::at(facts, "architecture").text_or_empty());
  }
  present.erase("");
  const auto runs = [&](const std::string& architecture) { return present.contains(architecture); };
  for (const Image& image : contents.images)
    if (!present.empty() && std::ranges::none_of(image.architectures, runs))
      return {
          Code::invalid,
          fmt::format("{} is built for {}, but the nodes are {}. Build it with --platform linux/{}",
                      image.name.text(), fmt::join(image.architectures, " and "),
                      fmt::join(present, " and "), *present.begin())};
  return {};
}

// The nodes get the blobs of other versions from each other.
std::set<oci::Blob> new_blobs(const Contents& contents, const objects::View& present) {
  std::set<oci::Blob> blobs;
  for (const Image& image : contents.images) blobs.insert(image.blobs.begin(), image.blobs.end());
  for (const auto& other : present.list<PushedImage>(""))
    if (!other->status.nodes.empty() && other->status.problems.empty())
      for (const auto& blob : other->spec.blobs) blobs.erase({blob.digest, uint64_t(blob.size)});
  return blobs;
}

std::string shortfall(const PushedImage& image) {
  const auto& [nodes, problems, wanted] = image.status;
  std::string text =
      nodes.empty() ? image.spec.image + " is on no node"
                    : fmt::format("{} is only on {}", image.spec.image, fmt::join(nodes, " and "));
  for (const auto& problem : problems) text += "\n  node " + problem.node + ": " + problem.message;
  return text;
}

Result<PushedImage> await_copies(const ClusterApi& api, Upload& upload, const Image& image,
                                 const std::string& url) {
  const MonoTime began = api.clock->mono();
  MonoTime uploaded = began, repaired = began, without_problem = began, unsafe = began;
  for (;; api.pause(copies_poll_gap)) {
    SHOAL_ASSIGN(const std::string text, api.send("GET", url, ""));
    PushedImage object;
    SHOAL_TRY(schema::decode_json(text, PushedImage::descriptor(), &object));
    const size_t copies = object.status.nodes.size(), problems = object.status.problems.size();
    const auto wanted = size_t(std::max(object.status.wantedCopies, 1));
    if (copies >= wanted) return object;
    const MonoTime now = api.clock->mono();
    if (copies + problems < wanted) without_problem = now;
    if (copies < 2) unsafe = now;
    const Duration allowed =
        60s + 1s * int64_t(images::bytes_of(object) / copy_bytes_per_second_min);
    if (now - without_problem > problem_patience || now - uploaded > allowed ||
        now - unsafe > third_copy_patience) {
      if (copies < 2)
        return Status(Code::unavailable, shortfall(object) +
                                             "\nThe nodes keep trying. Repeat the "
                                             "command to wait for a second copy.");
      api.say("warning: " + shortfall(object));
      return object;
    }
    if (copies >= 2 || (copies > 0 && problems == 0) || now - repaired < repair_gap) continue;
    // The node that got the upload may have failed.
    const uint64_t sent = upload.sent_bytes();
    SHOAL_TRY(upload.send(image.blobs));
    repaired = api.clock->mono();
    if (upload.sent_bytes() > sent) uploaded = without_problem = repaired;
  }
}

Result<Archive> open_archive(const std::string& path, const std::optional<oci::Name>& name) {
  SHOAL_ASSIGN(ArchiveFile file, ArchiveFile::open(path));
  SHOAL_ASSIGN(const ArchiveMembers members, file.scan());
  SHOAL_ASSIGN(Contents contents,
               contents_of(members, name ? name->path : repository_for_file(path)));
  if (name) SHOAL_TRY(rename_image(contents, *name));
  return Archive{std::move(file), std::move(contents)};
}

}  // namespace

Result<Archive> read_archive(const std::string& path, const std::string& name) {
  std::optional<oci::Name> parsed;
  if (!name.empty()) {
    SHOAL_ASSIGN(parsed, oci::parse_name(name));
    if (!parsed->digest.empty()) return Status(Code::bad_request, "--as takes no digest");
  }
  auto archive = open_archive(path, parsed);
  if (archive.ok()) return archive;
  return Status(Code::invalid,
                (path == "-" ? "the standard input" : path) + ": " + archive.status().message());
}

Result<objects::View> pushed_images(const ClusterApi& api, const std::string& namespace_) {
  SHOAL_ASSIGN(const std::string list, api.send("GET", images_url(namespace_), ""));
  advice::ObjectCopies copies;
  SHOAL_TRY(copies.add_page(objects::View::kind_of<PushedImage>(), list));
  return copies.view();
}

Result<Pushed> push_archive(const ClusterApi& api, const Archive& archive,
                            const std::string& namespace_) {
  const auto present = pushed_images(api, namespace_);
  if (present.status().code() == Code::forbidden)
    return Status(
        Code::forbidden,
        present.status().message() +
            "\nChoose your namespace with -n. An administrator allows pushes to it with a "
            "RoleBinding of the ClusterRole shoal:image-pusher.");
  if (present.status().code() == Code::not_found)
    return Status(Code::not_found, "this cluster stores no images; it needs a newer shoal");
  SHOAL_TRY(present);
  const Contents& contents = archive.contents;
  SHOAL_TRY(check_architecture(api, contents));
  const auto url_of = [&](const Image& each) {
    return images_url(namespace_) + "/" + object_name(each);
  };
  for (const Image& image : contents.images)
    SHOAL_TRY(api.apply(url_of(image), object_json(image, *present), true));
  Upload upload(api, archive.file, contents, namespace_);
  SHOAL_TRY(upload.send(new_blobs(contents, *present)));
  // Another push may have moved the tag meanwhile.
  SHOAL_ASSIGN(const objects::View latest, pushed_images(api, namespace_));
  for (const Image& image : contents.images)
    SHOAL_TRY(api.apply(url_of(image), object_json(image, latest), false));
  api.say(fmt::format("Sent {}; waiting for the copies on other nodes",
                      images::size_text(upload.sent_bytes())));
  Pushed pushed;
  for (const Image& image : contents.images) {
    SHOAL_ASSIGN(PushedImage object, await_copies(api, upload, image, url_of(image)));
    pushed.objects.push_back(std::move(object));
  }
  pushed.sent_bytes = upload.sent_bytes();
  return pushed;
}

}  // namespace shoal::push
