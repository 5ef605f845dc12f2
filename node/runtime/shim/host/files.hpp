#pragma once
// File operations of the shim. They do not throw; the reason of a failure is in errno.

#include <string>
#include <string_view>

#include "schema/base/fd.hpp"

namespace shoal::shim {

// Reads at most `max` bytes of a file. Returns an empty string if it cannot be read.
std::string read_file(const std::string& path, size_t max = 1 << 20);
// Reads a resolv.conf for pods. They cannot reach the loopback address of systemd-resolved, so if
// that is the only server, this returns the file with the servers behind it.
std::string read_resolv_conf(const std::string& path,
                             const std::string& behind = "/run/systemd/resolve/resolv.conf");
std::string read_end(const std::string& path, size_t max);           // its last bytes
bool write_file(const std::string& path, std::string_view content);  // overwrites an existing file
// Creates a file atomically with mode 0600. If `synced`, it also survives a crash of the machine.
bool write_record(const std::string& folder, const std::string& name, std::string_view content,
                  bool synced);
bool make_folders(const std::string& path, unsigned mode = 0755);
std::string with_errno(std::string text);  // "text: No such file or directory"

}  // namespace shoal::shim
