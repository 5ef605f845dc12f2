#pragma once

#include "schema/base/status.hpp"

namespace shoal::node {

// Makes fsync() and related calls return at once and without an effect, in this process and those
// that it starts. This includes the calls of libraries such as RocksDB. Call it before the first
// thread is created.
Status skip_fsync();

}  // namespace shoal::node
