// Tests that a pod whose shim is of an older version survives an upgrade of shoald.
#include <sys/socket.h>
#include <sys/un.h>

#include <thread>

#include "node/runtime/process/runtime_fixture.hpp"
#include "node/runtime/shim_protocol/protocol.hpp"

namespace shoal::runtime {
namespace {

// Plays a shim of the first version: it refuses the fields that were added later, among them the
// image. It starts no programs.
class OlderShim {
 public:
  OlderShim(const std::string& folder, const SandboxStatus& pod) : pod_(pod) {
    std::filesystem::create_directories(folder);
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    snprintf(address.sun_path, sizeof address.sun_path, "%s/%s", folder.c_str(), shim::socket_file);
    listener_.reset(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    EXPECT_EQ(bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(listen(listener_.get(), 1), 0);
    thread_ = std::thread([this] { serve(); });
  }
  ~OlderShim() { thread_.join(); }

 private:
  // Serves one client until it disconnects or ends the pod.
  void serve() {
    shim::Fd client(accept(listener_.get(), nullptr, nullptr));
    listener_.reset();
    shim::FrameReader reader;
    char buffer[4096];
    for (ssize_t n; !ended_ && (n = read(client.get(), buffer, sizeof buffer)) > 0;) {
      reader.feed({buffer, size_t(n)});
      for (shim::Frame frame; reader.next(frame);) {
        const auto out = shim::encode_frame(frame.verb, frame.id, shim::encode(answer(frame)));
        EXPECT_EQ(write(client.get(), out.data(), out.size()), ssize_t(out.size()));
      }
    }
  }

  shim::ShimAnswer answer(const shim::Frame& frame) {
    if (frame.verb == shim::Verb::list) return {shim::AnswerCode::ok, {}, shim::encode(pod_)};
    if (frame.verb == shim::Verb::end) ended_ = true;
    if (frame.verb == shim::Verb::end) return {};
    ContainerSpec spec;
    const bool start = frame.verb == shim::Verb::start && shim::decode(frame.payload, spec);
    if (!start || !spec.image.empty()) return {shim::AnswerCode::invalid, "malformed request", {}};
    pod_.containers.push_back({.name = spec.name, .state = ContainerState::running});
    return {};
  }

  SandboxStatus pod_;
  shim::Fd listener_;
  bool ended_ = false;
  std::thread thread_;
};

class OlderShims : public RealShims {
 protected:
  // Lets the runtime find this pod, as after an upgrade.
  void upgrade(const SandboxStatus& pod) {
    runtime_.reset();
    shim_ = std::make_unique<OlderShim>(dir_ + "/pods/u/shim", pod);
    open();
  }
  static SandboxStatus pod_with(ContainerState state) {
    SandboxStatus pod;
    pod.uid = "u", pod.ready = true;
    pod.containers.push_back({.name = "other", .state = state});
    return pod;
  }
  ContainerSpec container() const {
    auto spec = shell("exit 0");
    spec.image = "web:1";
    return spec;
  }
  std::unique_ptr<OlderShim> shim_;
};

TEST_F(OlderShims, start_containers_that_need_nothing_new) {
  upgrade(pod_with(ContainerState::running));
  const auto started = start("u", container());
  EXPECT_TRUE(started.ok()) << started.to_string();
  EXPECT_EQ(list().at(0).containers.size(), 2u);
}

TEST_F(OlderShims, are_replaced_for_other_containers_when_nothing_runs_in_the_pod) {
  auto spec = container();
  spec.no_new_privileges = true;
  for (const auto state : {ContainerState::running, ContainerState::exited}) {
    upgrade(pod_with(state));
    EXPECT_TRUE(list().at(0).ready);
    EXPECT_EQ(start("u", spec).code(), Code::unavailable);
    EXPECT_EQ(list().at(0).ready, state == ContainerState::running);
    EXPECT_TRUE(remove("u").ok());
  }
  ASSERT_TRUE(run(sandbox("u")).ok());
  EXPECT_TRUE(start("u", spec).ok());
}

TEST_F(OlderShims, are_replaced_if_they_have_no_sandbox_yet) {
  upgrade({});
  EXPECT_FALSE(run(sandbox("u")).ok());
  EXPECT_TRUE(run(sandbox("u")).ok());
}

}  // namespace
}  // namespace shoal::runtime
