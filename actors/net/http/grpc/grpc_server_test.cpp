// cluster-tests/process/containers/device_plugins_test.py calls the server with another client.

#include "actors/net/http/grpc/grpc_server.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include "actors/runtime/tasks/task_group.hpp"

namespace shoal::http {
namespace {

TEST(GrpcServerCalls, are_answered_unless_they_are_too_large) {
  const std::string path = testing::TempDir() + "shoal-grpc-" + std::to_string(getpid());
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("server");
  auto server =
      GrpcServer::listen(loop, path, [](const std::string& method, const std::string& request) {
        if (method != "/Echo") return GrpcAnswer{GrpcCode::unimplemented, "no such method"};
        return GrpcAnswer{.response = request};
      });
  ASSERT_TRUE(server.ok()) << server.status().message();
  const auto call = [&](const char* method, const std::string& request) -> std::string {
    const GrpcCall ask{.host = path, .method = method, .request = request, .timeout = 60s};
    const auto answer = run_to_end([&](auto own) { return call_grpc(own, ask); });
    return answer.ok() ? answer->response + answer->error : answer.status().message();
  };
  EXPECT_EQ(call("/Echo", std::string(grpc_request_bytes_max, 'x')), "the connection broke");
  EXPECT_EQ(call("/Echo", "hello"), "hello");
  EXPECT_EQ(call("/Echo", ""), "");
  EXPECT_EQ(call("/Other", ""), "no such method");
  unlink(path.c_str());
}

}  // namespace
}  // namespace shoal::http
