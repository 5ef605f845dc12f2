#include "node/runtime/shim/host/files.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace shoal::shim {
namespace {

TEST(ResolvConf, the_stub_of_systemd_is_replaced_if_there_are_servers_behind_it) {
  const std::string path = "/tmp/shoal-resolv-test-" + std::to_string(getpid()), other = path + "b";
  const auto chosen = [&](const std::string& given, const std::string& behind) {
    std::ofstream(path) << given;
    std::ofstream(other) << behind;
    const std::string text = read_resolv_conf(path, other);
    unlink(path.c_str());
    unlink(other.c_str());
    return text;
  };
  const std::string stub = "# a comment\nnameserver 127.0.0.53\n", real = "nameserver 192.0.2.1\n";
  EXPECT_EQ(chosen(stub, real), real);
  EXPECT_EQ(chosen(stub, "# No DNS servers known.\n"), stub);
  EXPECT_EQ(chosen(stub + real, real), stub + real);
  EXPECT_EQ(chosen("", real), "");
}

}  // namespace
}  // namespace shoal::shim
