// The flags of kube-apiserver 1.37.

#include "tools/sdk/envtest/api_server.hpp"

namespace shoal::envtest {
namespace {

constexpr Flag used[] = {
    {"advertise-address", "IP", "the address in the endpoints of the Service kubernetes"},
    {"allow-privileged", "", "only true: privileged containers are always allowed"},
    {"api-audiences", "LIST", "audiences of the API; tokens for others are refused"},
    {"authorization-mode", "LIST", "RBAC or Node,RBAC, which are the same without nodes"},
    {"bind-address", "IP", "the address to listen on (default: 0.0.0.0)"},
    {"cert-dir", "FOLDER", "serve with its apiserver.crt and apiserver.key"},
    {"client-ca-file", "FILE", "accept client certificates that these authorities signed"},
    {"default-not-ready-toleration-seconds", "N", "of pods that do not say it (default: 300)"},
    {"default-unreachable-toleration-seconds", "N", "of pods that do not say it (default: 300)"},
    {"disable-admission-plugins", "LIST", "admission plugins that do not run"},
    {"etcd-servers", "URL", "the program etcd of this folder"},
    {"help", "", "print this text"},
    {"secure-port", "PORT", "the port of the API (default: 6443)"},
    {"service-account-issuer", "URL", "issuer of service account tokens; may be repeated"},
    {"service-account-jwks-uri", "URL", "where others find the keys of the tokens"},
    {"service-account-key-file", "FILE", "accept tokens that these keys signed; may be repeated"},
    {"service-account-signing-key-file", "FILE", "the private key that signs tokens"},
    {"service-cluster-ip-range", "CIDR", "range of the cluster IPs of Services; IPv4 only"},
    {"tls-cert-file", "FILE", "serve with this certificate"},
    {"tls-private-key-file", "FILE", "the key of --tls-cert-file"},
    {"token-auth-file", "FILE", "static bearer tokens: token,user,uid,\"group,group\""},
    {"v", "LEVEL", "4 and higher: log more"},
    {"version", "", "print the version"},
};

constexpr std::string_view without_effect = R"(
allow-metric-labels allow-metric-labels-manifest apiserver-count
audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-max-wait
audit-log-batch-throttle-burst audit-log-batch-throttle-qps audit-log-format audit-log-maxage
audit-log-maxbackup audit-log-maxsize audit-log-mode audit-log-path
audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version
audit-policy-file audit-webhook-batch-buffer-size audit-webhook-batch-initial-backoff
audit-webhook-batch-max-size audit-webhook-batch-max-wait audit-webhook-batch-throttle-burst
audit-webhook-batch-throttle-qps audit-webhook-config-file audit-webhook-initial-backoff
audit-webhook-mode audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size
audit-webhook-version coordinated-leadership-lease-duration
coordinated-leadership-renew-deadline coordinated-leadership-retry-period cors-allowed-origins
debug-socket-path default-watch-cache-size delete-collection-workers disabled-metrics
egress-selector-config-file emulated-version enable-admission-plugins endpoint-reconciler-type
etcd-compaction-interval etcd-count-metric-poll-period etcd-db-metric-poll-interval
etcd-healthcheck-timeout etcd-prefix etcd-readycheck-timeout event-ttl external-hostname
feature-gates goaway-chance http2-max-streams-per-connection kubelet-certificate-authority
kubelet-client-certificate kubelet-client-key kubelet-port kubelet-preferred-address-types
kubelet-read-only-port kubelet-timeout kubernetes-service-node-port lease-reuse-duration-seconds
livez-grace-period log-flush-frequency log-json-info-buffer-size log-text-info-buffer-size
logging-format max-connection-bytes-per-sec max-mutating-requests-inflight max-requests-inflight
min-compatibility-version min-request-timeout peer-advertise-ip peer-advertise-port peer-ca-file
proxy-client-cert-file proxy-client-key-file request-timeout runtime-config
service-account-max-token-expiration
service-node-port-range
show-hidden-metrics-for-version shutdown-delay-duration shutdown-watch-termination-grace-period
storage-backend storage-initialization-timeout storage-media-type
strict-transport-security-directives tls-cipher-suites tls-curve-preferences tls-min-version
tracing-config-file vmodule watch-cache-sizes
)";

constexpr std::string_view switches_without_effect = R"(
aggregator-reject-forwarding-redirect audit-log-batch-throttle-enable audit-log-compress
audit-log-truncate-enabled audit-webhook-batch-throttle-enable audit-webhook-truncate-enabled
contention-profiling disable-http2-serving emulation-forward-compatible
enable-aggregator-routing enable-garbage-collector enable-logs-handler
enable-priority-and-fairness encryption-provider-config-automatic-reload log-json-split-stream
log-text-split-stream permit-address-sharing permit-port-sharing profiling
runtime-config-emulation-forward-compatible service-account-extend-token-expiration
service-account-lookup shutdown-send-retry-after watch-cache
)";

constexpr std::string_view refused = R"(
admission-control admission-control-config-file anonymous-auth authentication-config
authentication-token-webhook-cache-ttl authentication-token-webhook-config-file
authentication-token-webhook-version authorization-config authorization-policy-file
authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl
authorization-webhook-config-file authorization-webhook-version enable-bootstrap-token-auth
encryption-provider-config etcd-cafile etcd-certfile etcd-keyfile etcd-servers-overrides
oidc-ca-file oidc-client-id oidc-groups-claim oidc-groups-prefix oidc-issuer-url
oidc-required-claim oidc-signing-algs oidc-username-claim oidc-username-prefix
requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix
requestheader-group-headers requestheader-uid-headers requestheader-username-headers
service-account-signing-endpoint tls-sni-cert-key
)";

}  // namespace

const FlagTable api_server_flags = {"kube-apiserver", used, without_effect, switches_without_effect,
                                    refused};

}  // namespace shoal::envtest
