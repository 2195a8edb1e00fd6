# A third-party program from Debian's packages, and libfaketime for wall-clock faults.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
ARG PACKAGES
# The options are defaults of Debian's slim image, but not of a base that debootstrap made.
RUN apt-get update -qq -o Acquire::Languages=none \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
      -o DPkg::Options::=--force-unsafe-io libfaketime ${PACKAGES} \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb
