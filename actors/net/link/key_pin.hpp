#pragma once
// Returns the pin (hash) of a certificate's public key. For the two files of this folder that
// handle certificates.

#include "schema/base/link.hpp"

struct x509_st;

namespace shoal::link {

KeyPin pin_of(x509_st* certificate);

}  // namespace shoal::link
