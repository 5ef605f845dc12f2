given:
- {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {user: alice}}
steps:
- apply: {apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, spec: {text: one, colour: red}}
- patch: {kind: Widget, metadata: {name: a}, spec: {text: two}}
- expect: {kind: ConfigMap, data: {text: two}}
actors:
- {type: Account, config: {present: true}, report: {present: $config.present}, outside: creates}
- {type: Account, config: {present: false}, report: {present: $config.present}, outside: removes}
