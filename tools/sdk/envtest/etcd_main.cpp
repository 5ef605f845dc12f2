// etcd for test environments. It stores nothing: it answers the health check of envtest, and tells
// the program kube-apiserver beside it where shoald keeps its data.

#include <sys/stat.h>

#include <cstdlib>

#include "tools/sdk/envtest/api_server.hpp"
#include "tools/sdk/envtest/plain_http.hpp"
#include "tools/sdk/envtest/program.hpp"

namespace shoal::envtest {
namespace {

constexpr std::string_view etcd_introduction =
    R"(etcd for test environments that start a kube-apiserver, such as envtest of controller-runtime

This program belongs to shoal. It is not etcd, and stores nothing itself: the program kube-apiserver
in this folder asks it for the data directory, and keeps the objects there. For how to use both, see
docs/how-to/testing-operators.md in the repository of shoal.

  etcd --listen-client-urls http://127.0.0.1:2379 --data-dir FOLDER

)";

constexpr Flag etcd_used[] = {
    {"advertise-client-urls", "URL", "the same as --listen-client-urls"},
    {"data-dir", "FOLDER", "where kube-apiserver keeps its data (default: default.etcd)"},
    {"help", "", "print this text"},
    {"listen-client-urls", "URL", "the address of this program (default: http://localhost:2379)"},
    {"listen-peer-urls", "URL", "not opened, because there are no other members"},
    {"unsafe-no-fsync", "", "do not wait for the disk; a crash of the machine can lose all data"},
};

// These flags request encryption or authentication, so they must not be ignored.
constexpr std::string_view etcd_refused = R"(
auto-tls cert-file client-cert-allowed-hostname client-cert-auth client-crl-file config-file
key-file trusted-ca-file
)";

constexpr FlagTable etcd_flags = {"etcd", etcd_used, "", "", etcd_refused, true};

std::string given_or(std::string value, const char* otherwise) {
  return value.empty() ? otherwise : value;
}

Result<std::string> data_dir_of(const CommandLine& given) {
  std::string folder = given_or(given.get("data-dir"), "default.etcd");
  if (folder[0] != '/') {
    char* here = ::realpath(".", nullptr);
    folder = std::string(here ? here : "") + "/" + folder;
    std::free(here);
  }
  struct stat member{};
  if (::stat((folder + "/member").c_str(), &member) == 0)
    return Status(Code::conflict, "--data-dir: " + folder + " contains data of the real etcd");
  return folder;
}

Status run_etcd(const CommandLine& given) {
  SHOAL_ASSIGN(auto data_dir, data_dir_of(given));
  SHOAL_ASSIGN(auto address, parse_http_address(given_or(given.get("listen-client-urls"),
                                                         "http://localhost:2379")));
  const std::string facts = encode({data_dir, given.get("unsafe-no-fsync") == "true"});
  return serve_http(address, [&](std::string_view path) -> std::string {
    if (path == "/health") return R"({"health":"true","reason":""})";
    return path == etcd_answer_path ? facts : "";
  });
}

}  // namespace
}  // namespace shoal::envtest

int main(int argc, char** argv) {
  using namespace shoal::envtest;
  return run_program({etcd_flags, etcd_introduction, run_etcd}, argc, argv);
}
