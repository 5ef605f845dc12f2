// Tests shims and clients that are of another version, or hostile.
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <thread>

#include "node/runtime/process/runtime_fixture.hpp"
#include "node/runtime/process/shim_link.hpp"

namespace shoal::runtime {
namespace {

// Plays a shim that is too old for every spec. It reports `pod`, and the exits of its containers.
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
    Fd client(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    listener_.reset();
    shim::FrameReader reader;
    char buffer[4096];
    for (ssize_t n; !ended_ && (n = read(client.get(), buffer, sizeof buffer)) > 0;) {
      reader.feed({buffer, size_t(n)});
      for (std::string message; reader.next(message);) {
        shim::Request request;
        EXPECT_TRUE(shim::decode(message, request));
        std::string out;
        for (const ContainerStatus& each : pod_.containers)
          if (each.state == ContainerState::exited)
            out += shim::frame_of(shim::encode(shim::Response{.content = each}));
        out += shim::frame_of(shim::encode(answer(request)));
        EXPECT_EQ(write(client.get(), out.data(), out.size()), ssize_t(out.size()));
      }
    }
  }

  shim::Response answer(const shim::Request& request) {
    if (std::holds_alternative<shim::List>(request.call))
      return {.id = request.id, .content = pod_};
    ended_ = std::holds_alternative<shim::End>(request.call);
    return {request.id, ended_ ? shim::AnswerCode::ok : shim::AnswerCode::unsupported};
  }

  SandboxStatus pod_;
  Fd listener_;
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
    pod.uid = "u";
    pod.ready = true;
    pod.containers.push_back({.name = "other", .state = state});
    return pod;
  }
  std::unique_ptr<OlderShim> shim_;
};

TEST_F(OlderShims, are_replaced_when_nothing_runs_in_the_pod) {
  const auto spec = shell("exit 0");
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

TEST_F(OlderShims, cannot_report_another_pod_or_a_path_as_a_name) {
  SandboxStatus pod = pod_with(ContainerState::exited);
  pod.uid = "victim";
  pod.containers.insert(pod.containers.begin(), {.name = "../x", .state = ContainerState::exited});
  upgrade(pod);
  EXPECT_TRUE(list().empty());
  EXPECT_EQ(exit_of("other").code, 0);
  EXPECT_EQ(exit_of("../x", 0, 0s).code, -1);
  EXPECT_TRUE(remove("u").ok());
}

TEST_F(RealShims, a_shim_refuses_what_it_cannot_carry_out_safely_and_keeps_its_pod) {
  ASSERT_TRUE(run(sandbox("u")).ok());
  ShimLink link("u");
  ASSERT_TRUE(link.connect(dir_ + "/pods/u/shim"));
  const auto code_of = [&](shim::Call call) {
    std::optional<Code> code;
    link.ask(call, MonoTime::max(), [&](const auto& answer) { code = answer.status().code(); });
    pollfd readable{link.fd(), POLLIN};
    while (link.transfer([](const auto&) {}) && !code && poll(&readable, 1, 20'000) > 0) {
    }
    return code;
  };
  const std::string garbage = shim::frame_of(std::string(64, '\xff'));
  ASSERT_EQ(write(link.fd(), garbage.data(), garbage.size()), ssize_t(garbage.size()));
  EXPECT_EQ(code_of(shim::Start{shim::spec_version + 1, shell("true")}), Code::method_not_allowed);
  EXPECT_EQ(code_of(shim::Start{shim::spec_version, shell("true", "../x")}), Code::invalid);
  ContainerSpec unknown = shell("true");
  unknown.seccomp.type = SecurityProfile::Type{7};
  EXPECT_EQ(code_of(shim::Start{shim::spec_version, unknown}), Code::method_not_allowed);
  EXPECT_TRUE(list().at(0).containers.empty());
  EXPECT_EQ(code_of(shim::Start{shim::spec_version, shell("true")}), Code::ok);
}

}  // namespace
}  // namespace shoal::runtime
