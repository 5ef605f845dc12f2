@0x933fae0ad63a40a5;
# Requests for certificates, and bundles of trusted ones.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "certificates", group = "certificates.k8s.io", version = "v1",
    openapi = "io.k8s.api.certificates.v1");

struct CertificateSigningRequest
    $Api.kind(plural = "certificatesigningrequests", short = ["csr"], clusterScoped = true,
      generation = false, behaviour = true, status = true, selectable = ["spec.signerName"],
      nameFormat = "path-segment",
      subresources = [
        (name = "approval", kind = "CertificateSigningRequest", verbs = "get,patch,update")],
      columns = [
        (name = "Name", format = "name"),
        (name = "Age"),
        (name = "SignerName", cell = ".spec.signerName", none = "<none>"),
        (name = "Requestor", cell = ".spec.username"),
        (name = "RequestedDuration", doc = "Requested validity of the certificate."),
        (name = "Condition", doc = "Decisions about the request.")]) {
  # Asks for a signed X.509 certificate. The request must be approved; then the signer that it names
  # issues the certificate. Finished requests are deleted after a while.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :CertificateSigningRequestSpec $Api.proto(2) $Api.always $Api.listed;
  # The request. Cannot be changed, except for its creation by the system.
  status @2 :CertificateSigningRequestStatus $Api.proto(3) $Api.always;
  # Whether the request was approved, and the certificate. Written by the approver and the signer.
}

struct CertificateSigningRequestSpec {
  # A request for a certificate, and who made it.
  request @0 :Data $Api.proto(1) $Api.optional $Api.always $Api.listed;
  # The request in PKCS#10 format, PEM encoded (CERTIFICATE REQUEST).
  signerName @1 :Text $Api.proto(7) $Api.always $Api.required;
  # Name of the signer that should issue the certificate, for example
  # kubernetes.io/kube-apiserver-client.
  expirationSeconds :union $Api.proto(8) { unset @2 :Void; value @3 :Int32; }
  # Number of seconds for which the certificate should be valid. The signer may choose another time.
  # At least 600. By default the signer decides.
  usages @4 :List(Text) $Api.proto(5)
      $Api.enum(["any", "cert sign", "client auth", "code signing", "content commitment",
          "crl sign", "data encipherment", "decipher only", "digital signature",
          "email protection", "encipher only", "ipsec end system", "ipsec tunnel", "ipsec user",
          "key agreement", "key encipherment", "microsoft sgc", "netscape sgc", "ocsp signing",
          "s/mime", "server auth", "signing", "timestamping"]);
  # What the certificate may be used for, for example client auth or server auth. Each signer only
  # accepts some of them.
  username @5 :Text $Api.proto(2);
  # Name of the user who made the request. Set by the system.
  uid @6 :Text $Api.proto(3);
  # UID of the user who made the request. Set by the system.
  groups @7 :List(Text) $Api.proto(4);
  # Groups of the user who made the request. Set by the system.
  extra @8 :List(Api.Entry(Meta.TextList)) $Api.proto(6);
  # Further attributes of the user who made the request. Set by the system.
}

struct CertificateSigningRequestStatus {
  # Whether a request was approved, and the certificate.
  conditions @0 :List(CertificateSigningRequestCondition) $Api.proto(1) $Api.listMap(["type"]);
  # Decisions about the request. Approved, Denied and Failed are the known types; they cannot be
  # removed.
  certificate @1 :Data $Api.proto(2);
  # The issued certificate, PEM encoded. Empty until the signer has issued it.
}

struct CertificateSigningRequestCondition {
  # A decision about a request.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Approved, Denied or Failed.
  status @1 :Text $Api.proto(6) $Api.always $Api.listed;
  # Always True for Approved, Denied and Failed.
  reason @2 :Text $Api.proto(2);
  # Reason for the decision, as one word in CamelCase.
  message @3 :Text $Api.proto(3);
  # Details about the decision, for people.
  lastUpdateTime @4 :Api.Time $Api.proto(4) $Api.always;
  # When the condition was last updated.
  lastTransitionTime @5 :Api.Time $Api.proto(5) $Api.always;
  # When the status last changed from one value to another.
}

struct ClusterTrustBundle
    $Api.kind(plural = "clustertrustbundles", clusterScoped = true, generation = false,
      behaviour = true, selectable = ["spec.signerName"], nameFormat = "path-segment",
      columns = [
        (name = "Name", format = "name"),
        (name = "SignerName", cell = ".spec.signerName", none = "<none>")]) {
  # A set of trusted root certificates that pods can mount as a file. Every user can read it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ClusterTrustBundleSpec $Api.proto(2) $Api.always $Api.listed;
  # The certificates.
}

struct ClusterTrustBundleSpec {
  # A set of trusted root certificates.
  signerName @0 :Text $Api.proto(1) $Api.immutable;
  # Name of the signer whose certificates these are. The object's name must then begin with it:
  # example.com:signer:... Unset means that they belong to no signer. Cannot be changed.
  trustBundle @1 :Text $Api.proto(2) $Api.always $Api.required;
  # The certificates, PEM encoded (CERTIFICATE), without duplicates.
}

struct PodCertificateRequest
    $Api.kind(plural = "podcertificaterequests", generation = false, behaviour = true,
      status = true, selectable = ["spec.signerName", "spec.podName", "spec.nodeName"],
      columns = [
        (name = "Name", format = "name"),
        (name = "PodName", cell = ".spec.podName"),
        (name = "ServiceAccountName", cell = ".spec.serviceAccountName"),
        (name = "NodeName", cell = ".spec.nodeName"),
        (name = "SignerName", cell = ".spec.signerName"),
        (name = "State", doc = "Pending, Issued, Denied or Failed."),
        (name = "UnverifiedUserAnnotations", cell = ".spec.unverifiedUserAnnotations",
          none = "<none>")]) {
  # Asks for a certificate for a pod. The node creates it for pods that mount a podCertificate
  # volume.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :PodCertificateRequestSpec $Api.proto(2) $Api.always $Api.listed
      $Api.format("open");
  # The request. Cannot be changed.
  status @2 :PodCertificateRequestStatus $Api.proto(3) $Api.always;
  # Whether the certificate was issued. Written by the signer.
}

struct PodCertificateRequestSpec {
  # A request for a certificate for a pod.
  signerName @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the signer that should issue the certificate.
  podName @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the pod.
  podUID @2 :Text $Api.proto(3) $Api.always $Api.required;
  # UID of the pod.
  serviceAccountName @3 :Text $Api.proto(4) $Api.always $Api.required;
  # Name of the pod's service account.
  serviceAccountUID @4 :Text $Api.proto(5) $Api.always $Api.required;
  # UID of the pod's service account.
  nodeName @5 :Text $Api.proto(6) $Api.always $Api.required;
  # Name of the node that the pod runs on.
  nodeUID @6 :Text $Api.proto(7) $Api.always $Api.required;
  # UID of the node that the pod runs on.
  maxExpirationSeconds :union $Api.proto(8)
      $Api.default("86400") { unset @7 :Void; value @8 :Int32; }
  # Longest time in seconds for which the certificate may be valid. The signer may choose a shorter
  # one. Defaults to 86400 (24 hours).
  stubPKCS10Request @9 :Data $Api.proto(12) $Api.optional $Api.always $Api.listed;
  # A certificate request in PKCS#10 format, DER encoded, that carries the public key and proves
  # that the node has the private key. The signer ignores its other content.
  unverifiedUserAnnotations @10 :List(Api.Entry(Text)) $Api.proto(11);
  # Values from the pod for the signer. The system does not check them.
}

struct PodCertificateRequestStatus {
  # The certificate of a pod, or why there is none.
  conditions @0 :List(Meta.Condition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # Result of the request: Issued, Denied or Failed. Only one of them can be present.
  certificateChain @1 :Text $Api.proto(2);
  # The issued certificate, followed by intermediate ones, PEM encoded.
  notBefore @2 :Api.Time $Api.proto(4) $Api.optional;
  # When the certificate begins to be valid.
  beginRefreshAt @3 :Api.Time $Api.proto(5) $Api.optional;
  # When the node should begin to ask for a new certificate.
  notAfter @4 :Api.Time $Api.proto(6) $Api.optional;
  # When the certificate expires.
}
