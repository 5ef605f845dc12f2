# Routes whose ranks, wildcards and texts are hard to get right. Each Service has its own port.
kind: Namespace
metadata: {name: default, labels: {shoal.dev/regular-expressions: "true"}}
---
kind: GatewayClass
metadata: {name: shoal}
spec: {controllerName: shoal.dev/gateway}
---
kind: Gateway
metadata: {name: main}
spec:
  gatewayClassName: shoal
  listeners: [{name: http, protocol: HTTP, port: 80, hostname: "*.gateway.test"}]
---
kind: HTTPRoute
metadata: {name: specific}
spec:
  parentRefs: [{name: main}]
  hostnames: [a.gateway.test]
  rules:
  - {matches: [{path: {value: /a}}], backendRefs: [{name: one, port: 80}]}
  - {matches: [{path: {value: /a}, method: PUT}], backendRefs: [{name: two, port: 80}]}
  - {matches: [{path: {value: /}, headers: [{name: Team, value: "it's \"a\" #%[src] $HOME\\"}]}], backendRefs: [{name: three, port: 80}]}
  - {matches: [{path: {value: /b}, queryParams: [{name: q, value: "a b"}]}], backendRefs: [{name: two, port: 80}]}
  - {matches: [{path: {type: RegularExpression, value: "/(x+)+"}}], backendRefs: [{name: three, port: 80}]}
  - {matches: [{path: {value: /b}, headers: [{name: Team, type: RegularExpression, value: "r.d"}]}], backendRefs: [{name: one, port: 80}]}
---
kind: HTTPRoute
metadata: {name: general}
spec:
  parentRefs: [{name: main}]
  rules:
  - {matches: [{path: {value: /a/b}}], backendRefs: [{name: three, port: 80}]}
  - {matches: [{path: {type: Exact, value: /b}}], backendRefs: [{name: missing, port: 80}]}
  - matches: [{path: {value: /old}}]
    filters: [{type: RequestRedirect, requestRedirect: {path: {type: ReplacePrefixMatch, replacePrefixMatch: "/n%20'w"}}}]
  - matches: [{path: {value: /secure}}]
    filters: [{type: RequestRedirect, requestRedirect: {scheme: https, hostname: other.test, port: 8443}}]
  - matches: [{path: {value: /strip}}]
    filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
    backendRefs: [{name: one, port: 80}, {name: two, port: 80, weight: 0}]
  - matches: [{path: {value: /headers}}]
    filters:
    - type: RequestHeaderModifier
      requestHeaderModifier: {set: [{name: Team, value: "it's \"a\" #%[src] $HOME\\"}], remove: ["a.*\nb", Is-Admin]}
    backendRefs: [{name: one, port: 80}]
---
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: one, port: {number: 80}}}}]}
  - host: "*.ingress.test"
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: two, port: {number: 80}}}}]}
  - host: a.ingress.test
    http:
      paths:
      - {path: /a/, pathType: Prefix, backend: {service: {name: one, port: {number: 80}}}}
      - {path: /a/b, pathType: Prefix, backend: {service: {name: two, port: {number: 80}}}}
      - {path: /a/b, pathType: Exact, backend: {service: {name: three, port: {number: 80}}}}
      - {path: "/a/b c\n#", pathType: Prefix, backend: {service: {name: three, port: {number: 80}}}}
      - {path: /b, pathType: Prefix, backend: {service: {name: missing, port: {number: 80}}}}
---
kind: Ingress
metadata: {name: web, namespace: other}
spec:
  rules:
  - host: other.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: four, port: {number: 80}}}}]}
