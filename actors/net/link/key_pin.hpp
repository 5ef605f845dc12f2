#pragma once
// Returns the pin (hash) of a certificate's public key. For the two files of this folder that
// handle certificates.

#include "actors/net/tls/certificate.hpp"
#include "schema/base/link.hpp"

namespace shoal::link {

KeyPin pin_of(const tls::Certificate& certificate);

}  // namespace shoal::link
