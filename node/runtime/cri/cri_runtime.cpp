#include "node/runtime/cri/cri_runtime.hpp"

#include "node/runtime/cri/images.hpp"
#include "node/runtime/cri/monitor.hpp"
#include "node/runtime/logs/read_log.hpp"

namespace shoal::runtime {
namespace {

// Each kind of work has a limit of its own, so that a hanging registry or containers that ignore
// SIGTERM delay nothing else. A call that waits costs a socket, but no thread.
constexpr size_t queries_max = 8, changes_max = 16, pulls_max = 32, log_reads_max = 4;
constexpr size_t stops_max = 512, execs_max = 256;

// Answers a call exactly once: with `unavailable` if its task is cancelled.
template <class T>
class PendingAnswer {
 public:
  explicit PendingAnswer(std::function<void(T)> answer) : answer_(std::move(answer)) {}
  PendingAnswer(PendingAnswer&& other) : answer_(std::exchange(other.answer_, nullptr)) {}
  ~PendingAnswer() {
    if (answer_) answer_(Status(Code::unavailable, "the call of the runtime was cancelled"));
  }
  void operator()(T result) { std::exchange(answer_, nullptr)(std::move(result)); }

 private:
  std::function<void(T)> answer_;
};

// Whether a request is answered by what the node has, without a pull.
bool settles(const ImageRequest& request, const Result<Image>& found) {
  return found.status().code() != Code::not_found || request.policy == PullPolicy::never;
}

class CriRuntime final : public Runtime {
 public:
  CriRuntime(CriOptions options, EventSink events)
      : options_(std::move(options)), monitor_(client_, pods_, *options_.pool, std::move(events)) {
    start();
    loop_->run_in_thread("shoal-cri");
  }
  ~CriRuntime() override {
    loop_->call([this] { stop(); });
    loop_->stop();
  }

  std::shared_ptr<IoLoop> loop() const override { return loop_; }
  void reset() override { stop(), start(); }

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
    run(changes_.run(spec.uid, pods_.run_sandbox(spec), Turns::Priority::low), answer);
  }

  void limit_sandbox(const Uid& uid, Resources limits, Done done) override {
    run(changes_.run(uid, pods_.limit_sandbox(uid, limits)), done);
  }

  void remove_sandbox(const Uid& uid, Done done) override {
    run(changes_.run(uid, remove_pod(uid)), done);
  }

  void ensure_image(ImageRequest request, std::function<void()> pulling,
                    Answer<Image> answer) override {
    calls_.start(start_image_task(request, pulling, PendingAnswer(answer)));
  }

  void list_images(Answer<ImageList> answer) override {
    run(queries_.run("images", images_.list()), answer);
  }

  void remove_unused_images(Done done) override {
    const cri::ImagePolicy all{.threshold_percent = 0, .age_min = options_.images.age_min};
    run(changes_.run("images", images_.collect_garbage(all)), done);
  }

  void start_container(const Uid& uid, ContainerSpec spec, Answer<std::string> answer) override {
    calls_.start(start_and_watch(uid, std::move(spec), PendingAnswer(answer)));
  }

  void resize_container(const ContainerKey& key, Resources resources, Done done) override {
    run(changes_.run(key.pod_uid, pods_.resize_container(key, resources)), done);
  }

  void stop_container(const ContainerKey& key, Duration grace, Done done) override {
    run(stops_.run({}, pods_.stop_container(key, grace)), done);
  }

  void remove_container(const ContainerKey& key, Done done) override {
    run(changes_.run(key.pod_uid, pods_.remove_container(key)), done);
  }

  void list(Answer<std::vector<SandboxStatus>> answer) override {
    run(queries_.run("list", list_and_watch()), answer);
  }

  void exec_sync(const ContainerKey& key, std::vector<std::string> command, Duration timeout,
                 Answer<ExecResult> answer) override {
    run(execs_.run({}, pods_.exec_sync(key, std::move(command), timeout)), answer);
  }

  void stream_url(StreamRequest request, Answer<std::string> answer) override {
    run(queries_.run({}, pods_.stream_url(std::move(request))), answer);
  }

  void read_log(const ContainerKey&, const std::string& log_path, uint64_t offset,
                Answer<LogChunk> answer) override {
    const auto read = [=] { return read_log_chunk(log_path, offset); };
    run(log_reads_.run({}, in_pool(loop_, *options_.pool, {"container-logs"}, read)), answer);
  }

  void stats(const Uid& uid, Answer<std::vector<ContainerStats>> answer) override {
    run(queries_.run("stats", pods_.stats(uid)), answer);
  }

 private:
  template <class T>
  void run(Task<T> task, std::function<void(T)> answer) {
    calls_.start(std::move(task), PendingAnswer(std::move(answer)));
  }

  void start() {
    monitor_.start();
    calls_.start(collect_images_regularly());
  }

  void stop() {
    calls_.cancel();
    image_tasks_.clear();
    monitor_.stop();
  }

  Task<Status> remove_pod(Uid uid) {
    SHOAL_CO_TRY(co_await pods_.remove_sandbox(uid));
    image_tasks_.erase(uid);
    co_return Status();
  }

  // An exit is reported by a later job of the loop, so it follows the answer.
  Task<> start_and_watch(Uid uid, ContainerSpec spec, PendingAnswer<Result<std::string>> answer) {
    const ContainerKey key{uid, spec.name, spec.attempt};
    std::string id;
    const Status status = co_await changes_.run(uid, pods_.start_container(uid, spec, id));
    if (!id.empty()) monitor_.watch(key, id);
    if (!status.ok()) co_return answer(status);
    answer(pods_.public_id(id));
  }

  // Likewise, an exit always follows a list that lacks it.
  Task<Result<std::vector<SandboxStatus>>> list_and_watch() {
    SHOAL_CO_ASSIGN(auto all, co_await pods_.list());
    for (const SandboxStatus& pod : all)
      for (const ContainerStatus& each : pod.containers)
        if (each.state == ContainerState::running)
          monitor_.watch({pod.uid, each.name, each.attempt}, cri::Pods::own_id(each.id));
    co_return std::move(all);
  }

  Task<> start_image_task(ImageRequest request, std::function<void()> pulling,
                          PendingAnswer<Result<Image>> answer) {
    std::erase_if(image_tasks_, [](const auto& each) { return each.second.empty(); });
    TaskGroup& of_pod = image_tasks_.try_emplace(request.pod_uid, loop_).first->second;
    co_return of_pod.start(find_or_pull(request, pulling), std::move(answer));
  }

  Task<Result<Image>> find_or_pull(ImageRequest request, std::function<void()> pulling) {
    if (request.policy != PullPolicy::always) {
      const auto found = co_await queries_.run("", images_.find(request.image));
      if (settles(request, found)) co_return found;
    }
    const bool has_sandbox = co_await pods_.has_sandbox(request.pod_uid);
    if (!has_sandbox) co_return Status(Code::unavailable, "the pod has no sandbox");
    pulling();
    co_return co_await pulls_.run(request.image, pull(request));
  }

  Task<Result<Image>> pull(ImageRequest request) {
    if (request.policy != PullPolicy::always) {
      const auto found = co_await images_.find(request.image);  // another pod may have pulled it
      if (settles(request, found)) co_return found;
    }
    co_return co_await images_.pull(request);
  }

  Task<> collect_images_regularly() {
    const Duration period = std::max(options_.images.age_min, cri::monitor_period);
    for (;;) {
      co_await pause_for(loop_, period);
      (void)co_await images_.collect_garbage(options_.images);
    }
  }

  const CriOptions options_;
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  cri::Client client_{loop_, options_.socket, options_.on_call};
  cri::Pods pods_{client_, options_};
  cri::Images images_{client_, options_};
  cri::Monitor monitor_;
  Turns queries_{loop_, queries_max}, changes_{loop_, changes_max}, pulls_{loop_, pulls_max};
  Turns stops_{loop_, stops_max}, execs_{loop_, execs_max}, log_reads_{loop_, log_reads_max};
  std::map<Uid, TaskGroup> image_tasks_;  // the removal of a pod's sandbox cancels them
  TaskGroup calls_{loop_};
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
