// kube-apiserver for test environments: becomes a shoald.

#include <limits.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "tools/sdk/envtest/api_server.hpp"
#include "tools/sdk/envtest/plain_http.hpp"
#include "tools/sdk/envtest/program.hpp"

namespace shoal::envtest {
namespace {

constexpr std::string_view introduction =
    R"(kube-apiserver for test environments, such as envtest of controller-runtime

This program belongs to shoal. It translates the flags below for shoald, which then serves the
Kubernetes API, version 1.37. As with the original program, no controllers run: a Deployment does
not create pods. One exception helps tests: a deleted namespace disappears after 2 s, with its
contents. With SHOAL_TEST_NODES=3 in the environment, all controllers run, and pods become ready on
three simulated nodes. README.md in the test kit says more.

  kube-apiserver --etcd-servers http://127.0.0.1:2379 --secure-port 6443 --cert-dir FOLDER

)";

constexpr Duration etcd_timeout = std::chrono::seconds(15);

Result<EtcdAnswer> ask_etcd(const std::string& url) {
  if (url.empty()) return Status(Code::invalid, "--etcd-servers is required");
  auto address = parse_http_address(url);
  if (!address.ok()) return Status(Code::invalid, "--etcd-servers: " + address.status().message());
  auto text = get_http(*address, etcd_answer_path, etcd_timeout);
  auto answer = text.ok() ? decode_etcd_answer(*text) : Result<EtcdAnswer>(text.status());
  if (answer.ok()) return answer;
  return Status(answer.status().code(),
                "--etcd-servers: start the program etcd that is in the folder of kube-apiserver; " +
                    url + ": " + answer.status().message());
}

// The shoald in the folder of this program.
std::string shoald_path() {
  char self[PATH_MAX] = {};
  if (::readlink("/proc/self/exe", self, sizeof self - 1) < 0) return "shoald";
  const std::string path = self;
  return path.substr(0, path.rfind('/') + 1) + "shoald";
}

// Returns only if shoald cannot be started.
Status run_shoald(const CommandLine& given) {
  if (given.has("version")) {
    std::puts("Kubernetes v1.37.2");
    std::exit(0);
  }
  SHOAL_ASSIGN(auto etcd, ask_etcd(given.get("etcd-servers")));
  const char* nodes = std::getenv("SHOAL_TEST_NODES");
  SHOAL_ASSIGN(auto command,
               shoald_command(given, etcd, nodes ? nodes : "", [](const std::string& path) {
                 return ::access(path.c_str(), F_OK) == 0;
               }));
  print_warnings(api_server_flags, command.warnings);
  std::string program = shoald_path();
  std::vector<char*> arguments{program.data()};
  for (auto& argument : command.arguments) arguments.push_back(argument.data());
  arguments.push_back(nullptr);
  ::execv(program.c_str(), arguments.data());
  return {Code::not_found, "cannot run " + program + ": " + std::strerror(errno)};
}

}  // namespace
}  // namespace shoal::envtest

int main(int argc, char** argv) {
  using namespace shoal::envtest;
  return run_program({api_server_flags, introduction, run_shoald}, argc, argv);
}
