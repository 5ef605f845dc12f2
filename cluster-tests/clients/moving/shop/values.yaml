# The recipe postgres of tools/images. Its busybox also provides the web server.
image: local.test/postgres:1
host: shop.example
greeting: Welcome
replicas: 1
uploadsClass: local-path
