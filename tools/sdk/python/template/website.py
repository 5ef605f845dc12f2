#!/usr/bin/env python3
import shoal
from shoal import kinds
from website_schema import Website, WebsiteStatus


def reconcile(site: Website, context: shoal.Context) -> shoal.Desired:
    # Services and labels allow no long names, and Services no dots.
    name = shoal.child_name(site.metadata.name)
    labels = {"example.com/website": name}
    server = {
        "name": "server",
        "image": site.spec.image,
        "volumeMounts": [{"name": "html", "mountPath": "/usr/share/nginx/html"}],
    }
    pod = {"containers": [server], "volumes": [{"name": "html", "configMap": {"name": name}}]}
    children = [
        kinds.ConfigMap(name, data={"index.html": site.spec.html}),
        kinds.Deployment(
            name,
            spec={
                "replicas": site.spec.replicas,
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": pod},
            },
        ),
        kinds.Service(name, spec={"selector": labels, "ports": [{"port": 80}]}),
    ]
    ready = shoal.field(context.child(kinds.Deployment, name), "status.readyReplicas", 0)
    return shoal.Desired(
        children,
        WebsiteStatus(ready_replicas=ready, url=f"http://{name}.{site.metadata.namespace}.svc"),
    )


if __name__ == "__main__":
    owned = [kinds.ConfigMap, kinds.Deployment, kinds.Service]
    shoal.Controller("website", Website, reconcile, children=owned).run()
