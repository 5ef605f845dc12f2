#pragma once
// The methods of CRI that the driver calls, with the types of their messages.

#include "node/runtime/cri/messages/cri.hpp"

namespace shoal::runtime::cri {

template <class Request, class Response>
struct Method {
  const char* name;
};

namespace method {

using namespace v1;

inline constexpr Method<Empty, Version> version{"Version"};
inline constexpr Method<StatusRequest, StatusResponse> status{"Status"};

inline constexpr Method<RunSandboxRequest, Id> run_sandbox{"RunPodSandbox"};
inline constexpr Method<Id, SandboxStatusResponse> sandbox_status{"PodSandboxStatus"};
inline constexpr Method<FilteredRequest, SandboxList> list_sandboxes{"ListPodSandbox"};
inline constexpr Method<Id, Empty> stop_sandbox{"StopPodSandbox"};
inline constexpr Method<Id, Empty> remove_sandbox{"RemovePodSandbox"};

inline constexpr Method<CreateContainerRequest, Id> create_container{"CreateContainer"};
inline constexpr Method<Id, Empty> start_container{"StartContainer"};
inline constexpr Method<ContainerStatusRequest, ContainerStatusResponse> container_status{
    "ContainerStatus"};
inline constexpr Method<ContainerListRequest, ContainerList> list_containers{"ListContainers"};
inline constexpr Method<FilteredRequest, StatsList> list_stats{"ListContainerStats"};
inline constexpr Method<ResizeRequest, Empty> resize_container{"UpdateContainerResources"};
inline constexpr Method<Id, Empty> reopen_log{"ReopenContainerLog"};
inline constexpr Method<StopRequest, Empty> stop_container{"StopContainer"};
inline constexpr Method<Id, Empty> remove_container{"RemoveContainer"};

inline constexpr Method<ExecSyncRequest, ExecSyncResponse> exec_sync{"ExecSync"};
inline constexpr Method<ExecRequest, StreamResponse> exec{"Exec"};
inline constexpr Method<AttachRequest, StreamResponse> attach{"Attach"};
inline constexpr Method<PortForwardRequest, StreamResponse> port_forward{"PortForward"};

inline constexpr Method<ImageQuery, ImageStatusResponse> image_status{"ImageStatus"};
inline constexpr Method<PullRequest, Id> pull_image{"PullImage"};
inline constexpr Method<Empty, ImageListResponse> list_images{"ListImages"};
inline constexpr Method<ImageQuery, Empty> remove_image{"RemoveImage"};
inline constexpr Method<Empty, ImageDisks> image_disks{"ImageFsInfo"};

}  // namespace method
}  // namespace shoal::runtime::cri
