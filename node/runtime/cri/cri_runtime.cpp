#include "node/runtime/cri/cri_runtime.hpp"

#include "node/runtime/cri/images.hpp"
#include "node/runtime/cri/monitor.hpp"
#include "node/runtime/logs/pod_logs.hpp"

namespace shoal::runtime {
namespace {

// Each kind of work has a limit of its own. A call that waits costs a socket, but no thread.
//
// A pod decides how long its commands, stops and pulls take, so each pod has its own places. A
// container may run its probes and a hook at the same time.
constexpr size_t calls_of_pod_max = 4 * containers_per_pod_max, pulls_of_pod_max = 4;
// These limits smooth the load on containerd. Any pod whose shim, mount or registry hangs could
// fill them, so a call counts only until it is overdue.
constexpr size_t queries_max = 8, stats_max = 4, changes_max = 16, pulls_max = 32;
constexpr Duration query_overdue = 1s, stats_overdue = 250ms, change_overdue = 15s,
                   pull_overdue = 5s;
// Readers of logs can fill this, but each read is one chunk from the node's own disk.
constexpr size_t log_reads_max = 4;
// An import needs a thread. Tenants who push large images can fill these places for a while.
constexpr size_t loads_max = 8, loads_of_namespace_max = 4;

// Whether the node can answer a request without a pull.
bool settles(const ImageRequest& request, const Result<Image>& found) {
  return found.status().code() != Code::not_found || request.policy == PullPolicy::never;
}

class CriDriver final : public Driver {
 public:
  explicit CriDriver(CriOptions options) : options_(std::move(options)) {
    start();
    loop_->run_in_thread("shoal-cri");
  }
  ~CriDriver() override {
    loop_->call([this] { stop(); });
    loop_->stop();
  }

  std::shared_ptr<IoLoop> loop() const override { return loop_; }
  void reset() override {
    stop();
    start();
  }

  Capabilities capabilities() const override {
    const auto [name, version] = client_.version();
    return {.name = name,
            .version = version,
            .pod_network = true,
            .images = true,
            .problem = monitor_.problem(),
            .features = monitor_.features()};
  }

  void serve(const RuntimeMail& mail) override {
    std::visit([this](const auto& m) { on(m); }, mail);
  }

 private:
  void on(const ReadCapabilities& m) { m.reply.answer(capabilities()); }

  // When many pods arrive, those that have a sandbox start their containers first.
  void on(const RunSandbox& m) {
    run(changes_.run(m.spec->uid, run_sandbox(m.spec), TaskLimiter::Priority::low), m.reply);
  }

  void on(const LimitSandbox& m) {
    run(changes_.run(m.uid, pods_.limit_sandbox(m.uid, m.limits)), m.reply);
  }

  void on(const RemoveSandbox& m) { run(changes_.run(m.uid, remove_pod(m.uid)), m.reply); }
  void on(const ListSandboxes& m) { run(queries_.run("list", list_and_watch()), m.reply); }
  void on(const EnsureImage& m) { calls_.start(start_image_task(m)); }
  void on(const ListImages& m) { run(queries_.run("images", images_.list()), m.reply); }

  void on(const RemoveUnusedImages& m) {
    const cri::ImagePolicy all{.threshold_percent = 0, .age_min = options_.images.age_min};
    run(changes_.run("images", images_.collect_garbage(all)), m.reply);
  }

  void on(const StartContainer& m) { run(start_and_watch(m.pod_uid, m.spec), m.reply); }

  void on(const ResizeContainer& m) {
    run(changes_.run(m.key.pod_uid, pods_.resize_container(m.key, m.resources)), m.reply);
  }

  void on(const StopContainer& m) {
    run(pod_stops_.run(m.key.pod_uid, {}, pods_.stop_container(m.key, m.grace)), m.reply);
  }

  void on(const RemoveContainer& m) {
    run(changes_.run(m.key.pod_uid, pods_.remove_container(m.key)), m.reply);
  }

  void on(const AwaitExits& m) {
    loop_->post([this, m] { exits_.await(m); });
  }

  void on(const RunCommand& m) {
    if (m.replaces) return calls_.start(replace_command(m));
    run(pod_execs_.run(m.key.pod_uid, {}, pods_.exec_sync(m.key, m.command, m.timeout)), m.reply);
  }

  void on(const PrepareStream& m) { run(queries_.run({}, pods_.stream_url(m.request)), m.reply); }

  void on(const ReadLogChunk& m) {
    const auto read = std::bind_front(read_log_chunk, m.path, m.offset, m.file);
    run(log_reads_.run({}, in_pool(loop_, *options_.pool, {"container-logs"}, read)), m.reply);
  }

  void on(const ReadStats& m) { run(stats_.run({}, pods_.stats(m.uid)), m.reply); }

  template <class Outcome, class T>
  void run(Task<Outcome> task, const Reply<T>& reply) {
    answer_with(calls_, std::move(task), reply);
  }

  void start() {
    monitor_.start();
    calls_.start(collect_images_regularly());
    calls_.start(images_.remove_leftovers());
  }

  void stop() {
    calls_.cancel();
    image_tasks_.clear();
    replaceable_commands_.clear();
    monitor_.stop();
  }

  Task<Result<NewSandbox>> run_sandbox(std::shared_ptr<const SandboxSpec> spec) {
    if (!has_sandbox_image_)
      SHOAL_CO_TRY(co_await sandbox_image_.run("", images_.provide_sandbox_image()));
    has_sandbox_image_ = true;
    const auto ip = co_await pods_.run_sandbox(*spec);
    if (!ip.ok()) has_sandbox_image_ = false;  // somebody may have removed it
    SHOAL_CO_TRY(ip.status());
    const NewSandbox made{.ip = *ip, .needs_images = true};
    co_return made;
  }

  Task<Status> remove_pod(Uid uid) {
    SHOAL_CO_TRY(co_await pods_.remove_sandbox(uid));
    image_tasks_.erase(uid);
    co_return Status();
  }

  // An exit is reported by a later job of the loop, so it follows the answer.
  Task<Result<std::string>> start_and_watch(Uid uid, std::shared_ptr<const ContainerSpec> spec) {
    const ContainerKey key{uid, spec->name, spec->attempt};
    std::string id;
    const Status status = co_await changes_.run(uid, pods_.start_container(uid, *spec, id));
    if (!id.empty()) monitor_.watch(key, id);
    if (!status.ok()) co_return status;
    co_return pods_.public_id(id);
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

  // containerd kills a command whose call is cancelled.
  Task<> replace_command(RunCommand m) {
    replaceable_commands_.erase(m.key.pod_uid);
    std::erase_if(replaceable_commands_, [](const auto& each) { return each.second.empty(); });
    if (m.command.empty()) co_return;
    TaskGroup& of_pod = replaceable_commands_.try_emplace(m.key.pod_uid, loop_).first->second;
    answer_with(of_pod, pods_.exec_sync(m.key, m.command, m.timeout), m.reply);
  }

  Task<> start_image_task(EnsureImage m) {
    std::erase_if(image_tasks_, [](const auto& each) { return each.second.empty(); });
    TaskGroup& of_pod = image_tasks_.try_emplace(m.request.pod_uid, loop_).first->second;
    co_return answer_with(of_pod, find_or_pull(m.request, m.pulling), m.reply);
  }

  Task<Result<Image>> find_or_pull(ImageRequest request, Reply<Done> pulling) {
    const auto pushed = images_.pushed_for(request);
    if (pushed) {
      const auto found = co_await queries_.run("", images_.find_loaded(*pushed));
      if (found.status().code() != Code::not_found) co_return found;
    } else if (request.policy != PullPolicy::always) {
      const auto found = co_await queries_.run("", images_.find_for(request));
      if (settles(request, found)) co_return found;
    }
    const bool has_sandbox = co_await pods_.has_sandbox(request.pod_uid);
    if (!has_sandbox) co_return Status(Code::unavailable, "the pod has no sandbox");
    pulling.answer(Done{});
    if (pushed)
      co_return co_await namespace_loads_.run(request.pod_namespace, pushed->id,
                                              loads_.run(pushed->id, images_.load(*pushed)));
    // It does not wait for another namespace's pull of this name, which that tenant can stall.
    const std::string key = request.pod_namespace + "/" + request.image;
    co_return co_await pod_pulls_.run(request.pod_uid, key, pulls_.run(key, pull(request)));
  }

  Task<Result<Image>> pull(ImageRequest request) {
    if (request.policy != PullPolicy::always) {
      const auto found = co_await images_.find_for(request);  // another pod may have pulled it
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
  cri::Images images_{client_, pods_, options_};
  ExitQueue exits_;
  cri::Monitor monitor_{client_, pods_, *options_.pool, exits_};
  TaskLimiter queries_{loop_, queries_max, query_overdue}, stats_{loop_, stats_max, stats_overdue};
  TaskLimiter changes_{loop_, changes_max, change_overdue}, pulls_{loop_, pulls_max, pull_overdue};
  TaskLimiter log_reads_{loop_, log_reads_max}, loads_{loop_, loads_max}, sandbox_image_{loop_, 1};
  OwnerLimiter pod_stops_{loop_, calls_of_pod_max}, pod_execs_{loop_, calls_of_pod_max};
  OwnerLimiter pod_pulls_{loop_, pulls_of_pod_max}, namespace_loads_{loop_, loads_of_namespace_max};
  bool has_sandbox_image_ = false;
  std::map<Uid, TaskGroup> image_tasks_;           // the removal of a pod's sandbox cancels them
  std::map<Uid, TaskGroup> replaceable_commands_;  // each has at most one task
  TaskGroup calls_{loop_};
};

}  // namespace

Result<std::shared_ptr<Driver>> open_cri_driver(CriOptions options) {
  if (!options.pods_dir.starts_with('/'))
    return Status(Code::invalid, "the folder for pods must be an absolute path");
  if (!shim::make_folders(options.pods_dir, 0700))
    return Status(Code::internal, shim::with_errno("cannot create " + options.pods_dir));
  const std::string present = shim::read_file(options.cni_config_dir + "/" + cni_config_name);
  const std::string network =
      cri::cni_config(options.pod_cidr, options.addresses_dir, present, options.pod_mtu);
  if (network != present)
    SHOAL_TRY(cri::write_driver_file(options.cni_config_dir, cni_config_name, network, 0600));
  return std::shared_ptr<Driver>(std::make_shared<CriDriver>(std::move(options)));
}

}  // namespace shoal::runtime
