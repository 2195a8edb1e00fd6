ARG BASE=node:26-slim
FROM ${BASE}
WORKDIR /app
COPY server.js replica.js storage.js ./
ENV DATA_DIR=/data
EXPOSE 8080
CMD ["node", "server.js"]
