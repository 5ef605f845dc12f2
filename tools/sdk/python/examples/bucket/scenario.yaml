outside:
  command: python3 fake/cloud.py
  env: {CLOUD_URL: "http://127.0.0.1:$PORT"}
  kinds: {CloudBucket: /buckets}
  reset: /reset
steps:
- apply: {apiVersion: example.com/v1, kind: Bucket, metadata: {name: photos}, spec: {versioning: true}}
- expect: {kind: CloudBucket, versioning: true}
  count: 1
