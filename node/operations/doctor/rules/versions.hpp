#pragma once
// The versions of other programs with which shoal has run; see docs/reference/systems.md. Pure.

#include "node/operations/doctor/rules/finding.hpp"

namespace shoal::doctor {

struct TestedProgram {
  using Version = std::pair<int, int>;  // major and minor

  const char* name;
  const char* program;
  const char* version_flag;
  Version oldest, newest;
  Finding::Level if_older;  // a newer version is always a warning
  const char* feature;      // what needs the program
};

inline constexpr TestedProgram tested_programs[] = {
    {"containerd", "containerd", "--version", {1, 6}, {2, 2}, Finding::Level::error, "pods"},
    {"HAProxy", "haproxy", "-v", {2, 4}, {3, 2}, Finding::Level::error, "Ingresses"},
    {"restic", "restic", "version", {0, 12}, {0, 19}, Finding::Level::warning, "volume backups"},
    {"Ceph",
     "ceph-mon",
     "--version",
     {16, 2},
     {20, 2},
     Finding::Level::warning,
     "replicated volumes"}};

// `output` is what the program prints for its version flag.
Finding check_version(const TestedProgram& tested, std::string_view output);

}  // namespace shoal::doctor
