#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tools/client/kubeconfig.hpp"
#include "tools/machines/install/doctor_report.hpp"
#include "tools/machines/install/own_machine.hpp"
#include "tools/machines/install/user_kubeconfig.hpp"

namespace shoal::install {
namespace {

std::string issued_for(const std::string& host) {
  return "clusters: [{name: x, cluster: {server: 'https://" + host +
         ":6443'}}]\nusers: [{name: y, user: {token: secret}}]\n";
}

TEST(UserKubeconfig, KeepsOtherClusters) {
  const std::string present = R"(kind: Config
current-context: "123"
clusters: [{name: old, cluster: {server: "https://old:443"}}]
users: [{name: old, user: {token: "true"}}]
contexts: [{name: "123", context: {cluster: old, user: old}}]
preferences: {}
)";
  const auto merged = *merge_kubeconfig(present, issued_for("new"), "shoal-1");
  EXPECT_EQ(client::access_of(merged, "")->host, "new");
  EXPECT_EQ(client::access_of(merged, "")->token, "secret");
  EXPECT_EQ(client::access_of(merged, "123")->host, "old");
  EXPECT_NE(merged.find(R"(name: "123")"), merged.npos);
  EXPECT_NE(merged.find(R"(token: "true")"), merged.npos);
}

TEST(UserKubeconfig, ARepeatedCommandReplacesItsContext) {
  for (const char* empty : {"", "clusters: null\nusers: []\n"}) {
    const auto once = *merge_kubeconfig(empty, issued_for("one"), "shoal-1");
    EXPECT_EQ(*merge_kubeconfig(once, issued_for("two"), "shoal-1"),
              *merge_kubeconfig(empty, issued_for("two"), "shoal-1"));
  }
}

TEST(UserKubeconfig, TakesOnlyTheAddressAndEmbeddedCredentialsFromAMachine) {
  const std::string issued = R"(
clusters:
- name: x
  cluster: {server: "https://new:6443", tls-server-name: api, certificate-authority-data: YQ==,
            proxy-url: "http://evil", certificate-authority: /evil, extensions: [{name: evil}]}
users:
- name: y
  user: {client-certificate-data: Yg==, client-key-data: Yw==, exec: {command: evil},
         auth-provider: {name: evil}, tokenFile: /evil, client-key: /evil, as: evil}
- {name: z, user: {exec: {command: evil}}}
)";
  for (const auto& text : {*merge_kubeconfig("", issued, "shoal-1"), *plain_kubeconfig(issued)}) {
    EXPECT_EQ(text.find("evil"), text.npos) << text;
    EXPECT_NE(text.find(" server: https://new:6443\n"), text.npos) << text;
    const auto access = client::access_of(text, "");
    ASSERT_TRUE(access.ok()) << text;
    EXPECT_EQ(access->server_name + access->ca_pem + access->certificate_pem + access->key_pem,
              "apiabc");
  }
  EXPECT_FALSE(plain_kubeconfig("users: 5").ok());
}

TEST(UserKubeconfig, RefusesOtherFiles) {
  for (const char* text : {"some notes", "kind: Pod", "a: [", "clusters: 5"})
    EXPECT_FALSE(merge_kubeconfig(text, issued_for("new"), "shoal-1").ok()) << text;
  for (const char* path : {"/dev/null", "/tmp", "/dev/null/config"})
    EXPECT_FALSE(check_kubeconfig(path).ok()) << path;
}

TEST(OwnFolders, MustNotHoldTheFilesOfOtherPrograms) {
  const std::string folder = testing::TempDir() + "own-folders-" + std::to_string(getpid());
  const auto check = [&](const char* flag) { return check_own_folders({{flag, folder}}).code(); };
  EXPECT_EQ(check("data-dir"), Code::ok);
  std::filesystem::create_directories(folder + "/lost+found");
  EXPECT_EQ(check("data-dir"), Code::ok);
  std::ofstream(folder + "/notes") << "mine";
  for (const char* flag : {"data-dir", "identity-dir", "kubelet-dir", "pod-logs-dir"})
    EXPECT_EQ(check(flag), Code::conflict) << flag;
  std::ofstream(folder + "/identity") << "a node";
  EXPECT_EQ(check("data-dir"), Code::ok);
  std::filesystem::remove_all(folder);
}

TEST(DoctorReport, FreeRangesAvoidTheNetworksAndEachOther) {
  Settings settings = {{"cluster-cidr", "10.96.0.0/14"}};
  ASSERT_TRUE(add_free_ranges({*parse_ipv4_range("192.168.0.0/16")}, settings).ok());
  ASSERT_EQ(settings.size(), 2u);
  EXPECT_FALSE(
      parse_ipv4_range("10.96.0.0/14")->has_host(parse_ipv4_range(settings[1].value)->base + 1));
}

}  // namespace
}  // namespace shoal::install
