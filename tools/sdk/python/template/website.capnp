@0xb7c1d0e5a3f29846;
# This file gives the types of the controller and its CustomResourceDefinition. The comment after a
# field is its description in `kubectl explain`.

using Shoal = import "/shoal.capnp";

struct Website $Shoal.resource(group = "example.com", version = "v1", plural = "websites") {
  # A static web page with its own servers.
  spec @0 :WebsiteSpec $Shoal.required;
  status @1 :WebsiteStatus;
}

struct WebsiteSpec {
  # The page, and how it is served.
  html @0 :Text $Shoal.required;
  # The content of the page.
  replicas @1 :Int32 = 1 $Shoal.min(0) $Shoal.max(100) $Shoal.column("Replicas");
  # The number of servers.
  image @2 :Text = "nginx:1.27" $Shoal.min(1);
  # The image of the servers. It must serve /usr/share/nginx/html on port 80.
}

struct WebsiteStatus {
  # The most recently observed state. Written by the controller.
  readyReplicas @0 :Int32 $Shoal.column("Ready");
  # The number of servers that are ready.
  url @1 :Text $Shoal.column("URL");
  # The address of the page inside the cluster.
}
