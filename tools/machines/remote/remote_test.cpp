#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "schema/base/escaping.hpp"
#include "tools/machines/remote/package.hpp"

namespace shoal::remote {
namespace {

TEST(Subprocess, PassesMoreThanAPipeHolds) {
  const std::string input(1 << 20, 'x');
  const auto finished = *run_program({"sh", "-c", "tee /dev/stderr; exit 3"}, {.input = input});
  EXPECT_EQ(finished.exit_code, 3);
  EXPECT_TRUE(finished.out == input && finished.err == input);
}

TEST(Subprocess, ReportsWhyAProgramHasFailed) {
  EXPECT_EQ(run_program({"no-such-program"}).status().code(), Code::not_found);
  EXPECT_EQ(run_program({"sleep", "600"}, {.timeout = {}}).status().code(), Code::timeout);
  EXPECT_EQ(output_of({"sh", "-c", "printf 'a\\033[2J\\n' >&2; false"}).status().message(), "a[2J");
}

TEST(Ssh, AShellReadsQuotedWordsUnchanged) {
  for (const std::string word : {"", "a b", "it's", "$(id) `id` \\ \" *", "a\nb", "~", "a=b"})
    EXPECT_EQ(*output_of({"sh", "-c", "printf '[%s]' " + shell_quoted(word)}), "[" + word + "]");
}

TEST(Ssh, ADestinationCannotBeAnOption) {
  for (const char* destination : {"", "-oProxyCommand=id", "root@", "a b", "a;id"})
    EXPECT_EQ(Machine::connect(destination, {}).status().code(), Code::bad_request) << destination;
}

TEST(Ssh, ExplainsAFailedLogin) {
  EXPECT_EQ(login_error("a:22", "Try again.\nroot@a: Permission denied (password).").message(),
            "the login was refused (root@a: Permission denied (password).); check the user and the "
            "password or key, until `ssh ssh://a:22` works");
  EXPECT_EQ(login_error("a", "Host key verification failed.").message(),
            "its host key is not known; run `ssh a` to check it");
  EXPECT_EQ(login_error("a", "No route to host").code(), Code::unavailable);
}

std::set<std::string> connection_folders() {
  std::set<std::string> folders;
  for (const auto& entry : std::filesystem::directory_iterator("/tmp"))
    if (entry.path().filename().string().starts_with("shoal-ssh-")) folders.insert(entry.path());
  return folders;
}

// In each round, one of the programs that a connection runs interrupts the whole process group.
TEST(Ssh, CtrlCAtAnyStepLeavesNoFolder) {
  const std::string folder = *output_of({"sh", "-ec", R"sh(
cd "$(mktemp -d)"; mkdir all sh mktemp ssh rm
program() { printf '#!/bin/sh\n%s\n' "$2" > "$1"; chmod +x "$1"; }
program all/ssh 'exit 255'
program sh/sh 'kill -INT 0'
program mktemp/mktemp 'made=$(/bin/mktemp "$@"); kill -INT 0; echo "$made"'
program ssh/ssh 'case "$*" in *ControlMaster=yes*) kill -INT 0; esac; exit 255'
program rm/rm 'kill -INT 0; exec /bin/rm "$@"'
printf %s "$PWD")sh"});
  const auto connect = [&](const std::string& step) {
    setpgid(0, 0);
    signal(SIGINT, SIG_DFL);
    setenv("PATH", (folder + "/" + step + ":" + folder + "/all:" + getenv("PATH")).c_str(), 1);
    (void)Machine::connect("a", {});
  };
  for (const std::string step : {"sh", "mktemp", "ssh", "rm"}) {
    const auto before = connection_folders();
    EXPECT_EXIT(connect(step), testing::KilledBySignal(SIGINT), "") << step;
    const auto is_clean = [&] { return std::ranges::includes(before, connection_folders()); };
    for (int round = 0; round < 3000 && !is_clean(); ++round) usleep(10'000);
    EXPECT_TRUE(is_clean()) << step;
  }
  std::filesystem::remove_all(folder);
}

// The socket of this ssh is a plain file. Each command prints it, to show who would get the input.
TEST(Ssh, AStrangerCannotReplaceTheSocketOfALostConnection) {
  const std::string folder = *output_of({"sh", "-ec", R"sh(
cd "$(mktemp -d)"
cat > ssh <<'END'
#!/bin/sh
case "$*" in
  *ControlMaster=yes*)
    echo $$ "${1#*=}" > "$0.master"; printf master > "${1#*=}"
    echo shoal-output: 0; exec cat ;;
  *ControlMaster=no*) cat "${2#*=}" || printf 'new connection' ;;
esac
END
chmod +x ssh; printf %s "$PWD")sh"});
  const std::string replace_socket = R"sh(
read -r pid socket < "$0/ssh.master"
kill "$pid"
until mkdir "${socket%/*}"; do sleep 0.01; done
printf stranger > "$socket"; printf %s "${socket%/*}")sh";
  const std::string path = getenv("PATH");
  setenv("PATH", (folder + ":" + path).c_str(), 1);
  {
    const auto machine = Machine::connect("a", {});
    EXPECT_EQ(*(*machine)->run("true"), "master");
    const std::string replaced = *output_of({"sh", "-ec", replace_socket, folder});
    EXPECT_EQ(*(*machine)->run("true"), "new connection");
    std::filesystem::remove_all(replaced);
  }
  setenv("PATH", path.c_str(), 1);
  std::filesystem::remove_all(folder);
}

TEST(Ssh, ThisMachineNeedsNoLogin) {
  const auto machine = Machine::connect("localhost", {});
  ASSERT_TRUE(machine.ok()) << machine.status().message();
  const auto finished = *(*machine)->attempt("cat; exit 255", {.input = "a"});
  EXPECT_EQ(finished.out, "a");
  EXPECT_EQ(finished.exit_code, 255);
  EXPECT_FALSE(Machine::connect("localhost:1", {}).ok());  // may lead to a virtual machine
}

// dpkg installs into the temporary folder, and keeps its database there.
TEST(Package, ARepackKeepsLinksAndNeedsNoDocumentation) {
  const std::string folder = *output_of({"sh", "-ec", R"sh(
cd "$(mktemp -d)"; umask 022; top=$PWD
mkdir -p db/updates files/DEBIAN "files$top/lib" "files$top/doc" merged; ln -s merged lib
printf 'Package: shoal\nVersion: 1\nArchitecture: all\nMaintainer: m\nDescription: d\n' \
  > files/DEBIAN/control
(cd "files$top"; touch lib/a doc/page; ln -s lib to-folder; ln -s doc/page to-page)
dpkg-deb -Znone --build files shoal.deb >&2
dpkg --admindir=db --log=log --force-all --path-exclude='*/doc/*' -i shoal.deb >&2
printf %s "$top")sh"});
  setenv("DPKG_ADMINDIR", (folder + "/db").c_str(), 1);
  EXPECT_EQ(copy_own_package(folder + "/copy.deb").message(), "");
  unsetenv("DPKG_ADMINDIR");
  const char* list = "cd $0; dpkg-deb -x copy.deb out; cd out$0; find * -printf '%p:%y '";
  EXPECT_EQ(*output_of({"sh", "-ec", list, folder}), "doc:d lib:d lib/a:f to-folder:l to-page:l ");

  const auto packages = *read_packages({folder + "/copy.deb"});
  std::filesystem::remove_all(folder);
  EXPECT_TRUE(
      output_of({"sha256sum"}, {.input_file = packages[0].path})->starts_with(packages[0].sha256));
}

TEST(Package, DamageIsFound) {
  const std::string folder = *output_of({"sh", "-ec", R"sh(
cd "$(mktemp -d)"; umask 022; mkdir -p files/DEBIAN; head -c 100000 /dev/urandom > files/program
for name in other shoal; do
  printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: m\nDescription: d\n' $name \
    > files/DEBIAN/control
  dpkg-deb -Zzstd --build files $name.deb >&2
done
head -c 50000 shoal.deb > short.deb; : > empty.deb; cp shoal.deb changed.deb
printf 12345678 | dd of=changed.deb bs=1 seek=50000 conv=notrunc
printf %s "$PWD")sh"});
  EXPECT_EQ(read_package(folder + "/shoal.deb")->version, "1");
  for (const std::string name : {"other", "short", "empty", "changed", "missing"})
    EXPECT_EQ(read_package(folder + "/" + name + ".deb").status().code(), Code::invalid) << name;
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace shoal::remote
