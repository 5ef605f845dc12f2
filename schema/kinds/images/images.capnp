@0xd24ffdac3473f682;
# Images that the cluster stores itself, and the settings of registries (docs/how-to/images.md).

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "images", group = "shoal.dev", version = "v1alpha1",
    openapi = "dev.shoal.v1alpha1");

struct PushedImage
    $Api.kind(plural = "pushedimages", short = ["image", "images"], status = true,
      behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Image", cell = ".spec.image"),
        (name = "Size", doc = "The size of all its files."),
        (name = "Nodes", cell = ".status.nodes", none = "<none>"),
        (name = "Age"),
        (name = "Digest", priority = 1, cell = ".spec.digest"),
        (name = "Problems", priority = 1, cell = ".status.problems.message", none = "<none>")]) {
  # One version of an image that `shoal push` has sent to the cluster. Pods of its namespace use it
  # in place of a registry. An image in the namespace kube-public is available to all pods.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata.
  spec @1 :PushedImageSpec $Api.proto(2) $Api.always;
  # The name and the files of the image.
  status @2 :PushedImageStatus $Api.proto(3) $Api.always;
  # The nodes that store the image. Written by the nodes.
}

struct PushedImageSpec {
  # Describes one version of an image.
  image @0 :Text $Api.proto(1) $Api.always $Api.required $Api.immutable;
  # The name by which pods ask for the image, with a tag and without a digest, such as app:1.
  digest @1 :Text $Api.proto(2) $Api.always $Api.required $Api.immutable;
  # The digest of the image's manifest or index, which is one of the blobs.
  blobs @2 :List(ImageBlob) $Api.proto(3) $Api.always $Api.max(1024) $Api.immutable;
  # All files of the image: manifests, configurations and layers. At most 1,024.
  sequence @3 :Int64 $Api.proto(4) $Api.always $Api.min(0);
  # Among the versions with the same name, the tag refers to the one with the highest number. Pods
  # can ask for the others by their digest; they are deleted once no workload does.
}

struct ImageBlob {
  # A file of an image.
  digest @0 :Text $Api.proto(1) $Api.always $Api.required;
  # sha256: and the hash of the content, in 64 hexadecimal digits.
  size @1 :Int64 $Api.proto(2) $Api.always;
  # The size in bytes, from 1 to 64 GiB.
}

struct PushedImageStatus {
  # Says where an image is stored.
  nodes @0 :List(Text) $Api.proto(1) $Api.set;
  # The nodes that have all blobs on their disk.
  problems @1 :List(ImageProblem) $Api.proto(2) $Api.listMap(["node"]);
  # The nodes that should have a copy and cannot get one.
  wantedCopies @2 :Int32 $Api.proto(3);
  # How many copies the cluster keeps: three, or fewer while it has fewer live nodes.
}

struct ImageProblem {
  # Explains why a node has no copy of an image.
  node @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The name of the node.
  message @1 :Text $Api.proto(2) $Api.always;
  # The reason in words.
}

struct ImageConfig
    $Api.kind(plural = "imageconfigs", clusterScoped = true, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Registries", cell = ".spec.registries.host", none = "<none>"),
        (name = "Age")]) {
  # Tells all nodes how to reach registries. A cluster has at most one such object. A change applies
  # to the next pull; nothing is restarted.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata. The name must be cluster.
  spec @1 :ImageConfigSpec $Api.proto(2) $Api.always;
  # The settings.
}

struct ImageConfigSpec {
  # The settings for images.
  registries @0 :List(ImageRegistry) $Api.proto(1) $Api.max(64) $Api.listMap(["host"])
      $Api.format("unique");
  # The registries that have mirrors, a private CA or logins. At most 64.
  namespaceLimit @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # How much space the pushed images of one namespace may take on a node. The default is 20Gi.
}

struct ImageRegistry {
  # Says how nodes reach one registry.
  host @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The host and the optional port, as they appear in the names of images. An asterisk stands for
  # all registries that are not listed.
  mirrors @1 :List(Text) $Api.proto(2) $Api.max(8);
  # The URLs of at most 8 mirrors, such as https://mirror.example.com:5000. Nodes try them in this
  # order, and then the registry itself. A path replaces the usual prefix /v2.
  mirrorsOnly @2 :Bool $Api.proto(3);
  # If true, nodes never contact the registry itself.
  ca @3 :Text $Api.proto(4) $Api.max(65536);
  # Certificates in PEM format. Nodes trust them for this registry and its mirrors, besides the
  # authorities of the machine.
  plainHTTP @4 :Bool $Api.proto(5);
  # If true, nodes contact the registry itself without TLS.
  logins @5 :List(ImageLogins) $Api.proto(6) $Api.max(8) $Api.since(3);
  # The logins with which nodes pull from this registry and its mirrors, after those of the pod. At
  # most 8.
}

struct ImageLogins {
  # Lets pods use the logins of a Secret without naming it.
  secretName @0 :Text $Api.proto(1) $Api.always $Api.required;
  # A Secret of the type kubernetes.io/dockerconfigjson in the namespace kube-system. The registry
  # and each mirror get only the login that the Secret lists for their own host.
  namespaces @1 :List(Text) $Api.proto(2) $Api.max(256);
  # The namespaces whose pods may pull with these logins; an asterisk stands for all. A worker gets
  # the Secret while it has a pod of one of them. At least one, and at most 256.
}
