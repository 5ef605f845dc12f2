#pragma once
// Reads private files. Refuses files that other users can read, and files larger than
// pem_file_bytes_max.

#include <cstdint>
#include <string>

#include "schema/base/result.hpp"

namespace shoal::tls {

constexpr size_t pem_file_bytes_max = 1 << 20;

// Who may read a file besides its owner.
enum class Readers : uint8_t { nobody, group, everybody };
Result<std::string> read_private_file(const std::string& path, Readers readers = Readers::nobody);

}  // namespace shoal::tls
