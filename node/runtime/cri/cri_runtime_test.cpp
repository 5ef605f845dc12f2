// Runs parts of the driver against a fake runtime, for what the tests with containerd cannot show.

#include <gtest/gtest.h>

#include <filesystem>

#include "actors/net/http/grpc/grpc_server.hpp"
#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/runtime/tasks/task_group.hpp"
#include "node/runtime/cri/images.hpp"
#include "node/runtime/cri/messages/image_names.hpp"
#include "node/runtime/cri/pod_files.hpp"

namespace shoal::runtime::cri {
namespace {

using http::GrpcAnswer;
using http::GrpcCode;

const GrpcAnswer too_large{GrpcCode::resource_exhausted, "trying to send message larger than max"};

// Methods without an entry in `methods_` answer with an empty message.
class FakeRuntime : public testing::Test {
 protected:
  void SetUp() override {
    for (const char* pod : {"/pods/a", "/pods/b"})
      std::filesystem::create_directories(folder_ + pod);
    loop_->run_in_thread("fake-runtime");
    on(method::version, [](auto) { return v1::Version{"cri-o", "1.35.0"}; });
    loop_->call([&] {
      const auto serve = [this](const std::string& path, const std::string& request) {
        const auto found = methods_.find(path.substr(path.rfind('/') + 1));
        return found == methods_.end() ? GrpcAnswer() : found->second(request);
      };
      server_ = std::move(*http::GrpcServer::listen(loop_, options_.socket, serve));
    });
  }
  void TearDown() override {
    loop_->call([&] {
      tasks_.cancel();
      server_.reset();
    });
    loop_->stop();
    std::filesystem::remove_all(folder_);
  }

  // `answer` returns a Response, or a GrpcAnswer.
  template <class Request, class Response, class Answer>
  void on(Method<Request, Response> method, Answer answer) {
    methods_[method.name] = [answer](const std::string& bytes) {
      return encode(answer(*protobuf::parse<Request>(bytes)));
    };
  }
  static GrpcAnswer encode(GrpcAnswer answer) { return answer; }
  static GrpcAnswer encode(const auto& message) { return {.response = protobuf::print(message)}; }

  template <class T>
  T run(Task<T> task) {
    std::promise<T> result;
    loop_->call([&] { tasks_.start(std::move(task), [&](T got) { result.set_value(got); }); });
    T value = result.get_future().get();
    loop_->call([] {});  // set_value() has returned
    return value;
  }

  const std::string folder_ = testing::TempDir() + "shoal-cri-" + std::to_string(getpid());
  const std::unique_ptr<BlockingPool> pool_ = make_blocking_pool(8);
  const CriOptions options_{.pool = pool_.get(),
                            .socket = folder_ + "/socket",
                            .pods_dir = folder_ + "/pods",
                            .registries_dir = folder_ + "/registries",
                            .pause_program = folder_ + "/bin/ctr"};
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  std::map<std::string, std::function<GrpcAnswer(const std::string&)>> methods_;
  std::unique_ptr<http::GrpcServer> server_;
  Client client_{loop_, options_.socket};
  Pods pods_{client_, options_};
  Images images_{client_, pods_, options_};
  TaskGroup tasks_{loop_};
};

TEST_F(FakeRuntime, lists_that_are_too_large_for_the_node_are_read_pod_by_pod) {
  on(method::list_sandboxes, [](const v1::FilteredRequest& request) {
    const std::string* uid = request.filter.labels.get(uid_label);
    if (!uid) return too_large;
    return encode(v1::SandboxList{{{*uid, {.uid = *uid}}}});
  });
  on(method::list_containers, [](const v1::ContainerListRequest& request) {
    const std::string* uid = request.filter.labels.get(uid_label);
    if (!uid) return too_large;
    v1::ContainerList list;
    auto& only = list.containers.emplace_back();
    only.sandboxId = *uid;
    only.imageRef = "image of " + *uid;
    return encode(list);
  });
  on(method::container_status, [](const v1::ContainerStatusRequest& request) {
    v1::ContainerStatusResponse response;
    response.status.state = int32_t(State::running);
    return request.verbose ? too_large : encode(response);
  });
  const auto all = run(pods_.list());
  ASSERT_EQ(all.status().message(), "");
  ASSERT_EQ(all->size(), 2u);
  EXPECT_EQ(all->back().containers.size(), 1u);
  EXPECT_EQ(*run(pods_.used_images("")), (std::vector<std::string>{"image of a", "image of b"}));
  EXPECT_EQ(run(pods_.inspect({}, "c", Pods::Detail::with_pid))->state, ContainerState::running);
}

TEST_F(FakeRuntime, an_oom_kill_that_the_runtime_has_missed_is_found_in_the_cgroup_of_the_pod) {
  const shim::CgroupLayout cgroups{.version = shim::CgroupVersion::v2, .memory = folder_};
  const PodFiles files(options_, cgroups);
  v1::SandboxConfig config;
  config.onLinux.cgroupParent = "/cgroup";
  config.logFolder = folder_ + "/logs/a";
  ASSERT_TRUE(
      write_driver_file(folder_ + "/pods/a/cri", "config", protobuf::print(config), 0600).ok());
  const auto set_kills = [&](const std::string& count) {
    const std::string events = "oom 9\noom_kill " + count + "\n";
    EXPECT_TRUE(write_driver_file(folder_ + "/cgroup", "memory.events", events, 0600).ok());
  };
  const auto is_oom = [&](const std::string& name, const Exit& reported = {.code = 137}) {
    Container exited;
    exited.status.exit = reported;
    return files.complete_exit({"a", name, 0}, exited).oom_killed;
  };

  set_kills("2");
  EXPECT_FALSE(is_oom("of-an-older-release"));
  ContainerSpec spec;
  spec.name = "app";
  ASSERT_EQ(files.prepare_container("a", spec, {}, {}).status().message(), "");
  EXPECT_FALSE(is_oom("stopped"));

  set_kills("4");
  EXPECT_FALSE(is_oom("failed", {.code = 1}));
  EXPECT_FALSE(is_oom("lost", {.code = 137, .lost = true}));
  EXPECT_FALSE(is_oom("stopped"));
  EXPECT_TRUE(is_oom("app"));
  EXPECT_TRUE(is_oom("app"));
  EXPECT_FALSE(is_oom("stopped-later"));

  set_kills("5");
  EXPECT_TRUE(is_oom("reported", {.code = 137, .oom_killed = true}));
  EXPECT_FALSE(is_oom("stopped-last"));
  EXPECT_TRUE(is_oom("reported-too", {.code = 137, .oom_killed = true}));

  set_kills("6");  // in a nested cgroup; its container keeps running
  on(method::list_containers, [](auto) {
    v1::ContainerList list;
    auto& only = list.containers.emplace_back();
    only.labels[uid_label] = "a";
    only.metadata.name = "unhealthy";
    return list;
  });
  Pods pods(client_, options_, cgroups);
  ASSERT_EQ(run(pods.stop_container({"a", "unhealthy", 0}, 0s)).message(), "");
  EXPECT_FALSE(is_oom("unhealthy"));
}

TEST_F(FakeRuntime, the_list_of_one_pod_is_bounded) {
  on(method::list_containers, [](auto) {
    return v1::ContainerList{std::vector<v1::ContainerSummary>(containers_of_pod_max)};
  });
  ContainerSpec spec;
  spec.name = "app";
  spec.log_path = "/log";
  spec.command = {"x"};
  std::string id;
  EXPECT_NE(run(pods_.start_container("a", spec, id)).message().find("at most 1,000"), id.npos);
  spec.mounts.resize(image_mounts_of_container_max + 1, {.image = "a"});
  for (Mount& each : spec.mounts) each.host_path = each.container_path = "/v";
  EXPECT_NE(run(pods_.start_container("a", spec, id)).message().find("at most 64"), id.npos);
}

TEST_F(FakeRuntime, a_runtime_that_cannot_protect_private_images_gets_no_login) {
  on(method::pull_image, [](const v1::PullRequest& request) {
    const bool allowed = request.login || request.image.image == "r.test/public";
    return allowed ? encode(v1::Id{"id"}) : GrpcAnswer{GrpcCode::aborted, "unauthorized"};
  });
  on(method::image_status, [](auto) {
    v1::ImageStatusResponse response;
    response.image.id = "id";
    response.image.tags = {"r.test/public:latest"};
    return response;
  });
  ImageRequest request{.image = "r.test/private", .logins = {{"ann", "s3cret"}}};
  const std::string refusal = run(images_.pull(request)).status().message();
  EXPECT_TRUE(refusal.starts_with("the node has not used the imagePullSecrets, because cri-o"));
  EXPECT_TRUE(refusal.ends_with("unauthorized")) << refusal;
  request.image = "r.test/public";
  EXPECT_EQ(run(images_.pull(request)).status().message(), "");
}

TEST_F(FakeRuntime, an_oversized_image_that_a_failed_pull_has_left_is_removed) {
  bool is_present = false, can_remove = false;
  on(method::pull_image, [&](auto) {
    is_present = true;
    return GrpcAnswer{GrpcCode::aborted, "interrupted"};
  });
  on(method::list_images, [&](auto) { return is_present ? too_large : GrpcAnswer(); });
  on(method::image_status, [&](auto) { return is_present ? too_large : GrpcAnswer(); });
  on(method::remove_image, [&](const v1::ImageQuery& query) {
    if (can_remove && query.image.image == "r.test/large:latest") is_present = false;
    return GrpcAnswer();
  });
  EXPECT_FALSE(run(images_.pull({.image = "r.test/large"})).ok());
  EXPECT_EQ(run(images_.stored()).status().code(), Code::too_large) << "a list must be complete";
  can_remove = true;
  EXPECT_EQ(run(images_.stored()).status().message(), "");
}

TEST_F(FakeRuntime, a_proof_fails_without_disk_space_and_says_so) {
  const IsolatedPull pull{.folder = folder_ + "/pulls", .free_mib_min = uint64_t{1} << 43};
  const Status proof = prove_delivery({options_.socket, "", 60s, [] { return false; }}, pull, {});
  EXPECT_TRUE(lacks_disk_space(proof)) << proof.message();
  EXPECT_TRUE(std::filesystem::is_empty(pull.folder));
}

TEST_F(FakeRuntime, neither_a_false_size_nor_a_failed_removal_stops_garbage_collection) {
  std::set<std::string> present{"a-claims-all-space", "b-cannot-be-removed", "c"};
  on(method::image_disks, [&](auto) { return v1::ImageDisks{{{.fileSystem = {folder_}}}}; });
  on(method::list_images, [&](auto) {
    v1::ImageListResponse list;
    for (const auto& id : present) {
      auto& image = list.images.emplace_back();
      image.id = id;
      image.bytes = INT64_MAX / 2;
    }
    return list;
  });
  on(method::remove_image, [&](const v1::ImageQuery& query) {
    if (query.image.image.starts_with('b')) return GrpcAnswer{GrpcCode::aborted, "no"};
    present.erase(query.image.image);
    return GrpcAnswer();
  });
  EXPECT_EQ(run(images_.collect_garbage({.threshold_percent = 0, .age_min = {}})).message(), "no");
  EXPECT_EQ(present, std::set<std::string>{"b-cannot-be-removed"});
}

// Scripts replace ctr and the temporary containerd. A pull never ends.
class FakeContainerd : public FakeRuntime {
 protected:
  void SetUp() override {
    add_program("ctr", R"(: > "$0.pulls"; exec sleep 600)");
    add_program("unshare", R"(for word; do
        case $word in --address=*) : > "${word#*=}";; esac
      done; exec sleep 600)");
    setenv("PATH", (folder_ + "/bin:" + path_).c_str(), 1);
    FakeRuntime::SetUp();
  }
  void TearDown() override {
    FakeRuntime::TearDown();
    setenv("PATH", path_.c_str(), 1);
  }

  void add_program(const std::string& name, const std::string& script) {
    ASSERT_EQ(write_driver_file(folder_ + "/bin", name, "#!/bin/sh\n" + script, 0700).message(),
              "");
  }

  const std::string path_ = getenv("PATH");
};

TEST_F(FakeContainerd, a_proof_stops_when_it_reaches_the_reserve_of_the_disk) {
  IsolatedPull pull{.folder = folder_ + "/pulls", .free_mib_min = 0};
  // The disk is full once the pull runs. If that does not stop it, the next look cancels it.
  const auto cancelled = [&] {
    if (!std::filesystem::exists(folder_ + "/bin/ctr.pulls")) return false;
    const bool was_full = pull.free_mib_min != 0;
    pull.free_mib_min = UINT64_MAX;
    return was_full;
  };
  const Status status = prove_delivery({options_.socket, "", 300s, cancelled}, pull, {});
  EXPECT_TRUE(lacks_disk_space(status)) << status.message();
  EXPECT_TRUE(std::filesystem::is_empty(pull.folder));
}

}  // namespace
}  // namespace shoal::runtime::cri
