#include "tools/machines/install/creation.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/install/creation_steps.hpp"
#include "tools/machines/install/rules/machine_facts.hpp"

namespace shoal::install {
namespace {

// Plays all machines, and notes in the file `steps` which token each one gets.
constexpr std::string_view fake_ssh = R"sh(#!/bin/sh
cd "${0%/*}"
for word; do host=$last; last=$word; done
case $last in
  *'exec cat'*) echo shoal-output: 0; exec cat > /dev/null ;;
  *os-release*) cat $host ;;
  *'copy differs'*) cat > got; printf '%s ' $host:$(dpkg-deb -f got Architecture) >> steps ;;
  *sha256sum*) exit 1 ;;
  *--control-list*) cat $host.deb ;;
  *'shoal doctor'*) echo '{"findings":[]}' ;;
  *--check-only*) ! grep shoal: refusal >&2 ;;
  *'shoald --help'*) test ! -e old ;;
  *'shoal init'*external-address=203.0.113.9*) printf 'nat ' >> steps; exit 1 ;;
  *'shoal init'*) echo '{"join":"10.0.0.97:7443","token":"node","tokenId":"1"}' ;;
  *'shoal status'*) cat status ;;
  *'shoal upgrade status'*) cat upgrade ;;
  *'token create --role worker'*) echo '{"token":"worker","id":"2"}' ;;
  *'token create --role node --pin 6262'*) echo '{"token":"node-b","id":"3"}' ;;
  *'token create --role witness --pin 6464'*) echo '{"token":"witness-d","id":"4"}' ;;
  *'backup restore'*'PWD/restore-trial'*) ! grep shoal: refusal >&2 ;;
  *'backup restore'*) printf 'restore ' >> steps ;;
  *'-e identity/members ] ||'*) [ ! -e members ] || base64 -w 0 members ;;
  *before-restore*) printf 'stop ' >> steps ;;
  *'touch '*network-untested*) touch untested ;;
  *'test -e '*network-untested*) test -e untested ;;
  *'rm -f '*network-untested*) rm untested ;;
  *'vxlan = true'*) printf 'vxlan-%s ' $host >> steps ;;
  *'token revoke'*) printf 'revoke ' >> steps ;;
  *'shoal join'*) printf '%s ' "$host=$(cat)" >> steps; echo '{"worker":true}' ;;
  *'shoal kubeconfig'*) printf done >> steps; exit 1 ;;
  ?) cat config 2> /dev/null; printf 'hostname 10.0.0.%d\n' "'$last" ;;
esac
)sh";

// The machine a has the address 10.0.0.97, and so on.
struct CreationTest : ::testing::Test {
  void SetUp() override {
    ASSERT_TRUE(mkdtemp(folder.data()));
    write("ssh", fake_ssh);
    std::filesystem::permissions(folder + "/ssh", std::filesystem::perms::owner_all);
    setenv("PATH", (folder + ":" + path).c_str(), 1);
    request.packages = {build("given.deb", "amd64")};
    request.kubeconfig = folder + "/kubeconfig";
    for (const char name : std::string("abcde")) set_machine(name, "");
  }
  void TearDown() override {
    setenv("PATH", path.c_str(), 1);
    std::filesystem::remove_all(folder);
  }

  void write(const std::string& name, std::string_view text) {
    const std::filesystem::path file = folder + "/" + name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }
  std::string build(const std::string& name, const std::string& architecture, int version = 1) {
    write("files/DEBIAN/control",
          fmt::format("Package: shoal\nVersion: {}\nArchitecture: {}\nMaintainer: m\nDepends: a | "
                      "b, libc6 (>= 2.34)\nDescription: d\n",
                      version, architecture));
    const auto built = remote::output_of(
        {"sh", "-ec", "cd $0; chmod -R 755 files; dpkg-deb -Znone -b files $1", folder, name});
    EXPECT_TRUE(built.ok()) << built.status().message();
    return folder + "/" + name;
  }
  void set_machine(char name, const std::string& facts) {
    write({name}, fmt::format("{}\nhost={}\naddress=10.0.0.{}/24\napt=yes\nglibc=2.36\n"
                              "architecture=amd64\nsystemd=yes\nfree-data=9000000\ninstalled=1\n",
                              facts, name, int(name)));
  }
  // Runs the real script on the files of the folder, as if shoald were down.
  void gather_facts_of_a() {
    write("shoal", "#!/bin/false\n");
    std::filesystem::permissions(folder + "/shoal", std::filesystem::perms::owner_all);
    const std::string script = std::regex_replace(
        facts_script(std::nullopt, false), std::regex("/(etc|var/lib)/shoal"), folder + "$&");
    set_machine('a', "");
    write("a", read_file(folder + "/a") + *remote::output_of({"sh", "-c", script}));
  }
  // Each word is the name of a member, followed by its role.
  void set_cluster(std::string_view words) {
    std::string nodes;
    for (const auto word : split_at(words, ' ')) {
      set_machine(word[0], fmt::format("cluster=1\nadvertise=10.0.0.{}", int(word[0])));
      nodes += fmt::format(R"(,{{"name":"{}","api":"https://10.0.0.{}:6443","role":"{}"}})",
                           word[0], int(word[0]), word.substr(1));
    }
    write("status", R"({"nodes":[)" + nodes.substr(1) + "]}");
  }
  // The pin of a member repeats its name.
  void save_members(std::string_view replicas, std::string_view witnesses = "",
                    const std::string& file = "members") {
    cluster::Members members;
    for (const char letter : std::string(replicas) + std::string(witnesses)) {
      const std::string name{letter};
      members[name] = {
          .name = name, .id = MemberId{1}, .pin = std::string(cluster::pin_bytes, letter)};
      members[name].witness = witnesses.find(letter) != witnesses.npos;
    }
    write(file, cluster::encode(members).view());
  }
  std::string create(std::string_view names, size_t workers = 0) {
    write("steps", "");
    request.destinations.clear();
    for (const char name : names) request.destinations.push_back({name});
    request.workers = workers;
    error = create_cluster(request, [](const std::string&) {}).status().message();
    return read_file(folder + "/steps");
  }
  bool error_has(std::string_view text) const { return error.find(text) != error.npos; }

  const std::string path = getenv("PATH");
  std::string folder = ::testing::TempDir() + "creation-XXXXXX";
  CreateRequest request;
  std::string error;
};

TEST_F(CreationTest, only_a_cluster_whose_network_has_never_worked_switches_to_the_tunnel) {
  const std::string status =
      R"({"nodes":[{"name":"a","role":"Leader"},{"name":"b","role":"Worker"}],
    "verdict":{"findings":[{"area":"network","state":"failed","part":"pod-isolation"}]}})";
  write("status", status);
  EXPECT_EQ(create("ab", 1), "b=worker revoke revoke vxlan-a vxlan-b done") << error;
  set_cluster("aLeader bWorker");
  write("status", status);
  EXPECT_EQ(create("ab"), "b= revoke done") << error;
}

TEST_F(CreationTest, the_workstation_must_reach_the_api_address_but_a_node_need_not) {
  using enum health::CheckState;
  health::Verdict of_node;
  for (size_t i = 0; i < std::size(cluster::area_names); ++i) of_node.add(health::Area(i), ok, "");
  of_node.add(health::Area::address, failed, "does not serve this machine");
  write("status", json::print(json::Members{{"verdict", of_node.to_json()}}));
  const auto first = remote::Machine::connect("a", {});
  ASSERT_TRUE(first.ok()) << first.status().message();
  for (const auto of_workstation : {ok, unknown, failed}) {
    CreatedCluster created;
    created.verdict.add(health::Area::address, of_workstation, "");
    EXPECT_EQ(check_created(**first, created).ok(), of_workstation == ok);
    EXPECT_EQ(created.verdict.is_healthy(), of_workstation == ok);
  }
}

TEST_F(CreationTest, only_new_machines_get_a_token) {
  set_cluster("aLeader");
  set_machine('a', "");
  EXPECT_EQ(create("abc", 1), "b=node c=worker revoke revoke done") << error;
  set_cluster("aLeader bVoter cWorker");
  EXPECT_EQ(create("abc"), "b= c= revoke done") << error;
  EXPECT_EQ(create("abcde", 1), "b= c= d=node e=worker revoke revoke done") << error;
}

TEST_F(CreationTest, a_member_without_keys_cannot_pose_as_a_new_machine) {
  request.add = true;
  save_members("a");
  for (const std::string role : {"Worker", "Witness", "Dead", "Unknown"})
    for (const char* lie : {"key=yes", "name=other"}) {
      set_cluster("aLeader c" + role);
      set_machine('c', lie);
      EXPECT_EQ(create("abc"), "revoke ") << role << " " << lie;
      EXPECT_TRUE(error_has("shoal node remove c")) << error;
    }
  // The cluster does not know the address at which ssh reaches the worker c as d.
  set_cluster("aLeader cWorker");
  EXPECT_EQ(create("ad"), "revoke ");
  EXPECT_EQ(create("ad", 1), "d=worker revoke revoke done") << error;
  EXPECT_EQ(create("acd"), "c= d=node revoke done") << error;
}

TEST_F(CreationTest, a_dead_replica_can_be_replaced) {
  request.add = true;
  set_cluster("aLeader bVoter cDead");
  save_members("abc");
  EXPECT_EQ(create("ad"), "d=node revoke done") << error;
}

TEST_F(CreationTest, an_interrupted_join_is_repeated) {
  set_cluster("aLeader bUnknown cWorker");
  save_members("ab");
  set_machine('b', "key=yes");
  set_machine('c', "key=yes");
  EXPECT_EQ(create("abc", 1), "b=worker c=worker revoke revoke done") << error;
}

TEST_F(CreationTest, after_a_restore_the_first_machine_decides_who_gets_keys) {
  set_cluster("aLeader bVoter cWorker dWitness");
  set_machine('a', "cluster=1\nadvertise=10.0.0.97\nmember=b\nmember=c\nmember=d");
  save_members("ab", "d");
  request.backup = "yesterday";
  EXPECT_EQ(create("abcd"),
            "stop stop stop stop restore b=node-b c=worker d=witness-d "
            "revoke revoke revoke revoke done")
      << error;

  EXPECT_EQ(create("abd"), "");
  EXPECT_TRUE(error_has("the node c is not named")) << error;
  request.skip_checks = true;
  set_machine('c', "cluster=1\nadvertise=10.0.0.99\nname=b");
  EXPECT_EQ(create("ac"), "stop stop restore c=node-b revoke revoke done") << error;
  request.skip_checks = false;
  set_machine('c', "cluster=1\nadvertise=10.0.0.99");
  EXPECT_EQ(create("abcde"), "");
  EXPECT_TRUE(error_has("e: it is no node")) << error;
  write("refusal", "shoal: the file is damaged");
  EXPECT_EQ(create("abcd"), "");
  EXPECT_TRUE(error_has("damaged") && error_has("No machine was changed")) << error;
}

TEST_F(CreationTest, each_machine_gets_the_package_of_its_architecture) {
  set_cluster("aLeader");
  set_machine('b', "installed=0\narchitecture=arm64");
  set_machine('c', "installed=0\nglibc=2.31");
  EXPECT_EQ(create("abc"), "");
  EXPECT_TRUE(error_has("b: it needs a package for arm64 of version 1") &&
              error_has("c: it has glibc 2.31, but the package needs 2.34"))
      << error;
  request.packages.push_back(build("other.deb", "arm64", 2));
  EXPECT_EQ(create("ab"), "");
  EXPECT_TRUE(error_has("name packages of one version")) << error;
  build("other.deb", "amd64");
  EXPECT_EQ(create("ab"), "");
  EXPECT_TRUE(error_has("a second package for amd64")) << error;
  build("other.deb", "arm64");
  EXPECT_EQ(create("ab"), "b:arm64 b=node revoke done") << error;

  request.packages.clear();
  const auto before = std::filesystem::current_path();
  std::filesystem::current_path(folder);
  build("shoal_arm64.deb", "arm64", 2);
  EXPECT_EQ(create("ab"), "");
  build("shoal_arm64.deb", "arm64");
  EXPECT_EQ(create("ab"), "b:arm64 b=node revoke done") << error;
  std::filesystem::current_path(before);
}

TEST_F(CreationTest, a_package_is_copied_from_a_replica_but_not_from_a_worker) {
  request.add = true;
  request.packages.clear();
  build("b.deb", "arm64");
  const auto add_c_to = [&](const char* members) {
    set_cluster(members);
    set_machine('b', "cluster=1\nadvertise=10.0.0.98\narchitecture=arm64");
    set_machine('c', "installed=0\narchitecture=arm64");
    return create("abc");
  };
  EXPECT_EQ(add_c_to("aLeader bVoter"), "c:arm64 b= c=node revoke done") << error;
  EXPECT_EQ(add_c_to("aLeader bWorker"), "");
  EXPECT_EQ(add_c_to("aLeader bVoter dWorker"), "");  // d could pose as b
}

TEST_F(CreationTest, the_first_machine_also_needs_a_replica_to_provide_the_package) {
  request.add = true;
  request.packages.clear();
  build("a.deb", "amd64");
  set_cluster("aLeader bVoter");
  set_machine('c', "installed=0");
  save_members("ab");
  EXPECT_EQ(create("ac"), "c:amd64 c=node revoke done") << error;
  save_members("b", "a");
  EXPECT_EQ(create("ac"), "");
  save_members("b");
  EXPECT_EQ(create("ac"), "");
}

TEST_F(CreationTest, add_founds_no_cluster) {
  set_cluster("aLeader");
  set_machine('a', "");
  request.add = true;
  EXPECT_EQ(create("ab"), "");
  EXPECT_TRUE(error_has("a: it is no node")) << error;
}

TEST_F(CreationTest, a_node_without_its_data_founds_no_cluster) {
  for (const std::string trace : {"var/lib/shoal-setup/member", "var/lib/shoal-cluster"}) {
    write(trace, "");
    gather_facts_of_a();
    EXPECT_EQ(create("a"), "");
    EXPECT_TRUE(error_has("mount it") && error_has(trace)) << error;
    std::filesystem::remove(folder + "/" + trace);
  }
  write("var/lib/shoal-setup/complete", "");  // an interrupted `shoal init` leaves this
  gather_facts_of_a();
  EXPECT_EQ(create("a"), "revoke done") << error;
}

TEST_F(CreationTest, a_node_that_is_down_gets_new_machines_only_if_all_members_are_named) {
  set_cluster("aLeader");
  write("var/lib/shoal/VERSION", "");
  write("var/lib/shoal/identity/cluster", "1");
  gather_facts_of_a();  // it has just founded or restored its cluster
  EXPECT_EQ(create("ab"), "b=node revoke done") << error;

  set_cluster("aLeader cVoter");
  save_members("ac", "", "var/lib/shoal/identity/members");
  gather_facts_of_a();
  EXPECT_EQ(create("ab"), "");
  EXPECT_TRUE(error_has("also has the node c") && error_has("No machine was changed")) << error;
  EXPECT_EQ(create("abc"), "b=node c= revoke done") << error;
}

TEST_F(CreationTest, members_that_the_facts_omit_also_need_add) {
  set_cluster("aLeader cVoter");
  EXPECT_EQ(create("ab"), "revoke ");
  EXPECT_TRUE(error_has("also has the node c")) << error;
  request.add = true;
  EXPECT_EQ(create("ab"), "b=node revoke done") << error;
}

TEST_F(CreationTest, a_machine_behind_nat_is_told_the_public_address_of_ssh) {
  const auto is_told = [&](const std::string& config) {
    write("config", "hostname 203.0.113.9\n" + config);
    return create("a").find("nat") != std::string::npos;
  };
  EXPECT_TRUE(is_told("port 22\n")) << error;
  EXPECT_FALSE(is_told("port 2222\n"));
  EXPECT_FALSE(is_told("port 22\nproxyjump gate\n"));
  write("old", "");
  EXPECT_FALSE(is_told("port 22\n"));
}

TEST_F(CreationTest, other_settings_of_the_cluster_are_refused_before_any_change) {
  set_cluster("aLeader");
  request.init_words = {"--api-address=other.example.com"};
  EXPECT_EQ(create("ab"), "b=node revoke done") << error;
  write("refusal", "shoal: another address");
  EXPECT_EQ(create("ab"), "");
  EXPECT_EQ(error, "a: another address\nNo machine was changed");
}

TEST_F(CreationTest, a_running_cluster_is_encrypted_only_from_feature_level_3) {
  set_cluster("aLeader");
  request.cluster_settings = {{"encrypt", "true"}};
  write("upgrade", R"({"level":2})");
  EXPECT_EQ(create("a"), "");
  EXPECT_TRUE(error_has("encryption needs feature level 3")) << error;
  write("upgrade", R"({"level":3})");
  EXPECT_NE(create("a"), "") << error;
}

}  // namespace
}  // namespace shoal::install
