@0xb6f90aed3883946a;
# Role-based access control: roles and who has them.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "rbac", group = "rbac.authorization.k8s.io", version = "v1",
    openapi = "io.k8s.api.rbac.v1");

struct ClusterRole
    $Api.kind(plural = "clusterroles", clusterScoped = true, nameFormat = "path-segment",
      generation = false,
      columns = [
        (name = "Name", format = "name"),
        (name = "Created At", type = "date", cell = ".metadata.creationTimestamp")]) {
  # A set of permissions. A ClusterRoleBinding grants it in the whole cluster, a RoleBinding in one
  # namespace.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  rules @1 :List(PolicyRule) $Api.proto(2) $Api.always;
  # The permissions. A request is allowed if at least one rule matches.
  aggregationRule @2 :AggregationRule $Api.proto(3);
  # Combines the permissions of other ClusterRoles into this one. Its rules are then written by the
  # system, and manual changes are overwritten.
}

struct PolicyRule {
  # Allows some verbs on some resources or URLs. There are no rules that forbid anything.
  verbs @0 :List(Text) $Api.proto(1) $Api.always $Api.required;
  # Verbs that are allowed: get, list, watch, create, update, patch, delete and others. * means all.
  apiGroups @1 :List(Text) $Api.proto(2);
  # API groups of the resources. An empty text means the core group, * means all groups.
  resources @2 :List(Text) $Api.proto(3);
  # Resources that the rule applies to, for example pods, or pods/log for a subresource. * means
  # all.
  resourceNames @3 :List(Text) $Api.proto(4);
  # Names of the objects that the rule applies to. Empty means all.
  nonResourceURLs @4 :List(Text) $Api.proto(5);
  # URL paths that the rule applies to and that are not resources, for example /healthz. A * is
  # allowed as the last element. Only takes effect in a ClusterRole that a ClusterRoleBinding
  # grants.
}

struct AggregationRule {
  # Selects ClusterRoles whose permissions are combined.
  clusterRoleSelectors @0 :List(Meta.LabelSelector) $Api.proto(1);
  # Selects the ClusterRoles by label. Roles that match any of the selectors are included.
}

struct ClusterRoleBinding
    $Api.kind(plural = "clusterrolebindings", clusterScoped = true, nameFormat = "path-segment",
      generation = false, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Role", cell = "{.roleRef.kind}/{.roleRef.name}"),
        (name = "Age"),
        (name = "Users", priority = 1, doc = "Users who get the permissions."),
        (name = "Groups", priority = 1, doc = "Groups that get the permissions."),
        (name = "ServiceAccounts", priority = 1,
          doc = "Service accounts that get the permissions.")]) {
  # Grants the permissions of a ClusterRole to users, groups and service accounts, in the whole
  # cluster.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  subjects @1 :List(Subject) $Api.proto(2);
  # Who gets the permissions.
  roleRef @2 :RoleRef $Api.proto(3) $Api.always $Api.listed $Api.atomic;
  # The ClusterRole to grant. Cannot be changed.
}

struct Subject $Api.atomic {
  # A user, a group or a service account.
  kind @0 :Text $Api.proto(1) $Api.always $Api.required;
  # User, Group or ServiceAccount.
  apiGroup @1 :Text $Api.proto(2);
  # API group of the subject: empty for a ServiceAccount, rbac.authorization.k8s.io for the others,
  # which is also the default.
  name @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the subject.
  namespace @3 :Text $Api.proto(4);
  # Namespace of a ServiceAccount. Must be empty for the others.
}

struct RoleRef $Api.atomic {
  # Refers to a role.
  apiGroup @0 :Text $Api.proto(1) $Api.always;
  # API group of the role: rbac.authorization.k8s.io.
  kind @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Role or ClusterRole.
  name @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the role.
}

struct Role
    $Api.kind(plural = "roles", nameFormat = "path-segment", generation = false,
      columns = [
        (name = "Name", format = "name"),
        (name = "Created At", type = "date", cell = ".metadata.creationTimestamp")]) {
  # A set of permissions in one namespace. A RoleBinding grants it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  rules @1 :List(PolicyRule) $Api.proto(2) $Api.always;
  # The permissions. A request is allowed if at least one rule matches.
}

struct RoleBinding
    $Api.kind(plural = "rolebindings", nameFormat = "path-segment", generation = false,
      behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Role", cell = "{.roleRef.kind}/{.roleRef.name}"),
        (name = "Age"),
        (name = "Users", priority = 1, doc = "Users who get the permissions."),
        (name = "Groups", priority = 1, doc = "Groups that get the permissions."),
        (name = "ServiceAccounts", priority = 1,
          doc = "Service accounts that get the permissions.")]) {
  # Grants the permissions of a Role or ClusterRole to users, groups and service accounts, in one
  # namespace.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  subjects @1 :List(Subject) $Api.proto(2);
  # Who gets the permissions.
  roleRef @2 :RoleRef $Api.proto(3) $Api.always $Api.listed $Api.atomic;
  # The role to grant: a Role in the same namespace, or a ClusterRole. Cannot be changed.
}
