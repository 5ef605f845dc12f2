#pragma once
// The file DATA/removed tells `shoal reset` that the cluster no longer needs this node. shoald
// deletes it at each start, because the node may have been recovered since.

#include <string>

#include "actors/net/tls/pem_file.hpp"

namespace shoal::cluster {

inline std::string removal_note_of(const std::string& data_dir) {
  return data_dir + "/removed";
}

// Errors are ignored. Without the file, `shoal reset` still works, but needs --yes.
inline void save_removal_note(const std::string& data_dir, const Status& why) {
  (void)tls::write_private_file(removal_note_of(data_dir), why.message() + "\n");
}

}  // namespace shoal::cluster
