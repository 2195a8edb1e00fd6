# The image for job.yaml and merge.yaml. Put the tarball that `npm pack` builds beside this file.
FROM node:26-slim
COPY dtest-*.tgz /tmp/
RUN npm install --global /tmp/dtest-*.tgz
