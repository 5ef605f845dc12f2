#include "node/runtime/cri/cri_runtime.hpp"

#include "node/runtime/cri/images.hpp"
#include "node/runtime/cri/monitor.hpp"
#include "node/runtime/cri/workers.hpp"
#include "node/runtime/logs/read_log.hpp"

namespace shoal::runtime {
namespace {

// Each kind of work has threads of its own, so that a hanging registry or containers that ignore
// SIGTERM delay nothing else.
constexpr size_t queries_max = 8, changes_max = 16, pulls_max = 32, log_reads_max = 4;
constexpr size_t stops_max = 512, execs_max = 256;

class CriRuntime final : public Runtime {
 public:
  CriRuntime(CriOptions options, EventSink events)
      : options_(std::move(options)),
        monitor_(
            client_, pods_, [this, events](const ContainerExited& exit) { reply(events, exit); },
            [this] { collect_images(); }) {}
  ~CriRuntime() override { client_.close(); }

  Capabilities capabilities() const override {
    const auto [name, version] = client_.version();
    return {.name = name,
            .version = version,
            .pod_network = true,
            .mounts = true,
            .resource_limits = true,
            .images = true,
            .problem = monitor_.problem(),
            .features = monitor_.features()};
  }

  // When many pods arrive, those that have a sandbox start their containers first.
  void run_sandbox(SandboxSpec spec, Answer<std::string> answer) override {
    const auto job = [=, this] { reply(answer, pods_.run_sandbox(spec)); };
    post(changes_, spec.uid, answer, job, cri::Workers::Priority::low);
  }

  void limit_sandbox(const Uid& uid, Resources limits, Done done) override {
    run(changes_, uid, done, [=, this] { return pods_.limit_sandbox(uid, limits); });
  }

  void remove_sandbox(const Uid& uid, Done done) override {
    run(changes_, uid, done, [=, this] { return pods_.remove_sandbox(uid); });
  }

  void ensure_image(ImageRequest request, std::function<void()> pulling,
                    Answer<Image> answer) override {
    post(queries_, {}, answer, [=, this] {
      if (auto image = without_pull(request)) return reply(answer, *image);
      reply(pulling);
      run(pulls_, request.image, answer, [=, this] {
        if (auto image = without_pull(request)) return *image;  // another pod has pulled it
        return images_.pull(request, [&] { return !pods_.has_sandbox(request.pod_uid); });
      });
    });
  }

  void list_images(Answer<ImageList> answer) override {
    run(queries_, "images", answer, [this] { return images_.list(); });
  }

  void remove_unused_images(Done done) override {
    const cri::ImagePolicy all{.threshold_percent = 0, .age_min = options_.images.age_min};
    run(changes_, "images", done, [=, this] { return images_.collect_garbage(all); });
  }

  void start_container(const Uid& uid, ContainerSpec spec, Answer<std::string> answer) override {
    post(changes_, uid, answer, [=, this] {
      std::string id;
      const Status status = pods_.start_container(uid, spec, id);
      reply(answer, status.ok() ? Result<std::string>(pods_.public_id(id)) : status);
      if (!id.empty()) monitor_.watch({uid, spec.name, spec.attempt}, id);
    });
  }

  void resize_container(const ContainerKey& key, Resources resources, Done done) override {
    run(changes_, key.pod_uid, done, [=, this] { return pods_.resize_container(key, resources); });
  }

  void stop_container(const ContainerKey& key, Duration grace, Done done) override {
    run(stops_, {}, done, [=, this] { return pods_.stop_container(key, grace); });
  }

  void remove_container(const ContainerKey& key, Done done) override {
    run(changes_, key.pod_uid, done, [=, this] { return pods_.remove_container(key); });
  }

  // Containers are watched after the answer, so that an exit always follows a list that lacks it.
  void list(Answer<std::vector<SandboxStatus>> answer) override {
    post(queries_, "list", answer, [=, this] {
      const auto all = pods_.list();
      reply(answer, all);
      if (!all.ok()) return;
      for (const SandboxStatus& pod : *all)
        for (const ContainerStatus& each : pod.containers)
          if (each.state == ContainerState::running)
            monitor_.watch({pod.uid, each.name, each.attempt}, cri::Pods::own_id(each.id));
    });
  }

  void exec_sync(const ContainerKey& key, std::vector<std::string> command, Duration timeout,
                 Answer<ExecResult> answer) override {
    run(execs_, {}, answer, [=, this] { return pods_.exec_sync(key, command, timeout); });
  }

  void stream_url(StreamRequest request, Answer<std::string> answer) override {
    run(queries_, {}, answer, [=, this] { return pods_.stream_url(request); });
  }

  void read_log(const ContainerKey&, const std::string& log_path, uint64_t offset,
                Answer<LogChunk> answer) override {
    run(log_reads_, {}, answer, [=] { return read_log_chunk(log_path, offset); });
  }

  void stats(const Uid& uid, Answer<std::vector<ContainerStats>> answer) override {
    run(queries_, "stats", answer, [=, this] { return pods_.stats(uid); });
  }

 private:
  template <class Callback, class... Value>
  void reply(const Callback& callback, const Value&... value) {
    std::lock_guard lock(replying_);
    callback(value...);
  }

  template <class Callback>
  void post(cri::Workers& workers, const std::string& key, const Callback& refused,
            std::function<void()> job, cri::Workers::Priority priority = {}) {
    if (!workers.post(key, std::move(job), priority))
      reply(refused, Status(Code::unavailable, "too many calls wait for the container runtime"));
  }

  // Answers with the result of `job`.
  template <class Callback, class Job>
  void run(cri::Workers& workers, const std::string& key, const Callback& answer, Job job) {
    post(workers, key, answer, [this, answer, job = std::move(job)] { reply(answer, job()); });
  }

  // Returns the answer to the request, or nothing if the image must be pulled.
  std::optional<Result<Image>> without_pull(const ImageRequest& request) {
    if (request.policy == PullPolicy::always) return std::nullopt;
    auto image = images_.find(request.image);
    const bool missing = image.status().code() == Code::not_found;
    if (missing && request.policy != PullPolicy::never) return std::nullopt;
    return image;
  }

  void collect_images() {
    const MonoTime now = system_clock().mono();
    if (now - collected_ < options_.images.age_min) return;
    collected_ = now;
    pulls_.post("garbage collection", [this] { (void)images_.collect_garbage(options_.images); });
  }

  // The threads of a member use only members above it, which are destroyed later.
  const CriOptions options_;
  std::recursive_mutex replying_;
  MonoTime collected_ = system_clock().mono();
  cri::Client client_{options_.socket, options_.on_call};
  cri::Pods pods_{client_, options_};
  cri::Images images_{client_, options_};
  cri::Workers pulls_{pulls_max};
  cri::Monitor monitor_;
  cri::Workers queries_{queries_max}, changes_{changes_max}, log_reads_{log_reads_max};
  cri::Workers stops_{stops_max}, execs_{execs_max};
};

}  // namespace

Result<std::unique_ptr<Runtime>> open_cri_runtime(CriOptions options, EventSink events) {
  if (!options.pods_dir.starts_with('/'))
    return Status(Code::invalid, "the folder for pods must be an absolute path");
  if (!shim::make_folders(options.pods_dir, 0700))
    return Status(Code::internal, shim::with_errno("cannot create " + options.pods_dir));
  const std::string present = shim::read_file(options.cni_config_dir + "/" + cni_config_name);
  const std::string network = cri::cni_config(options.pod_cidr, options.addresses_dir, present);
  if (network != present)
    SHOAL_TRY(cri::write_driver_file(options.cni_config_dir, cni_config_name, network, 0600));
  return std::unique_ptr<Runtime>(
      std::make_unique<CriRuntime>(std::move(options), std::move(events)));
}

}  // namespace shoal::runtime
