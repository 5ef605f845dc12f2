# The unit tests of a foreign architecture run under qemu-user (tools/dev/debian12).
if(CMAKE_LIBRARY_ARCHITECTURE AND NOT CMAKE_LIBRARY_ARCHITECTURE MATCHES "^${CMAKE_HOST_SYSTEM_PROCESSOR}")
  set(SHOAL_EMULATED ON)
  # ctest leaves out these tests, because qemu-user 7.2 lacks what they test. They need a kernel of that architecture.
  set(SHOAL_TESTS_NOT_EMULATED
    # mount_setattr(), without which no container starts
    AsRoot.* InheritedState.* RealPods.* RealShims.* OlderShims.are_replaced_when_nothing_runs_in_the_pod
    # the netlink protocol of nftables
    LinkFamily.*
    # openat2()
    ContainerPath.follows_no_link_that_could_leave_the_root
    Volumes.a_sub_path_follows_links_only_within_its_volume
    Volumes.any_user_can_pass_through_folders_whatever_the_umask
    # a posix_spawn() that waits until the program has started
    Probe.does_not_wait_for_a_command_that_hangs_or_for_its_children
    Spawn.sets_the_environment_and_reports_a_missing_program
    Subprocess.ReportsWhyAProgramHasFailed
    # the start time and the counters in /proc/self/stat
    Guarded.an_injected_stop_is_not_a_busy_loop
    ThreadUsage.shows_the_memory_that_a_thread_touches)
endif()
