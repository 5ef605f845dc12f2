#pragma once
// The transport between shoald and a pod's shim, whose messages are in schema/messages/shim.capnp.
// They use the unix socket `sock` (mode 0600) in the shim's folder. A frame is a little-endian size
// of 32 bits and a Cap'n Proto message of that size. The records that a shim writes for a later
// shoald are such messages without the size.
//
// Pure. Decoding accepts any input. Neither side trusts what it has decoded: the shim checks specs
// with the functions of runtime.hpp, and shoald checks states with is_plausible().

#include <string>
#include <string_view>

#include "node/runtime/shim/protocol/shim.capnp.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::shim {

inline constexpr uint32_t spec_version = 1;  // see shim.capnp
inline constexpr size_t frame_bytes_max = 4 << 20;
inline constexpr size_t answer_message_bytes_max = 8192;  // as in shim.capnp
inline constexpr size_t attempts_per_pod_max = 4 * runtime::containers_per_pod_max;

template <class T>
std::string encode(const T& value) {
  return std::string(mail::encode(value).bytes.view());
}

// Returns false if the message is malformed.
template <class T>
bool decode(std::string_view message, T& value) {
  return mail::decode(mail::Described<T>::type, {Bytes::copy(message)}, &value).ok();
}

std::string frame_of(std::string_view message);

// Splits a byte stream into messages. After a frame with an invalid size, broken() stays true and
// the connection must be closed.
class FrameReader {
 public:
  void feed(std::string_view bytes) { pending_ += bytes; }
  bool next(std::string& message);
  bool broken() const { return broken_; }

 private:
  std::string pending_;
  bool broken_ = false;
};

// Whether a correct shim of the pod `uid` could have reported this. This matters because the agent
// builds paths from the names and does arithmetic with the times.
bool is_plausible(const runtime::SandboxStatus& status, const Uid& uid);
bool is_plausible(const runtime::ContainerStatus& status);
bool is_plausible_address(std::string_view ip);

// Files in the shim's folder.
inline constexpr const char* socket_file = "sock";
inline constexpr const char* sandbox_file = "sandbox";  // a SandboxStatus without containers
inline constexpr const char* spec_file = "spec";        // the SandboxSpec
inline constexpr const char* identity_file = "shim";    // "<pid> <start time>\n" of the shim
// "app.3.started" and "app.3.exit" contain a ContainerStatus each. "app.3.message" is the
// termination message that the container writes.
std::string record_file(std::string_view name, uint32_t attempt, std::string_view suffix);

}  // namespace shoal::shim
