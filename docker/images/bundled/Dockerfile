# dtest's own host program on Node.js. The build context is put together by bundle.ts.
ARG BASE=node:26-slim
FROM ${BASE}
# For wall-clock faults where dtest cannot patch the processes of a container.
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends libfaketime \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY dtest /opt/dtest
RUN mkdir -p /var/lib/dtest
