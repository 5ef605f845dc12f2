#pragma once
// The protocol between shoald and a pod's shim. They use the unix socket `sock` (mode 0600) in the
// shim's folder. The files that a shim writes for a later shoald use the same format.
//
// Shims keep running when shoald is upgraded, and both may be of different versions. Verbs and
// fields must never change; new fields are added at the end. Missing fields have their defaults.
// Additional fields of a status are ignored, but those of a request are refused, because it could
// not be carried out as specified. Add each new set of fields of a ContainerSpec to forms().
//
// A frame consists of: u32 size of the rest, u8 Verb, u32 id, payload. The client chooses the id of
// a request. The answer has the same verb and id, and its payload is a ShimAnswer with the result
// listed below. Events have the id 0. A frame has at most frame_bytes_max bytes.
//
//   verb            request payload                       result
//   sandbox         SandboxSpec                           text ip
//   start           ContainerSpec                         -
//   stop            text name, u32 attempt, i64 grace ns  -
//   signal          text name, u32 attempt, u32 signal    -
//   remove          text name, u32 attempt                -
//   list            -                                     SandboxStatus
//   exec            ExecRequest                           ExecResult
//   end             -                                     -   (kills everything and ends the shim)
//   exited (event)  ContainerStatus with its exit
//
// Pure. Decoders accept any input and return false if it is malformed or incomplete.

#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/shim_protocol/wire.hpp"
#include "node/runtime/spec.hpp"
#include "node/runtime/state.hpp"

namespace shoal::shim {

inline constexpr uint32_t protocol_version = 1;
inline constexpr size_t frame_bytes_max = 4 << 20;
inline constexpr size_t frame_head_bytes = 9;

enum class Verb : uint8_t {
  sandbox = 1,
  start = 2,
  stop = 3,
  signal = 4,
  remove = 5,
  list = 6,
  exec = 7,
  end = 8,
  exited = 9,
};

// The result code of a shim's answer. The client converts it to a Status.
enum class AnswerCode : uint8_t { ok = 0, not_found = 1, invalid = 2, internal = 3 };

struct Frame {
  Verb verb = Verb::list;
  uint32_t id = 0;
  std::string payload;
};

std::string encode_frame(Verb verb, uint32_t id, std::string_view payload);

// Splits a byte stream into frames. After a frame with an invalid size, broken() stays true and the
// connection must be closed.
class FrameReader {
 public:
  void feed(std::string_view bytes) { pending_ += bytes; }
  bool next(Frame& frame);
  bool broken() const { return broken_; }

 private:
  std::string pending_;
  bool broken_ = false;
};

struct ContainerRef {
  std::string name;
  uint32_t attempt = 0;
  int64_t argument = 0;  // the grace period in nanoseconds, or the signal
};

struct ExecRequest {
  std::string name;
  uint32_t attempt = 0;
  std::vector<std::string> command;
  int64_t timeout_ns = 0;
};

// The answer of a shim to a request that it cannot decode, for example because it is older.
inline constexpr const char* malformed_request = "malformed request";

// Encodes a specification for shims of all versions that can start the container as specified, for
// the newest version first. An older version is left out if it does not know a field that the
// specification sets, unless the field only affects what the status displays.
std::vector<std::string> forms(const runtime::ContainerSpec& spec);

std::string encode(const runtime::SandboxSpec& spec);
std::string encode(const runtime::ContainerSpec& spec);
std::string encode(const runtime::ContainerStatus& status);
std::string encode(const runtime::SandboxStatus& status);
std::string encode(const runtime::ExecResult& result);
std::string encode(const ContainerRef& ref);
std::string encode(const ExecRequest& request);

bool decode(std::string_view in, runtime::SandboxSpec& spec);
bool decode(std::string_view in, runtime::ContainerSpec& spec);
bool decode(std::string_view in, runtime::ContainerStatus& status);
bool decode(std::string_view in, runtime::SandboxStatus& status);
bool decode(std::string_view in, runtime::ExecResult& result);
bool decode(std::string_view in, ContainerRef& ref);
bool decode(std::string_view in, ExecRequest& request);

// The payload of an answer: code, message, result.
struct ShimAnswer {
  AnswerCode code = AnswerCode::ok;
  std::string message;
  std::string result;
};
std::string encode(const ShimAnswer& answer);
bool decode(std::string_view in, ShimAnswer& answer);

// Files in the shim's folder.
inline constexpr const char* socket_file = "sock";
inline constexpr const char* sandbox_file = "sandbox";  // a SandboxStatus without containers
inline constexpr const char* identity_file = "shim";    // "<pid> <start time>\n" of the shim
// "app.3.started" and "app.3.exit" contain a ContainerStatus each. "app.3.message" is the
// termination message that the container writes.
std::string record_file(std::string_view name, uint32_t attempt, std::string_view suffix);

}  // namespace shoal::shim
