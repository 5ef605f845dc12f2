# definition.yaml is config/crd/bases/rabbitmq.com_rabbitmqclusters.yaml of the operator.
given: definition.yaml
operator:
  env: {OPERATOR_NAMESPACE: default, KUBE_CONFIG: $(KUBECONFIG)}
steps:
- apply: {apiVersion: rabbitmq.com/v1beta1, kind: RabbitmqCluster, metadata: {name: mail}, spec: {replicas: 1}}
- patch: {kind: RabbitmqCluster, metadata: {name: mail}, spec: {replicas: 3}}
- patch: {kind: RabbitmqCluster, metadata: {name: mail}, spec: {replicas: 2}}
