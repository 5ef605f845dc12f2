#include "node/runtime/cri/messages/settings.hpp"

#include <gtest/gtest.h>

namespace shoal::runtime::cri {
namespace {

constexpr std::string_view dump_of_version_1 = R"(disabled_plugins = []
version = 2
[plugins]
  [plugins."io.containerd.grpc.v1.cri"]
    sandbox_image = "r.test/pause:3.6"
    [plugins."io.containerd.grpc.v1.cri".cni]
      bin_dir = "/usr/lib/cni"
    [plugins."io.containerd.grpc.v1.cri".containerd]
      snapshotter = "zfs"
    [plugins."io.containerd.grpc.v1.cri".registry.auths."https://old.test"]
      username = "old"
    [plugins."io.containerd.grpc.v1.cri".registry.configs."m.test".tls]
      ca_file = "/ca"
    [plugins."io.containerd.grpc.v1.cri".registry.configs."r.test".auth]
      auth = "YTpiOmM="
    [plugins."io.containerd.grpc.v1.cri".registry.configs."r.test".tls]
      insecure_skip_verify = true
    [plugins."io.containerd.grpc.v1.cri".registry.mirrors."*"]
      endpoint = ["https://m.test/v2"]
)";

constexpr std::string_view dump_of_version_2 = R"(version = 3
disabled_plugins = ['io.containerd.nri.v1.nri', 'io.containerd.grpc.v1.cri']
[plugins]
  [plugins.'io.containerd.cri.v1.images']
    snapshotter = 'native'
    [plugins.'io.containerd.cri.v1.images'.pinned_images]
      sandbox = 'r.test/pause:3.10'
    [plugins.'io.containerd.cri.v1.images'.registry.configs.'r.test:5'.auth]
      username = 'domain\'
      password = "a'b\"c\n# = ]"
  [plugins.'io.containerd.cri.v1.runtime'.containerd]
    default_runtime_name = 'crun'
    [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.crun.options]
      SystemdCgroup = true
  [plugins.'io.containerd.cri.v1.runtime'.cni]
    bin_dir = ''
    bin_dirs = ['/a', '/b, c']
    conf_dir = '/networks'
  [plugins.'io.containerd.image-verifier.v1.bindir']
    bin_dir = '/verifiers'
)";

TEST(ConfigDump, of_containerd_1) {
  const auto settings = parse_config_dump(dump_of_version_1);
  EXPECT_TRUE(settings.serves_cri);
  EXPECT_FALSE(settings.systemd_cgroups);
  EXPECT_EQ(settings.sandbox_image, "r.test/pause:3.6");
  EXPECT_EQ(settings.snapshotter, "zfs");
  EXPECT_EQ(settings.cni_plugin_dirs, std::vector<std::string>{"/usr/lib/cni"});
  EXPECT_EQ(settings.hosts_dir, "");
  EXPECT_EQ(settings.hosts_file("r.test"),
            "skip_verify = true\n[host]\n[host.\"https://m.test/v2\"]\nca = '/ca'\n");
  EXPECT_TRUE(settings.hosts_file("localhost:5").ends_with("[host.\"http://localhost:5\"]\n"));
  EXPECT_EQ(settings.login("r.test"), (RegistryLogin{"a", "b:c"}));
  EXPECT_EQ(settings.login("old.test").username, "old");
  EXPECT_EQ(settings.login("r.test:1"), RegistryLogin());
}

TEST(ConfigDump, of_containerd_2) {
  const auto settings = parse_config_dump(dump_of_version_2);
  EXPECT_FALSE(settings.serves_cri);
  EXPECT_TRUE(settings.systemd_cgroups);
  EXPECT_EQ(settings.sandbox_image, "r.test/pause:3.10");
  EXPECT_EQ(settings.snapshotter, "native");
  EXPECT_EQ(settings.cni_config_dir, "/networks");
  EXPECT_EQ(settings.cni_plugin_dirs, (std::vector<std::string>{"/a", "/b, c"}));
  EXPECT_EQ(settings.hosts_dir, "/etc/containerd/certs.d");
  EXPECT_EQ(settings.hosts_file("localhost:5"), "");
  EXPECT_EQ(settings.login("r.test:5"), (RegistryLogin{"domain\\", "a'b\"c\n# = ]"}));
}

TEST(ConfigDump, may_end_anywhere) {
  for (size_t size = 0; size < dump_of_version_2.size(); ++size) {
    const auto settings = parse_config_dump(dump_of_version_2.substr(0, size));
    EXPECT_TRUE(std::string_view("native").starts_with(settings.snapshotter)) << size;
  }
}

}  // namespace
}  // namespace shoal::runtime::cri
