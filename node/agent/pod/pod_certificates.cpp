#include "node/agent/pod/pod_certificates.hpp"

#include "actors/runtime/services/skewed_clock.hpp"
#include "schema/kinds/certificates/certificates.hpp"

namespace shoal::agent {
namespace {

constexpr Duration certificate_step_retry = 5s;

objects::Operation deletion_of(const certificates::PodCertificateRequest& request) {
  objects::Operation remove;
  remove.verb = objects::Operation::Verb::remove;
  remove.kind = &objects::View::kind_of<certificates::PodCertificateRequest>();
  remove.namespace_ = request.metadata.namespace_;
  remove.name = request.metadata.name;
  remove.uid = request.metadata.uid;
  return remove;
}

}  // namespace

bool PodCertificates::renew(const core::Pod& pod, const objects::View& view) {
  using Step = PodCertificate::Step;
  const WallTime now = true_clock_of(pod_.context.clock()).wall();
  if (step_running_ || !pod_.setup().generating_keys) return false;
  bool write_files = false;
  for (const auto& [name, source] : certificate_sources(pod)) {
    PodCertificate& certificate = certificates_[name];
    const auto request = view.get<certificates::PodCertificateRequest>(pod_.name.namespace_, name);
    switch (certificate.advance(request.value.get(), now)) {
      case Step::generate_key:
        generate_key(name, source->keyType);
        return write_files;
      case Step::create_request:
        write_request(
            view, plan_certificate_request(view, pod, name, *source, certificate.pending_key()));
        return write_files;
      case Step::delete_request:
        write_request(view, deletion_of(*request));
        return write_files;
      case Step::write_files:
        write_files = true;
        [[fallthrough]];
      case Step::wait:
        pod_.requeue_in(certificate.delay(now));
    }
    if (!certificate.refusal().empty())
      pod_.events.record_problem("FailedCertificate", certificate.refusal());
  }
  return write_files;
}

Result<Credentials> PodCertificates::credentials(const core::Pod& pod,
                                                 const core::PodCertificateProjection& wanted) {
  for (const auto& [name, source] : certificate_sources(pod))
    if (source == &wanted) return certificates_[name].credentials();
  return Status(Code::invalid,
                "a pod can have at most " + std::to_string(pod_certificates_max) + " certificates");
}

void PodCertificates::generate_key(const std::string& name, const std::string& type) {
  step_running_ = true;
  pod_.setup().generating_keys->post([name, type, self = pod_.self] {
    auto key = generate_pod_key(type);
    if (!key.ok()) return self.send(KeyGenerated{name, key.status()});
    self.send(KeyGenerated{name, Status(), std::move(key->pem), std::move(key->request)});
  });
}

void PodCertificates::on(const KeyGenerated& m) {
  if (m.status.ok()) certificates_[m.name].set_key(PodKey{m.key_pem, m.request});
  end_step(m.status);
}

void PodCertificates::write_request(const objects::View& view,
                                    const Result<objects::Operation>& operation) {
  step_running_ = true;
  if (!operation.ok()) return end_step(operation.status());
  auto write =
      pod_.setup().writer.plan(pod_.setup().node, pod_.node.table->adopted().value_or(NodeEpoch{}),
                               view, *operation, pod_.context.wall(), pod_.context.random().seed());
  if (!write.ok() || !*write) return end_step(write.status());
  const WriteEnded ended{operation->namespace_ + "/" + operation->name};
  pod_.setup().writer(std::move(**write), pod_.self.reply_as(ended, write_timeout));
}

void PodCertificates::on(const WriteEnded& m) {
  end_step(m.status.ok() && !m.value.committed() ? store::to_status(m.value) : m.status);
}

void PodCertificates::end_step(const Status& status) {
  if (!status.ok()) pod_.events.record_problem("FailedCertificate", status.message());
  pod_.self.send_later(status.ok() ? Duration::zero() : certificate_step_retry,
                       PodTimer{PodWait::certificate});
}

void PodCertificates::end_pause() {
  step_running_ = false;
  pod_.reconcile();
}

}  // namespace shoal::agent
