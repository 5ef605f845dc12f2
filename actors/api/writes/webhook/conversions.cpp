#include "actors/api/writes/webhook/conversions.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/external/reviews.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::webhook {
namespace {

constexpr int32_t conversion_timeout_s = 30;

const apiextensions::WebhookConversion& webhook_of(const schema::Kind& kind) {
  return *custom::as_custom(kind)->conversion;
}

bool is_converted_by_controller(const schema::Kind& kind) {
  return external::is_review_url(webhook_of(kind).clientConfig->url.value_or(""));
}

// The kinds of requests refer to their converter, so this object must not keep them.
schema::KindPtr origin_of(const schema::Kind& kind) {
  const auto& origin = custom::as_custom(kind)->origin;
  return origin ? origin : schema::KindPtr(&kind);
}

std::string digest_of(std::string_view text) {
  const auto digest = sha256(text);
  return {reinterpret_cast<const char*>(digest.data()), digest.size()};
}

std::string go_name(const schema::Kind& kind) {
  return std::string(kind.api_version) + ", Kind=" + std::string(kind.kind);
}

// Returns the converted objects, or an error with the message of Kubernetes.
Result<json::Array> objects_in(const Response& response, const std::string& id, bool is_v1) {
  if (!response.ok()) return response.status();
  SHOAL_ASSIGN(json::Value review, json::parse(*response));
  const auto* answer = review.find("response");
  if (!answer || !answer->is_object()) return Status(Code::internal, "no response provided");
  if (is_v1 && json::text_at(*answer, "uid") != id)
    return Status(Code::internal, "expected response.uid=\"" + id + "\", got \"" +
                                      json::text_at(*answer, "uid") + "\"");
  const auto* result = answer->find("result");
  const json::Value none;
  const json::Value& reported = result ? *result : none;
  if (json::text_at(reported, "status") != "Success") {
    if (const auto message = json::text_at(reported, "message"); !message.empty())
      return Status(Code::internal, std::string(message));
    return Status(Code::internal, "response.result.status was '" +
                                      json::text_at(reported, "status") + "', not 'Success'");
  }
  const auto* converted = answer->find("convertedObjects");
  return converted && converted->is_array() ? converted->elements() : json::Array();
}

std::string failure_of(const std::string& original, std::string_view why) {
  constexpr size_t why_bytes_max = 1024;
  const json::Value object = json::parse_or_null(original);
  const std::string home = json::text_at(object, {"metadata", "namespace"});
  return " failed for " + (home.empty() ? "" : home + "/") +
         json::text_at(object, {"metadata", "name"}) + ": " +
         json::repair_utf8(why.substr(0, why_bytes_max));
}

// A webhook may change only the labels and annotations in the metadata.
Status check_identity(const meta::ObjectMeta& converted, const meta::ObjectMeta& original) {
  const auto differ = [](const char* what, const std::string& a, const std::string& b) {
    return Status(Code::internal,
                  std::string("must have the same ") + what + ": " + a + " != " + b);
  };
  if (converted.name != original.name) return differ("name", original.name, converted.name);
  if (converted.namespace_ != original.namespace_)
    return differ("namespace", original.namespace_, converted.namespace_);
  if (converted.uid != original.uid) return differ("UID", original.uid, converted.uid);
  return {};
}

Result<schema::Box> read_object(const json::Value& tree, const std::string& original,
                                const schema::Kind& to) {
  const auto version = json::text_at(tree, "apiVersion");
  if (version != to.api_version)
    return Status(Code::internal, "invalid groupVersion (expected " + std::string(to.api_version) +
                                      ", received " + std::string(version) + ")");
  if (const auto kind = json::text_at(tree, "kind"); kind != to.kind)
    return Status(Code::internal, "invalid kind (expected " + std::string(to.kind) + ", received " +
                                      std::string(kind) + ")");
  schema::Box box(*to.structure), before(*to.structure);
  SHOAL_TRY(schema::decode_json_tree(tree, *to.structure, box.get()));
  SHOAL_TRY(schema::decode_json(original, *to.structure, before.get()));
  auto& metadata = objects::metadata_of(to, box);
  auto& kept = objects::metadata_of(to, before);
  SHOAL_TRY(check_identity(metadata, kept));
  kept.labels = std::move(metadata.labels);
  kept.annotations = std::move(metadata.annotations);
  metadata = std::move(kept);
  std::vector<std::string> unknown;
  behaviour_of(to).prune(to, box, unknown);
  // A program may omit the fields that have their default.
  if (is_converted_by_controller(to)) behaviour_of(to).apply_defaults(to, box);
  return box;
}

}  // namespace

std::shared_ptr<const schema::Box> Conversions::convert(const schema::Box& object,
                                                        const schema::Kind& from,
                                                        const schema::Kind& to) {
  json::Writer out(2048);
  schema::encode_json_object({from.api_version, from.kind, {}}, object.type(), object.get(), out);
  std::string key = digest_of(out.view()) + std::string(to.api_version);
  if (const auto found = known_.find(key); found != known_.end()) return found->second;
  // A write converts a stored object, changes it, and converts the result back. The second review
  // makes sense only when the first has been answered.
  const auto target = origin_of(to);
  const bool depends = !open_.empty() && !(open_.begin()->second.to == target);
  if (failure_.ok() && !depends)
    open_.try_emplace(key, Missing{key, origin_of(from), target, out.take()});
  return nullptr;
}

ReviewRequest Conversions::review_for(const std::vector<Missing>& batch) {
  const schema::Kind& to = *batch.front().to;
  const auto& webhook = webhook_of(to);
  ReviewRequest review_request;
  review_request.address = address_of(*webhook.clientConfig);
  review_request.timeout_s = conversion_timeout_s;
  std::string objects;
  for (const auto& missing : batch) objects += (objects.empty() ? "" : ",") + missing.text;
  const std::string request = "\"desiredAPIVersion\":\"" + std::string(to.api_version) +
                              "\",\"objects\":[" + objects + "]}}";
  review_request.id = uid_for(request);
  review_request.body = "{\"kind\":\"ConversionReview\",\"apiVersion\":\"apiextensions.k8s.io/" +
                        std::string(known_version(webhook.conversionReviewVersions)) +
                        "\",\"request\":{\"uid\":\"" + review_request.id + "\"," + request;
  return review_request;
}

std::vector<ReviewRequest> Conversions::take_reviews() {
  std::vector<ReviewRequest> reviews;
  std::vector<Missing> batch;
  size_t bytes = 0;
  const auto finish = [&] {
    if (batch.empty()) return;
    reviews.push_back(review_for(batch));
    asked_[reviews.back().id] = std::exchange(batch, {});
    bytes = 0;
  };
  for (auto& [key, missing] : open_) {
    if (batch.size() >= converted_at_once_max || bytes >= converted_bytes) finish();
    bytes += missing.text.size();
    batch.push_back(std::move(missing));
  }
  finish();
  open_.clear();
  return reviews;
}

Status Conversions::take(const std::vector<Missing>& batch, const std::string& id,
                         const Response& response) {
  const auto& versions = webhook_of(*batch.front().to).conversionReviewVersions;
  const schema::Kind& from = *batch.front().from;
  const std::string prefix =
      (is_converted_by_controller(from) ? "conversion of " : "conversion webhook for ") +
      go_name(from);
  const auto converted = objects_in(response, id, known_version(versions) == "v1");
  if (!converted.ok()) return {Code::internal, prefix + " failed: " + converted.status().message()};
  if (converted->size() != batch.size())
    return {Code::internal, prefix + " returned " + std::to_string(converted->size()) +
                                " objects, expected " + std::to_string(batch.size())};
  // The other objects are kept after a failure, so that a migration can store them.
  Status first;
  for (size_t i = 0; i < batch.size(); ++i) {
    const json::Value& object = (*converted)[i];
    auto box = read_object(object, batch[i].text, *batch[i].to);
    if (box.ok()) known_[batch[i].key] = std::make_shared<const schema::Box>(std::move(*box));
    if (box.ok() || !first.ok()) continue;
    first = {Code::internal,
             prefix + (is_converted_by_controller(from) && object.find("failure")
                           ? failure_of(batch[i].text, json::text_at(object, "failure"))
                           : " returned invalid converted object at index " + std::to_string(i) +
                                 ": " + box.status().message())};
  }
  return first;
}

bool Conversions::answer(const std::string& id, const Response& response) {
  const auto found = asked_.find(id);
  if (found == asked_.end()) return false;
  const Status taken = take(found->second, id, response);
  if (failure_.ok()) failure_ = taken;
  asked_.erase(found);
  return true;
}

}  // namespace shoal::webhook
