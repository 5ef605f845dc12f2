@0xd93b6f20a7c45e18;
# A worker has no keys of the cluster. A replica signs the certificate of its kubelet port, and
# checks the callers of that port (docs/internals/workers.md).

using Mail = import "mail.capnp";
$Mail.folder("node/identity/kubelet_port");
$Mail.namespace("identity");

struct CredentialsMail $Mail.mailbox {
  # From a worker to the target "credentials" of its upstream.
  union {
    getCertificate @0 :GetCertificate;  # Sign a serving certificate for this worker.
    checkCaller @1 :CheckCaller;  # Authenticate and authorize a request to the kubelet API.
  }
}

struct GetCertificate {
  publicKey @0 :Text $Mail.max(1024);  # In PEM.
  installed @1 :Text $Mail.max(64);  # The version that the worker uses; empty: none.
  reply @2 :Mail.Reply(WorkerCertificate);
  # Sent when there is another version. After some seconds, it is sent without a certificate.
}

struct WorkerCertificate {
  version @0 :Text;  # Changes whenever the worker needs a new certificate or other authorities.
  certificate @1 :Text;  # In PEM. Empty if the installed version is current.
  clientAuthorities @2 :Text;  # The authorities that may sign user certificates, in PEM.
}

struct CheckCaller {
  certificateUser @0 :Text $Mail.max(1024);  # From the client certificate that the worker verified.
  certificateGroups @1 :List(Text) $Mail.max(256);  # From the same certificate.
  authorization @2 :Text $Mail.secret $Mail.max(65536);  # The header of the request.
  method @3 :Text $Mail.max(32);  # Of the request.
  path @4 :Text $Mail.max(1024);  # Of the request.
  reply @5 :Mail.Reply(Mail.Done);  # An error is the answer for the caller.
}

struct IssuerMail $Mail.mailbox {
  # The actor that answers these requests on a replica.
  union {
    certifyWorker @0 :CertifyWorker;  # A worker has sent GetCertificate.
    checkForWorker @1 :CheckForWorker;  # A worker has sent CheckCaller.
    authoritiesChanged @2 :Void;  # The keys of the cluster may have been rotated.
  }
}

struct CertifyWorker {
  worker @0 :Text;  # The name that the link has authenticated.
  request @1 :GetCertificate;  # Untrusted.
}

struct CheckForWorker {
  worker @0 :Text;  # The name that the link has authenticated.
  request @1 :CheckCaller;  # Untrusted.
}

struct RenewalMail $Mail.mailbox {
  # The actor that keeps the certificate of a worker current.
  askForCertificate @0 :Void;  # Send the next GetCertificate.
}
