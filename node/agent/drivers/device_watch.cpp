#include "node/agent/drivers/device_watch.hpp"

#include "actors/net/grpc/grpc.hpp"

namespace shoal::plugins {
namespace {

constexpr Duration plugin_start_wait = std::chrono::seconds(10);
constexpr Duration stream_life = std::chrono::hours(24 * 365 * 100);
constexpr size_t device_list_bytes_max = 4 << 20;  // the default of gRPC

Status status_of(const Result<http::GrpcAnswer>& answer) {
  SHOAL_TRY(answer);
  return answer->code == http::GrpcCode::ok ? Status() : Status(Code::unavailable, answer->error);
}

}  // namespace

DeviceWatch::DeviceWatch(std::string socket, std::function<void()> wake)
    : socket_(std::move(socket)), wake_(std::move(wake)), thread_([this] {
        pthread_setname_np(pthread_self(), "shoal-devices");
        const Status end = follow();
        change([&](State& state) { state.ended = end.ok() ? "the stream ended" : end.message(); });
      }) {}

DeviceWatch::~DeviceWatch() {
  cancelled_ = true;
  thread_.join();
}

DeviceWatch::State DeviceWatch::state() const {
  std::lock_guard lock(mutex_);
  return state_;
}

void DeviceWatch::change(const std::function<void(State&)>& edit) {
  std::lock_guard lock(mutex_);
  edit(state_);
  wake_();
}

Status DeviceWatch::follow() {
  http::GrpcCall call{.host = socket_,
                      .method = std::string(device_service) + "GetDevicePluginOptions",
                      .timeout = plugin_start_wait,
                      .answer_bytes_max = device_list_bytes_max,
                      .cancelled = [this] { return cancelled_.load(); }};
  auto options = http::call_grpc(call);
  // A plugin may register before it listens.
  for (Duration left = plugin_start_wait;
       options.status().code() == Code::not_found && left > Duration::zero() && !cancelled_;
       left -= http::grpc_cancel_gap) {
    std::this_thread::sleep_for(http::grpc_cancel_gap);
    options = http::call_grpc(call);
  }
  SHOAL_TRY(status_of(options));
  change([fields = Fields(options->response)](State& state) {
    state.pre_start = fields.number(1) != 0;
    state.has_preference = fields.number(2) != 0;
  });
  call.method = std::string(device_service) + "ListAndWatch";
  call.timeout = stream_life;
  call.on_message = [this](const std::string& list) {
    change([&](State& state) { state.devices = read_device_list(list); });
  };
  return status_of(http::call_grpc(call));
}

}  // namespace shoal::plugins
