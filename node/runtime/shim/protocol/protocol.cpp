#include "node/runtime/shim/protocol/protocol.hpp"

#include <algorithm>
#include <cstring>

#include "node/runtime/runtime.hpp"

namespace shoal::shim {

std::string frame_of(std::string_view message) {
  const auto size = uint32_t(message.size());
  return std::string(reinterpret_cast<const char*>(&size), sizeof size).append(message);
}

bool FrameReader::next(std::string& message) {
  uint32_t size = 0;
  if (broken_ || pending_.size() < sizeof size) return false;
  std::memcpy(&size, pending_.data(), sizeof size);
  broken_ = size == 0 || size > frame_bytes_max;
  if (broken_ || pending_.size() < sizeof size + size) return false;
  message = pending_.substr(sizeof size, size);
  pending_.erase(0, sizeof size + size);
  return true;
}

bool is_plausible(const runtime::SandboxStatus& status, const Uid& uid) {
  return status.uid == uid && status.pod_namespace.size() <= runtime::name_bytes_max &&
         status.name.size() <= runtime::name_bytes_max && is_plausible_address(status.ip) &&
         status.created >= WallTime() && status.containers.size() <= attempts_per_pod_max &&
         std::ranges::all_of(status.containers,
                             [](const auto& each) { return is_plausible(each); });
}

bool is_plausible(const runtime::ContainerStatus& status) {
  return runtime::is_file_name(status.name) &&
         std::min({status.started, status.exit.started, status.exit.finished}) >= WallTime() &&
         status.exit.message.size() <= runtime::termination_message_bytes_max;
}

bool is_plausible_address(std::string_view ip) {
  constexpr size_t address_bytes_max = 45;
  return ip.size() <= address_bytes_max && ip.find_first_not_of("0123456789abcdef.:") == ip.npos;
}

std::string record_file(std::string_view name, uint32_t attempt, std::string_view suffix) {
  std::string file(name);
  file += '.';
  file += std::to_string(attempt);
  file += '.';
  file += suffix;
  return file;
}

}  // namespace shoal::shim
