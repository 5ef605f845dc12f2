#pragma once
// PodCertificates is the part of a pod's actor that requests the certificates for its volumes, one
// step at a time.

#include "node/agent/certificates/pod_certificate.hpp"
#include "node/agent/pod/local_pod.hpp"

namespace shoal::agent {

class PodCertificates {
 public:
  explicit PodCertificates(LocalPod& pod) : pod_(pod) {}

  // Returns true if the files of a certificate must be written.
  bool renew(const core::Pod& pod, const objects::View& view);
  Result<Credentials> credentials(const core::Pod& pod,
                                  const core::PodCertificateProjection& wanted);

  void on(const KeyGenerated& m);
  void on(const WriteEnded& m);
  void end_pause();  // after PodWait::certificate

 private:
  void generate_key(const std::string& name, const std::string& type);
  void write_request(const objects::View& view, const Result<objects::Operation>& operation);
  void end_step(const Status& status);

  LocalPod& pod_;
  std::map<std::string, PodCertificate> certificates_;  // by the name of the request
  bool step_running_ = false;
};

}  // namespace shoal::agent
