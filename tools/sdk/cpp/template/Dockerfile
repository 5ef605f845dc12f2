# Needs shoal-dev_ARCH.deb in this folder.
FROM debian:12 AS build
COPY shoal-dev_*.deb /tmp/shoal-dev.deb
RUN apt-get update && apt-get install -y --no-install-recommends /tmp/shoal-dev.deb
WORKDIR /source
COPY CMakeLists.txt *.cpp *.hpp *.capnp ./
RUN cmake -B build -DCMAKE_BUILD_TYPE=Release && cmake --build build
# The image gets only the program and the libraries that it loads.
RUN install -D build/website /image/controller \
 && ldd build/website | grep -o '/[^ ]*' | xargs cp --dereference --parents -t /image

FROM scratch
COPY --from=build /image /
USER 65532
ENTRYPOINT ["/controller"]
