#include "tools/sdk/envtest/api_server.hpp"

#include <gtest/gtest.h>

#include "tools/sdk/envtest/plain_http.hpp"

namespace shoal::envtest {
namespace {

using Arguments = std::vector<std::string>;

// Returns the command line of shoald, or the error; each warning is on a line of its own.
std::string translated(const Arguments& arguments, bool has_certificate = true,
                       std::string_view nodes = "") {
  const auto given = read_flags(api_server_flags, arguments);
  if (!given.ok()) return given.status().message();
  const auto command = shoald_command(*given, {"/data", true}, nodes,
                                      [&](const std::string&) { return has_certificate; });
  if (!command.ok()) return command.status().message();
  std::string text;
  for (const auto& argument : command->arguments) text += (text.empty() ? "" : " ") + argument;
  for (const auto& warning : given->warnings) text += "\n" + warning;
  for (const auto& warning : command->warnings) text += "\n" + warning;
  return text;
}

constexpr const char* always =
    "--api-only --init --no-guard --name node --data-dir /data/shoal --listen-peer 127.0.0.1:0 "
    "--unsafe-no-fsync ";

TEST(ApiServer, flags_of_envtest_are_translated) {
  EXPECT_EQ(
      translated({"--allow-privileged=true", "--authorization-mode=RBAC",
                  "--bind-address=127.0.0.1", "--cert-dir=/certs", "--client-ca-file=/ca.crt",
                  "--disable-admission-plugins=ServiceAccount", "--secure-port=1234",
                  "--service-account-key-file=/sa.crt",
                  "--service-account-signing-key-file=/sa.key",
                  "--service-cluster-ip-range=10.0.0.0/24"}),
      std::string(always) +
          "--listen-api 127.0.0.1:1234 --advertise 127.0.0.1 --tls-cert-file "
          "/certs/apiserver.crt --tls-private-key-file /certs/apiserver.key --client-ca-file "
          "/ca.crt --disable-admission-plugins ServiceAccount --service-account-key-file /sa.crt "
          "--service-account-signing-key-file /sa.key --service-cluster-ip-range 10.0.0.0/24");
}

TEST(ApiServer, the_number_of_nodes_is_checked) {
  EXPECT_TRUE(translated({}, true, "0").starts_with("--api-only "));
  EXPECT_TRUE(translated({}, true, "100").starts_with("--runtime=simulated --simulated-nodes=99 "));
  for (const char* wrong : {"true", "-1", "3 ", "101", "99999999999"})
    EXPECT_TRUE(translated({}, true, wrong).starts_with("SHOAL_TEST_NODES is")) << wrong;
}

TEST(ApiServer, values_may_be_separate_arguments_and_switches_have_none) {
  EXPECT_EQ(translated({"--secure-port", "1", "--profiling", "--v", "6"}),
            std::string(always) +
                "--listen-api 0.0.0.0:1"
                " --log-level debug\n--profiling has no effect: shoal does not have this setting");
}

TEST(ApiServer, no_flag_is_ignored_silently) {
  EXPECT_EQ(translated({"--sceure-port=1"}),
            "unknown flag --sceure-port; see kube-apiserver --help");
  EXPECT_EQ(translated({"--oidc-issuer-url=https://a"}),
            "--oidc-issuer-url is not supported: shoal has nothing that does the same; see "
            "kube-apiserver --help");
  EXPECT_EQ(translated({"--secure-port"}),
            "--secure-port needs a value; see kube-apiserver --help");
  EXPECT_EQ(translated({"--authorization-mode=AlwaysAllow"}),
            "--authorization-mode: shoal only has RBAC and Node,RBAC");
  EXPECT_NE(translated({"--feature-gates=A=true"}).find("--feature-gates has no effect"),
            std::string::npos);
  EXPECT_NE(translated({"--cert-dir=/certs"}, false).find("/certs/apiserver.crt does not exist"),
            std::string::npos);
}

TEST(ApiServer, only_the_etcd_of_the_folder_answers_as_expected) {
  const auto answer = decode_etcd_answer(encode({"/tmp/a folder", true}));
  ASSERT_TRUE(answer.ok());
  EXPECT_EQ(answer->data_dir, "/tmp/a folder");
  EXPECT_TRUE(answer->unsafe_no_fsync);
  EXPECT_FALSE(decode_etcd_answer("404 page not found").ok());
}

TEST(ApiServer, addresses_are_plain_http) {
  EXPECT_EQ(parse_http_address("http://localhost:2379/")->ip, "127.0.0.1");
  EXPECT_EQ(parse_http_address("http://127.0.0.1:2379")->port, 2379);
  EXPECT_FALSE(parse_http_address("https://127.0.0.1:2379").ok());
  EXPECT_FALSE(parse_http_address("http://127.0.0.1").ok());
  EXPECT_FALSE(parse_http_address("http://a:1,http://b:2").ok());
}

}  // namespace
}  // namespace shoal::envtest
