#pragma once
// The WireGuard key of a node is a file in its data directory, and never leaves the machine.
//
// Each handshake carries the sender's time, and peers refuse one that is older than the last one of
// the same key. So the file's modification time records the latest time at which the key was in
// use, and a key whose time lies in the future is replaced. All functions block.

#include <string>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::network {

std::string tunnel_key_path(const std::string& data_dir);

// Returns the 32 bytes of the public key. Makes a new key if `renew` is set, if there is no valid
// one, or if the clock has jumped back.
Result<std::string> open_tunnel_key(const std::string& data_dir, bool renew, WallTime now);

void note_key_in_use(const std::string& data_dir, WallTime now);
// Returns how far the clock is behind the latest use of the key; zero if that is negligible.
Duration clock_behind_key(const std::string& data_dir, WallTime now);

}  // namespace shoal::network
