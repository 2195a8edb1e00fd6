# A third-party program from Debian's packages, and libfaketime for wall-clock faults.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
ARG PACKAGES
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends libfaketime ${PACKAGES} \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
