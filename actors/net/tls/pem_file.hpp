#pragma once
// Reads and writes private files. A write is atomic (a temporary file, fsync, rename) and sets mode
// 0600. A read refuses files that other users can read and files larger than pem_file_bytes_max.

#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::tls {

constexpr size_t pem_file_bytes_max = 1 << 20;

Status write_private_file(const std::string& path, std::string_view content);
// Who may read a file besides its owner.
enum class Readers : uint8_t { nobody, group, everybody };
Result<std::string> read_private_file(const std::string& path, Readers readers = Readers::nobody);

}  // namespace shoal::tls
