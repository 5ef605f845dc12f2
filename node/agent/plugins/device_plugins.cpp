#include "node/agent/plugins/device_plugins.hpp"

#include <filesystem>

#include "actors/net/http/grpc/grpc_server.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::plugins {
namespace {

constexpr const char* devices_record = "devices";
constexpr size_t devices_record_bytes_max = 256 << 20;
constexpr size_t plugin_error_bytes_max = 1024;  // errors end up in Events

template <class Response>
Task<Result<Response>> call_plugin(const Jobs& jobs, std::string socket, std::string method,
                                   std::string request) {
  auto response = co_await jobs.call_for<Response>(socket, device_service + method, request,
                                                   device_call_timeout);
  if (response.ok()) co_return std::move(response);
  const std::string why = response.status().message().substr(0, plugin_error_bytes_max);
  co_return Status(Code::invalid, method + ": " + json::repair_utf8(why));
}

Task<Result<DeviceGrant>> order_devices(const Jobs& jobs, std::string socket, bool has_preference,
                                        Uid pod, DeviceOrder order) {
  using namespace device_plugin;
  DeviceChoice preference, choice;
  if (has_preference && order.reusable.size() < order.count) {
    const std::string request = protobuf::print(order.preference_request());
    SHOAL_CO_ASSIGN(preference, co_await call_plugin<DeviceChoice>(
                                    jobs, socket, "GetPreferredAllocation", request));
  }
  DeviceGrant grant{pod, order.container, order.resource, order.choose(preference)};
  choice.containers.emplace_back().ids = grant.ids;
  SHOAL_CO_ASSIGN(const auto response, co_await call_plugin<AllocateResponse>(
                                           jobs, socket, "Allocate", protobuf::print(choice)));
  if (response.containers.empty())
    co_return Status(Code::invalid, "Allocate: the answer names no container");
  grant.allocation = response.containers.front();
  co_return std::move(grant);
}

// Takes the socket of each plugin, and the encoded request for it.
Task<Status> prepare_start(const Jobs& jobs, runtime::Pairs calls) {
  for (const auto& call : calls)
    SHOAL_CO_TRY(co_await call_plugin<device_plugin::Empty>(jobs, call.first, "PreStartContainer",
                                                            call.second));
  co_return Status();
}

Status plugin_missing(const std::string& resource, Code code) {
  return {code, "the device plugin for " + resource + " is not registered on this node"};
}

}  // namespace

DevicePlugins::DevicePlugins(std::shared_ptr<IoLoop> loop, Folders folders,
                             std::function<void()> wake)
    : loop_(std::move(loop)), folders_(std::move(folders)), wake_(std::move(wake)) {}

DevicePlugins::~DevicePlugins() = default;

void DevicePlugins::start(MonoTime now) {
  const std::string record = folders_.records() + "/" + devices_record;
  const std::string bytes = shim::read_file(record, devices_record_bytes_max);
  if (auto checkpoint = decode_devices(bytes); checkpoint.ok())
    saved_ = checkpoint_ = std::move(*checkpoint);
  else if (!bytes.empty())
    log_error("driver_record_damaged", {{"file", record}});
  for (const auto& [name, resource] : checkpoint_.resources) {
    links_[name].healthy_until = now + plugin_return_wait;
    const Lock lock(mutex_);
    resources_.insert(name);
  }
  // Some plugins wait for a new kubelet.sock, and others for the removal of their own socket.
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator at(folders_.device_plugins(), error), end;
       !error && at != end; at.increment(error))
    if (at->is_socket(ignored)) std::filesystem::remove(at->path(), ignored);
  auto server = http::GrpcServer::listen(
      loop_, folders_.device_plugins() + "/kubelet.sock",
      [this](const std::string& method, const std::string& request) -> http::GrpcAnswer {
        if (method != "/v1beta1.Registration/Register")
          return {http::GrpcCode::unimplemented, "this socket only registers device plugins"};
        const Status status = accept(request);
        return {status.ok() ? http::GrpcCode::ok : http::GrpcCode::invalid_argument,
                status.message()};
      });
  if (server.ok())
    server_ = std::move(*server);
  else
    log_error("device_plugins_unavailable", {{"error", server.status().message()}});
}

// Runs on the loop.
Status DevicePlugins::accept(const std::string& request) {
  SHOAL_ASSIGN(const auto parsed, protobuf::parse<device_plugin::RegisterRequest>(request));
  SHOAL_ASSIGN(const auto plugin, read_registration(parsed));
  return add(plugin.resource, folders_.device_plugins() + "/" + plugin.socket_name);
}

Status DevicePlugins::add(const std::string& resource, const std::string& socket) {
  Lock lock(mutex_);
  if (!resources_.contains(resource) && resources_.size() >= device_resources_max)
    return {Code::invalid, "this node has too many resources of device plugins"};
  resources_.insert(resource);
  registered_[resource] = socket;
  wake_();
  return {};
}

Status DevicePlugins::update(MonoTime now) {
  Lock lock(mutex_);
  const auto registered = std::exchange(registered_, {});
  lock.unlock();
  for (const auto& [resource, socket] : registered) {
    log_info("device_plugin_registered", {{"resource", resource}, {"socket", socket}});
    Link& link = links_[resource];
    link.watch = std::make_unique<DeviceWatch>(loop_, socket, wake_);
    link.listed = false;
  }
  for (auto& [resource, link] : links_) follow(resource, link, now);
  if (checkpoint_ == saved_) return {};
  if (!shim::write_record(folders_.records(), devices_record, encode_devices(checkpoint_), true))
    return {Code::unavailable, shim::with_errno(folders_.records())};
  saved_ = checkpoint_;
  return {};
}

void DevicePlugins::follow(const std::string& resource, Link& link, MonoTime now) {
  DeviceCheckpoint::Resource& known = checkpoint_.resources[resource];
  if (link.watch) {
    auto state = link.watch->state();
    link.has_preference = state.has_preference;
    link.listed = state.devices && !state.ended;
    if (state.devices) known = {std::move(*state.devices), state.pre_start};
    if (!state.ended) return;
    log_warning("device_plugin_gone", {{"resource", resource}, {"reason", *state.ended}});
    link.watch.reset();
    link.healthy_until = now;
  }
  if (now < link.healthy_until) return;
  for (auto& [id, healthy] : known.devices) healthy = false;
  if (now >= link.healthy_until + lost_devices_life) known.devices.clear();
}

Status DevicePlugins::prepare(Jobs& jobs, const core::Pod& pod, Prepared& prepared, MonoTime now) {
  const Uid& uid = pod.metadata.uid;
  const auto order = saved_.next_order(pod);
  if (!order) {
    for (const DeviceGrant& grant : saved_.grants) {
      if (grant.pod != uid) continue;
      prepared.allocations.emplace(grant.container, grant.allocation);
      if (saved_.resources[grant.resource].pre_start) prepared.pre_start.insert(grant.container);
    }
    return {};
  }
  const Link& link = links_[order->resource];
  if (!link.listed) return plugin_missing(order->resource, Code::timeout);
  if (!order->is_possible())
    return {Code::timeout, "too few healthy devices of " + order->resource + " are free"};
  Failure& failure = failures_[uid];
  // Allocations run one at a time, each after the previous one is saved. No device is therefore
  // granted twice.
  if (!link.allocating && checkpoint_.grants == saved_.grants && now >= failure.retry_at)
    allocate(jobs, uid, *order, now);
  if (!failure.status.ok()) return failure.status;
  return {Code::timeout, "waiting for the device plugin for " + order->resource};
}

void DevicePlugins::allocate(Jobs& jobs, const Uid& pod, const DeviceOrder& order, MonoTime now) {
  const auto finish = [this, pod, now, resource = order.resource](Result<DeviceGrant> grant) {
    links_[resource].allocating = false;
    const auto found = failures_.find(pod);
    if (found == failures_.end()) return;  // the pod was released
    if (grant.ok()) {
      failures_.erase(found);
      return checkpoint_.grants.push_back(std::move(*grant));
    }
    const Duration backoff = next_backoff(retry_min, retry_max, found->second.backoff);
    found->second = {grant.status(), now + backoff, backoff};
  };
  Link& link = links_[order.resource];
  link.allocating = true;
  jobs.start(order_devices(jobs, link.watch->socket(), link.has_preference, pod, order), finish);
}

void DevicePlugins::before_start(Jobs& jobs, const StartRequest& request) const {
  runtime::Pairs calls;
  for (const DeviceGrant& grant : saved_.grants) {
    if (grant.pod != request.pod || grant.container != request.container) continue;
    if (!saved_.resources.at(grant.resource).pre_start) continue;
    const Link& link = links_.at(grant.resource);
    if (!link.listed)
      return request.reply.answer(plugin_missing(grant.resource, Code::unavailable));
    calls.emplace_back(link.watch->socket(), protobuf::print(device_plugin::DeviceIds{grant.ids}));
  }
  jobs.start(prepare_start(jobs, std::move(calls)), [reply = request.reply](const Status& status) {
    reply.answer(status.ok() ? Result<Done>(Done{}) : status);
  });
}

void DevicePlugins::release(const Uid& pod) {
  failures_.erase(pod);
  if (std::erase_if(checkpoint_.grants, [&](const auto& each) { return each.pod == pod; }) > 0)
    wake_();
}

std::set<Uid> DevicePlugins::pods() const {
  std::set<Uid> all;
  for (const DeviceGrant& grant : checkpoint_.grants) all.insert(grant.pod);
  for (const auto& [pod, failure] : failures_) all.insert(pod);
  return all;
}

}  // namespace shoal::plugins
