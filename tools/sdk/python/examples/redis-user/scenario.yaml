given:
- {apiVersion: v1, kind: Secret, metadata: {name: alice}, data: {password: c2VzYW1l}}
steps:
- apply:
    apiVersion: example.com/v1
    kind: RedisUser
    metadata: {name: alice}
    spec: {passwordSecret: alice}
- expect:
    kind: RedisUser
    metadata: {name: alice}
    status: {username: default.alice, conditions: [{type: Ready, status: "True"}]}
- patch: {kind: RedisUser, metadata: {name: alice}, spec: {passwordSecret: missing}}
- expect: {kind: RedisUser, metadata: {name: alice}, status: {conditions: [{type: Ready, reason: NoPassword}]}}
- patch: {kind: RedisUser, metadata: {name: alice}, spec: {passwordSecret: alice, readOnly: true}}
- expect: {kind: RedisUser, metadata: {name: alice}, status: {conditions: [{type: Ready, status: "True"}]}}
- delete: {kind: RedisUser, metadata: {name: alice}}
- absent: {kind: RedisUser, metadata: {name: alice}}
# Without the section `outside`, the test starts no actors. These rules play them.
actors:
- {type: Account, config: {rules: null}, report: {rules: null}, outside: removes}
- {type: Account, report: {rules: $config.rules}, outside: creates}
