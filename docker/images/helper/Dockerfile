# Holds a node's network namespace: address, name and ports. Faults are put in force from in here.
# Programs of the host also run in this image, and may need libfaketime for wall-clock faults.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends nftables iptables iproute2 libfaketime \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
CMD ["sleep", "infinity"]
