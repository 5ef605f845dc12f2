#include "node/runtime/cri/pods.hpp"

#include <algorithm>

namespace shoal::runtime::cri {
namespace {

constexpr Duration grace_max = std::chrono::hours(24 * 365);  // keeps deadlines from overflowing

// Errors of the runtime itself keep their code, because the agent retries them without backoff.
// It does the same for not_found, and replaces the sandbox.
Status failed_as(Code code, const Status& failure) {
  if (failure.ok() || failure.code() == Code::unavailable) return failure;
  return {has_lost_sandbox(failure) ? Code::not_found : code, failure.message()};
}

// Older runtimes ignore the fields of a mount that they do not know.
Status check_image_volumes(const ContainerSpec& spec, const Client& client) {
  const size_t count =
      std::ranges::count_if(spec.mounts, [](const Mount& each) { return !each.image.empty(); });
  if (count == 0) return {};
  if (count > image_mounts_of_container_max)
    return {Code::bad_request, "a container may have at most 64 mounts of image volumes"};
  const auto [name, version] = client.version();
  const std::string needed = name == "containerd" ? "2.2" : "1.33";  // CRI-O follows Kubernetes
  if (strverscmp(version.c_str() + version.starts_with('v'), needed.c_str()) >= 0) return {};
  return {Code::bad_request,
          "image volumes need " + name + " " + needed + " or later; this node has " + version};
}

Task<Result<v1::StreamResponse>> open_stream(Client& client, const std::string& id,
                                             const StreamRequest& stream) {
  if (stream.verb == StreamRequest::Verb::port_forward)
    return client.call(method::port_forward, port_forward_request(id, stream));
  if (stream.verb == StreamRequest::Verb::attach)
    return client.call(method::attach, attach_request(id, stream));
  return client.call(method::exec, exec_request(id, stream));
}

}  // namespace

Task<bool> Pods::has_sandbox(Uid uid) {
  return on_disk(uid, &PodFiles::has_sandbox, uid);
}

Task<Result<RuntimeFacts>> Pods::runtime_facts() {
  RuntimeFacts facts;
  SHOAL_CO_ASSIGN(facts.status, co_await client_.status(true));
  facts.name = client_.version().first + " " + client_.version().second;
  co_return std::move(facts);
}

template <class T>
Task<Result<std::vector<T>>> Pods::pod_by_pod(Status failure,
                                              Task<Result<std::vector<T>>> (Pods::*of_pod)(Uid)) {
  if (failure.code() != Code::too_large) co_return failure;
  SHOAL_CO_ASSIGN(const auto uids, co_await on_disk(Uid(), &PodFiles::pods));
  std::vector<T> all;
  for (const Uid& uid : uids) {
    auto listing = (this->*of_pod)(uid);
    SHOAL_CO_ASSIGN(const auto some, co_await listing);
    all.insert(all.end(), some.begin(), some.end());
  }
  co_return std::move(all);
}

Task<Result<std::vector<Sandbox>>> Pods::sandboxes(Uid uid) {
  const auto request = filtered_request(options_.node, uid);
  const auto list = co_await client_.call(method::list_sandboxes, request);
  if (!list.ok() && uid.empty()) co_return co_await pod_by_pod(list.status(), &Pods::sandboxes);
  SHOAL_CO_TRY(list.status());
  auto all = read_sandboxes(*list);
  if (!all.empty()) all = co_await on_disk(uid, &PodFiles::check_sandboxes, all);
  co_return std::move(all);
}

Task<Result<std::string>> Pods::ready_sandbox(Uid uid) {
  SHOAL_CO_ASSIGN(const auto all, co_await sandboxes(uid));
  if (!uid.empty() && !all.empty() && all.back().status.ready) co_return all.back().id;
  co_return Status(Code::not_found, "pod " + uid + " has no running sandbox on this node");
}

Task<Result<std::string>> Pods::address(std::string sandbox_id) {
  SHOAL_CO_ASSIGN(const auto response,
                  co_await client_.call(method::sandbox_status, id_request(sandbox_id)));
  co_return response.status.network.ip;
}

Task<Result<std::string>> Pods::run_sandbox(SandboxSpec spec) {
  SHOAL_CO_TRY(check_sandbox(spec));
  SHOAL_CO_ASSIGN(const auto existing, co_await sandboxes(spec.uid));
  if (!existing.empty() && existing.back().status.ready)
    co_return co_await address(existing.back().id);
  const bool has_files = co_await has_sandbox(spec.uid);
  if (!existing.empty() || has_files) SHOAL_CO_TRY(co_await remove_sandbox(spec.uid));
  const auto created = co_await create_sandbox(spec);
  if (!created.ok()) (void)co_await remove_sandbox(spec.uid);  // the next attempt tries again
  co_return created;
}

Task<Result<std::string>> Pods::create_sandbox(SandboxSpec spec) {
  SHOAL_CO_ASSIGN(const auto runtime, co_await runtime_facts());
  SHOAL_CO_ASSIGN(const auto request,
                  co_await on_disk(spec.uid, &PodFiles::prepare_sandbox, spec, runtime));
  SHOAL_CO_ASSIGN(const auto created, co_await client_.start(method::run_sandbox, request));
  SHOAL_CO_ASSIGN(spec.ip, co_await address(created.id));
  SHOAL_CO_TRY(co_await on_disk(spec.uid, &PodFiles::finish_sandbox, spec));
  co_return spec.ip;
}

Task<Status> Pods::limit_sandbox(Uid uid, Resources limits) {
  return on_disk(uid, &PodFiles::limit_sandbox, uid, limits);
}

Task<Status> Pods::remove_sandbox(Uid uid) {
  SHOAL_CO_TRY(check_sandbox({.uid = uid}));
  SHOAL_CO_ASSIGN(const auto all, co_await sandboxes(uid));
  for (const Sandbox& sandbox : all) {
    SHOAL_CO_TRY(co_await client_.remove(method::stop_sandbox, id_request(sandbox.id)));
    SHOAL_CO_TRY(co_await client_.remove(method::remove_sandbox, id_request(sandbox.id)));
  }
  co_return co_await on_disk(uid, &PodFiles::remove_sandbox, uid);
}

Task<Status> Pods::add_address(Sandbox& sandbox, Listed& next) {
  if (listed_.addresses.contains(sandbox.id)) {
    sandbox.status.ip = listed_.addresses.at(sandbox.id);
  } else {
    SHOAL_CO_ASSIGN(sandbox.status.ip, co_await address(sandbox.id));
  }
  if (sandbox.status.ready) next.addresses[sandbox.id] = sandbox.status.ip;
  co_return Status();
}

// A container that was created but never started is left out. start_container() replaces it.
Task<Status> Pods::add_container(Sandbox& sandbox, const ListedContainer& container, Listed& next) {
  const std::pair<std::string, State> version(container.id, container.state);
  ContainerStatus status;
  if (listed_.containers.contains(version)) {
    status = listed_.containers.at(version);
  } else {
    SHOAL_CO_ASSIGN(status, co_await inspect(container.key, container.id));
  }
  next.containers[version] = status;
  if (status.state != ContainerState::created) sandbox.status.containers.push_back(status);
  co_return Status();
}

Task<Result<std::vector<SandboxStatus>>> Pods::list() {
  SHOAL_CO_TRY(co_await client_.refresh_version());
  SHOAL_CO_ASSIGN(auto all, co_await sandboxes(Uid()));
  SHOAL_CO_ASSIGN(const auto all_containers, co_await containers(Uid()));
  for (const std::string& id : resized_) listed_.containers.erase({id, State::running});
  resized_.clear();
  Listed next;
  std::vector<SandboxStatus> result;
  for (Sandbox& sandbox : all) {
    const Status addressed = co_await add_address(sandbox, next);
    if (addressed.code() == Code::not_found) continue;
    SHOAL_CO_TRY(addressed);
    for (const ListedContainer& each : all_containers) {
      if (each.sandbox_id != sandbox.id) continue;
      const Status added = co_await add_container(sandbox, each, next);
      if (added.code() != Code::not_found) SHOAL_CO_TRY(added);
    }
    result.push_back(std::move(sandbox.status));
  }
  listed_ = std::move(next);
  co_return std::move(result);
}

Task<Result<std::vector<ListedContainer>>> Pods::containers(Uid uid) {
  const auto request = list_containers_request(options_.node, uid);
  const auto list = co_await client_.call(method::list_containers, request);
  if (!list.ok() && uid.empty()) co_return co_await pod_by_pod(list.status(), &Pods::containers);
  SHOAL_CO_TRY(list.status());
  co_return read_containers(*list);
}

// The list for the node includes containers that other programs have created.
Task<Result<std::vector<std::string>>> Pods::used_images(Uid uid) {
  v1::ContainerListRequest request;
  if (!uid.empty()) request = list_containers_request(options_.node, uid);
  const auto list = co_await client_.call(method::list_containers, request);
  if (!list.ok() && uid.empty()) co_return co_await pod_by_pod(list.status(), &Pods::used_images);
  SHOAL_CO_TRY(list.status());
  const auto images = read_used_images(*list);
  co_return std::vector<std::string>(images.begin(), images.end());
}

Task<Result<std::string>> Pods::find(ContainerKey key) {
  SHOAL_CO_ASSIGN(const auto all, co_await containers(key.pod_uid));
  for (const ListedContainer& each : all)
    if (each.key == key) co_return each.id;
  co_return Status(Code::not_found, "container not found (\"" + key.name + "\")");
}

Task<Result<ContainerStatus>> Pods::inspect(ContainerKey key, std::string id, Detail detail) {
  const v1::ContainerStatusRequest request{id, detail == Detail::with_pid};
  const auto response = co_await client_.call(method::container_status, request);
  // The verbose answer repeats the environment. The monitor must still see the exit and the log.
  if (response.status().code() == Code::too_large && request.verbose)
    co_return co_await inspect(key, id);
  SHOAL_CO_TRY(response.status());
  Container container = read_container(*response);
  container.status.id = public_id(id);
  if (container.status.state == ContainerState::exited) {
    auto exit = co_await on_disk(key.pod_uid, &PodFiles::complete_exit, key, container);
    container.status.exit = std::move(exit);
  }
  co_return std::move(container.status);
}

Task<Result<std::string>> Pods::create_container(Uid uid, ContainerSpec spec,
                                                 std::string target_id) {
  ContainerPlace place{.target_id = target_id, .seccomp_folder = options_.seccomp_dir};
  SHOAL_CO_ASSIGN(place.sandbox_id, co_await ready_sandbox(uid));
  if (!spec.target.empty() && target_id.empty())
    co_return Status(Code::bad_request, "unable to find target container " + spec.target);
  // The check of the sandbox has not covered ephemeral containers, and the runtime may have been
  // replaced since.
  std::optional<RuntimeFacts> runtime;
  if (!spec.requirements.empty() || std::ranges::any_of(spec.mounts, &Mount::recursive_read_only)) {
    const auto facts = co_await runtime_facts();
    SHOAL_CO_TRY(failed_as(Code::bad_request, facts.status()));
    runtime = *facts;
  }
  const auto request =
      co_await on_disk(uid, &PodFiles::prepare_container, uid, spec, place, runtime);
  SHOAL_CO_TRY(failed_as(Code::bad_request, request.status()));
  const auto created = co_await client_.call(method::create_container, *request, change_timeout);
  SHOAL_CO_TRY(failed_as(Code::bad_request, created.status()));
  const Status linked = co_await on_disk(uid, &PodFiles::link_log, *request, created->id);
  SHOAL_CO_TRY(failed_as(Code::bad_request, linked));
  co_return created->id;
}

Task<Status> Pods::start_container(Uid uid, ContainerSpec spec, std::string& id) {
  SHOAL_CO_TRY(check_container(spec));
  SHOAL_CO_ASSIGN(const auto existing, co_await containers(uid));
  SHOAL_CO_TRY(check_image_volumes(spec, client_));
  std::string target_id;
  for (const ListedContainer& each : existing) {
    if (each.key.name == spec.target && each.state == State::running) target_id = each.id;
    if (each.key.name != spec.name) continue;
    // An attempt in an unknown state was reported as lost, but may still be running.
    if (each.state == State::unknown)
      SHOAL_CO_TRY(co_await client_.remove(method::stop_container, stop_request(each.id, 0s)));
    if (each.key.attempt != spec.attempt) continue;
    SHOAL_CO_ASSIGN(const ContainerStatus status, co_await inspect(each.key, each.id));
    if (status.state != ContainerState::created) {
      id = each.id;
      co_return Status();
    }
    // This fails while the runtime still works on the interrupted start.
    const Status removed = co_await client_.remove(method::remove_container, id_request(each.id));
    SHOAL_CO_TRY(failed_as(Code::unavailable, removed));
    (void)co_await on_disk(uid, &PodFiles::remove_container, each.key, status.log_path);
  }
  if (existing.size() >= containers_of_pod_max)
    co_return Status(Code::bad_request,
                     "a pod may have at most 1,000 containers, including their previous runs");
  SHOAL_CO_ASSIGN(id, co_await create_container(uid, spec, target_id));
  const auto started = co_await client_.start(method::start_container, id_request(id));
  co_return failed_as(Code::invalid, started.status());
}

Task<Status> Pods::stop_container(ContainerKey key, Duration grace) {
  SHOAL_CO_ASSIGN(const std::string id, co_await find(key));
  SHOAL_CO_TRY(co_await on_disk(key.pod_uid, &PodFiles::prepare_stop, key.pod_uid));
  grace = std::clamp(grace, Duration::zero(), grace_max);
  const auto stopped = co_await client_.call(method::stop_container, stop_request(id, grace),
                                             grace + change_timeout);
  co_return stopped.status();
}

Task<Status> Pods::resize_container(ContainerKey key, Resources resources) {
  SHOAL_CO_ASSIGN(const std::string id, co_await find(key));
  resized_.insert(id);  // in case this task is cancelled
  const auto resized = co_await client_.call(method::resize_container,
                                             resize_request(id, resources), change_timeout);
  resized_.insert(id);
  co_return resized.status();
}

Task<Status> Pods::remove_container(ContainerKey key) {
  const auto id = co_await find(key);
  if (id.status().code() == Code::not_found) co_return Status();
  SHOAL_CO_TRY(id.status());
  SHOAL_CO_ASSIGN(const ContainerStatus status, co_await inspect(key, *id));
  SHOAL_CO_TRY(co_await client_.remove(method::remove_container, id_request(*id)));
  co_return co_await on_disk(key.pod_uid, &PodFiles::remove_container, key, status.log_path);
}

Task<Result<ExecResult>> Pods::exec_sync(ContainerKey key, std::vector<std::string> command,
                                         Duration timeout) {
  SHOAL_CO_ASSIGN(const std::string id, co_await find(key));
  timeout = std::clamp<Duration>(timeout, 1s, grace_max);
  const auto response = co_await client_.call(
      method::exec_sync, exec_sync_request(id, command, timeout), timeout + query_timeout);
  if (response.ok()) co_return read_exec(*response);
  if (response.status().code() != Code::timeout) co_return response.status();
  SHOAL_CO_TRY(co_await find(key));  // the command is not to blame if the runtime hangs
  co_return ExecResult{.exit_code = 137, .timed_out = true};
}

Task<Result<std::string>> Pods::stream_url(StreamRequest stream) {
  std::string id;
  if (stream.verb == StreamRequest::Verb::port_forward) {
    SHOAL_CO_ASSIGN(id, co_await ready_sandbox(stream.container.pod_uid));
  } else {
    SHOAL_CO_ASSIGN(id, co_await find(stream.container));
  }
  SHOAL_CO_ASSIGN(const auto response, co_await open_stream(client_, id, stream));
  co_return response.url;
}

Task<Result<std::vector<ContainerStats>>> Pods::stats(Uid uid) {
  const bool exists = co_await has_sandbox(uid);
  if (!exists) co_return Status(Code::not_found, "pod " + uid + " has no sandbox");
  const auto request = filtered_request(options_.node, uid);
  SHOAL_CO_ASSIGN(const auto list, co_await client_.call(method::list_stats, request));
  auto all = read_stats(list);
  for (ContainerStats& each : all) {
    if (each.running) continue;
    const v1::ContainerStatusRequest which{each.id};
    const auto status = co_await client_.call(method::container_status, which);
    each.layer_outdated =
        !status.ok() || each.layer_measured <= read_container(*status).status.exit.finished;
  }
  co_return std::move(all);
}

}  // namespace shoal::runtime::cri
