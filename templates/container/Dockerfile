# An image in which Ordeal runs. `ordeal docs containers` has the flags that it needs.
# Add what your services need, such as Python or a JDK. Ordeal itself comes with your project.
ARG BASE=docker.io/library/node:26-trixie-slim
FROM $BASE

# git names the commit of a result. iproute2 and util-linux isolate processes in real time, and
# share files. umoci unpacks the archives of images. gcc compiles the supervisor if the package
# lacks it, and must be version 14 or later.
RUN apt-get update \
  && apt-get install -y --no-install-recommends \
    ca-certificates gcc git iproute2 libc6-dev umoci util-linux \
  && rm -rf /var/lib/apt/lists/*

# The container's own files cannot hold the layers of a trial's overlays.
VOLUME /tmp
WORKDIR /app
CMD ["npx", "ordeal", "doctor"]
