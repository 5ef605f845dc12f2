#include "node/agent/plugins/device_watch.hpp"

#include "actors/net/http/grpc/grpc.hpp"
#include "actors/runtime/tasks/waits.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::plugins {
namespace {

constexpr Duration plugin_start_wait = std::chrono::seconds(10);
constexpr Duration plugin_start_poll = std::chrono::milliseconds(200);
constexpr Duration stream_life = std::chrono::hours(24 * 365 * 100);
constexpr size_t device_list_bytes_max = 4 << 20;  // the default of gRPC

Status status_of(const Result<http::GrpcAnswer>& answer) {
  SHOAL_TRY(answer);
  return answer->code == http::GrpcCode::ok ? Status() : Status(Code::unavailable, answer->error);
}

}  // namespace

DeviceWatch::DeviceWatch(std::shared_ptr<IoLoop> loop, std::string socket,
                         std::function<void()> wake)
    : loop_(std::move(loop)), socket_(std::move(socket)), wake_(std::move(wake)) {
  task_.start(follow(), [this](const Status& end) {
    change([&](State& state) { state.ended = end.ok() ? "the stream ended" : end.message(); });
  });
}

DeviceWatch::State DeviceWatch::state() const {
  Lock lock(mutex_);
  return state_;
}

void DeviceWatch::change(const std::function<void(State&)>& edit) {
  Lock lock(mutex_);
  edit(state_);
  wake_();
}

Task<Status> DeviceWatch::read_options() {
  const http::GrpcCall call{.host = socket_,
                            .method = std::string(device_service) + "GetDevicePluginOptions",
                            .timeout = plugin_start_wait,
                            .answer_bytes_max = device_list_bytes_max};
  const MonoTime deadline = loop_->now() + plugin_start_wait;
  auto answer = co_await http::call_grpc(loop_, call);
  // A plugin may register before it listens.
  while (answer.status().code() == Code::not_found && loop_->now() < deadline) {
    co_await pause_for(loop_, plugin_start_poll);
    answer = co_await http::call_grpc(loop_, call);
  }
  SHOAL_CO_TRY(status_of(answer));
  SHOAL_CO_ASSIGN(const auto options, protobuf::parse<device_plugin::Options>(answer->response));
  change([&options](State& state) {
    state.pre_start = options.preStart;
    state.has_preference = options.hasPreference;
  });
  co_return Status();
}

Task<Status> DeviceWatch::follow() {
  SHOAL_CO_TRY(co_await read_options());
  http::GrpcCall call{.host = socket_,
                      .method = std::string(device_service) + "ListAndWatch",
                      .timeout = stream_life,
                      .answer_bytes_max = device_list_bytes_max};
  call.on_message = [this](const std::string& message) {
    // After a malformed list, no device is known to be healthy.
    const auto list = protobuf::parse<device_plugin::DeviceList>(message);
    const DeviceHealth devices = list.ok() ? read_device_list(list->devices) : DeviceHealth();
    change([&](State& state) { state.devices = devices; });
  };
  const auto end = co_await http::call_grpc(loop_, call);
  co_return status_of(end);
}

}  // namespace shoal::plugins
