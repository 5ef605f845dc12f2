#include "node/agent/plugins/rules/calls.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "node/agent/plugins/rules/dra.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::plugins {
namespace {

using Texts = api::StringMap<std::string>;

constexpr int64_t default_token_seconds = 3600;

Result<Texts> secret_of(const objects::View& view,
                        const schema::Boxed<core::SecretReference>& ref) {
  if (!ref) return Texts();
  if (const auto secret = view.get<core::Secret>(ref->namespace_, ref->name)) return secret->data;
  return Status(Code::not_found, "secret \"" + ref->namespace_ + "/" + ref->name + "\" not found");
}

// Returns what the attacher has recorded for the node, once the volume may be mounted.
Result<Texts> publish_context(const SetUpInput& in) {
  if (!in.need.use.attached) return Texts();
  const std::string unique = in.need.use.resource();
  const std::string name = controllers::attachment_name(*in.need.spec.csi, in.pod.spec.nodeName);
  const auto attachment = in.view.get<storage::VolumeAttachment>("", name);
  const auto node = in.view.get<core::Node>("", in.pod.spec.nodeName);
  if (!attachment) {
    if (const auto others = controllers::attachments_of(in.view, unique); !others.empty())
      return Status(Code::timeout, "Multi-Attach error: the volume is still attached to node " +
                                       others[0]->spec.nodeName);
    // A worker sees only its own attachments.
    return Status(Code::timeout,
                  "the volume is not attached to this node yet; if that lasts, it is still "
                  "attached to another node, which `kubectl get volumeattachments` shows");
  } else if (attachment->status.attached && !controllers::is_terminating(attachment->metadata) &&
             node && std::ranges::count(node->status.volumesInUse, unique) &&
             std::ranges::count(node->status.volumesAttached, unique,
                                &core::AttachedVolume::name)) {
    return attachment->status.attachmentMetadata;
  } else if (const auto& error = attachment->status.attachError) {
    return Status(Code::unavailable, "the driver cannot attach it: " + error->message);
  }
  return Status(Code::timeout, "waiting for the driver's attacher; see VolumeAttachment " + name);
}

int32_t access_mode(const SetUpInput& in) {
  enum { single_node = 1, many_readers = 3, many_writers = 5, one_pod = 6, pods_of_one_node = 7 };
  const std::string mode = in.need.spec.accessModes.empty() ? "" : in.need.spec.accessModes[0];
  if (mode == "ReadOnlyMany") return many_readers;
  if (mode == "ReadWriteMany") return many_writers;
  if (!in.plugin.counts_writers) return single_node;
  return mode == "ReadWriteOncePod" ? one_pod : pods_of_one_node;
}

std::optional<uint32_t> fs_group(const core::Pod& pod) {
  const auto& context = pod.spec.securityContext;
  return context && context->fsGroup ? std::optional(uint32_t(*context->fsGroup)) : std::nullopt;
}

csi::VolumeCapability capability_of(const SetUpInput& in) {
  csi::VolumeCapability capability{.accessMode = {access_mode(in)}};
  const auto group = in.plugin.applies_group ? fs_group(in.pod) : std::nullopt;
  if (in.need.spec.volumeMode == "Block")
    capability.block.emplace();
  else
    capability.mount = csi::MountAccess{in.need.spec.csi->fsType, in.need.spec.mountOptions,
                                        group ? std::to_string(*group) : ""};
  return capability;
}

bool is_read_only(const Need& need) {
  return std::ranges::all_of(need.entries, [](const auto& entry) { return entry.second; });
}

bool node_applies_group(const SetUpInput& in) {
  const auto& spec = in.need.spec;
  const auto& policy = in.need.driver.fsGroupPolicy;
  if (in.plugin.applies_group || is_read_only(in.need) || spec.volumeMode == "Block") return false;
  if (policy == "File" || policy == "None") return policy == "File";
  return !spec.csi->fsType.empty() && std::ranges::any_of(spec.accessModes, [](const auto& mode) {
    return mode.starts_with("ReadWriteOnce");
  });
}

Result<std::string> tokens_as_json(const SetUpInput& in) {
  json::Writer out;
  out.begin_object();
  for (const auto& wanted : in.need.driver.tokenRequests) {
    const int64_t seconds = wanted.expirationSeconds.value_or(default_token_seconds);
    SHOAL_ASSIGN(const auto token, in.token(wanted.audience, seconds));
    out.key(wanted.audience);
    out.begin_object();
    out.key("token");
    out.text(token.text);
    out.key("expirationTimestamp");
    out.text(api::Time::from_unix_ns(to_unix_ns(token.expires)).to_string());
    out.end_object();
  }
  out.end_object();
  return out.take();
}

// Returns an empty string if the volume is not staged.
std::string staging_path(const Use& use, const Plugin& plugin) {
  return plugin.stages ? use.staging_path : "";
}

Result<Call> stage_call(const SetUpInput& in, const Texts& attachment) {
  const Use& use = in.need.use;
  const auto& source = *in.need.spec.csi;
  csi::StageRequest request;
  SHOAL_ASSIGN(request.secrets, secret_of(in.view, source.nodeStageSecretRef));
  request.volumeId = use.handle;
  request.stagingPath = use.staging_path;
  request.attachment = attachment;
  request.context = source.volumeAttributes;
  request.capability = capability_of(in);
  return Call{"NodeStageVolume", protobuf::print(request), Progress::staged, use.staging_path};
}

Result<Call> publish_call(const SetUpInput& in, const Texts& attachment) {
  const Use& use = in.need.use;
  const std::string prefix = "csi.storage.k8s.io/";
  SHOAL_ASSIGN(auto secret, secret_of(in.view, in.need.spec.csi->nodePublishSecretRef));
  Texts context = in.need.spec.csi->volumeAttributes;
  if (in.need.driver.podInfoOnMount == true) {
    context[prefix + "pod.name"] = in.pod.metadata.name;
    context[prefix + "pod.namespace"] = in.pod.metadata.namespace_;
    context[prefix + "pod.uid"] = in.pod.metadata.uid;
    context[prefix + "serviceAccount.name"] = in.pod.spec.serviceAccountName;
    context[prefix + "ephemeral"] = in.need.claim ? "false" : "true";
  }
  if (!in.need.driver.tokenRequests.empty()) {
    Texts& place = in.need.driver.serviceAccountTokenInSecrets == true ? secret : context;
    SHOAL_ASSIGN(place[prefix + "serviceAccount.tokens"], tokens_as_json(in));
  }
  csi::PublishRequest request;
  request.volumeId = use.handle;
  request.attachment = attachment;
  request.stagingPath = staging_path(use, in.plugin);
  request.targetPath = use.target_path;
  request.capability = capability_of(in);
  request.readOnly = is_read_only(in.need);
  request.secrets = std::move(secret);
  request.context = std::move(context);
  const std::string parent = use.target_path.substr(0, use.target_path.rfind('/'));
  return Call{"NodePublishVolume", protobuf::print(request), Progress::published, parent};
}

Result<Call> expand_call(const SetUpInput& in) {
  const Use& use = in.need.use;
  csi::ExpandRequest request;
  SHOAL_ASSIGN(request.secrets, secret_of(in.view, in.need.spec.csi->nodeExpandSecretRef));
  request.volumeId = use.handle;
  request.capability = capability_of(in);
  request.stagingPath = staging_path(use, in.plugin);
  request.targetPath = use.target_path;
  request.capacity.requiredBytes = controllers::storage_in(in.need.spec.capacity).value();
  return Call{"NodeExpandVolume", protobuf::print(request)};
}

std::string claim_request(const Use& use) {
  const dra::Claim claim{use.claim_namespace, use.handle, use.claim_name};
  return protobuf::print(dra::ClaimsRequest{.claims = {claim}});
}

// Returns the part of the response of a DRA driver that is about the claim, unless it is an error.
template <class Response>
auto result_for(const Use& use, std::string_view bytes)
    -> Result<typename decltype(Response::claims)::value_type::second_type> {
  const auto response = protobuf::parse<Response>(bytes);
  const auto* result = response.ok() ? response->claims.get(use.handle) : nullptr;
  if (!result) return Status(Code::unavailable, "the response does not mention the claim");
  if (!result->error.empty()) return Status(Code::unavailable, result->error);
  return *result;
}

}  // namespace

Result<SetUp> plan_set_up(const SetUpInput& in) {
  const Use& use = in.need.use;
  if (use.driver.type == DriverType::dra)
    return SetUp{.calls = {{"NodePrepareResources", claim_request(use), Progress::staged}}};
  SHOAL_ASSIGN(const Texts attachment, publish_context(in));
  SetUp plan;
  if (!in.staged && !staging_path(use, in.plugin).empty()) {
    SHOAL_ASSIGN(plan.calls.emplace_back(), stage_call(in, attachment));
  }
  SHOAL_ASSIGN(plan.calls.emplace_back(), publish_call(in, attachment));
  if (in.plugin.expands && awaits_expansion(in.need)) {
    SHOAL_ASSIGN(plan.calls.emplace_back(), expand_call(in));
  }
  if (node_applies_group(in)) plan.group = fs_group(in.pod);
  plan.check_all_files = plan.group && in.pod.status.phase != "Running" &&
                         in.pod.spec.securityContext->fsGroupChangePolicy != "OnRootMismatch";
  return plan;
}

Result<std::vector<std::string>> nfs_mount_command(const Need& need) {
  std::string server = need.spec.nfs->server;
  const auto in_host = [](unsigned char c) {
    return std::isalnum(c) || std::string_view(".-_:[]").find(char(c)) != std::string_view::npos;
  };
  if (server.starts_with('-') || !std::ranges::all_of(server, in_host))
    return Status(Code::invalid, "nfs.server must be a host name or an IP address");
  if (server.find(':') != server.npos && !server.starts_with('[')) server = "[" + server + "]";
  std::string options = "nodev";
  for (const std::string& option : need.spec.mountOptions) options += "," + option;
  if (is_read_only(need)) options += ",ro";
  // The node retries. With `bg`, the command would succeed while the folder is still a local one.
  options += ",fg,retry=0";
  return std::vector<std::string>{"mount.nfs", server + ":" + need.spec.nfs->path,
                                  need.use.target_path, "-o", options};
}

std::vector<Call> plan_tear_down(const Use& use, const Plugin& plugin, Progress progress,
                                 bool last) {
  auto request = [&](const std::string& path) {
    return protobuf::print(csi::UndoRequest{use.handle, path});
  };
  const bool is_claim = use.driver.type == DriverType::dra;
  std::vector<Call> calls;
  const auto add = [&](const char* method, std::string bytes, Progress undoes) {
    calls.push_back({.method = method, .request = std::move(bytes), .may_fail = progress < undoes});
  };
  if (!is_claim) add("NodeUnpublishVolume", request(use.target_path), Progress::published);
  if (last && is_claim) add("NodeUnprepareResources", claim_request(use), Progress::staged);
  if (last && !staging_path(use, plugin).empty())
    add("NodeUnstageVolume", request(use.staging_path), Progress::staged);
  return calls;
}

Result<std::vector<PreparedDevice>> read_claim_response(const Use& use, const Call& call,
                                                        std::string_view response) {
  std::vector<PreparedDevice> devices;
  if (call.reaches != Progress::staged) {
    SHOAL_TRY(result_for<dra::UnprepareResponse>(use, response));
    return devices;
  }
  SHOAL_ASSIGN(const auto claim, result_for<dra::PrepareResponse>(use, response));
  for (const dra::Device& each : claim.devices) devices.push_back({each.requests, each.cdiNames});
  return devices;
}

}  // namespace shoal::plugins
