# An image for `backpack start`; see docs/server/docker.md. Build it at the top of the repository:
#   docker build -f docs/docker/Dockerfile -t backpack .

FROM node:26-slim AS build
WORKDIR /source
COPY package.json package-lock.json .npmrc ./
# Nothing is compiled: sharp, LevelDB and the checksums come prebuilt.
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
# `npm pack` builds the packages, and selects the files that an installation has.
RUN npm pack --silent && npm prune --omit=dev --ignore-scripts --no-audit --no-fund
WORKDIR /opt/backpack/package
# The native ZooKeeper client is of no use uncompiled, and MediaPipe is there only for its model.
# The last command links the commands into /opt/backpack/bin.
RUN tar -xzf /source/backpack-*.tgz --strip-components=1 \
  && mv /source/node_modules . \
  && rm -rf node_modules/zookeeper node_modules/@mediapipe/face_detection/*.wasm \
  && npm install --global --prefix /opt/backpack --ignore-scripts --no-audit --no-fund .

FROM node:26-slim
# For the text in SVG files. Liberation has the metrics of Arial, Times and Courier, and DejaVu has more characters.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends fontconfig fonts-dejavu-core fonts-liberation \
  && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/backpack /opt/backpack
COPY docs/docker/health-check.mjs /opt/backpack/
# BACKPACK_FILE tells commands such as `backpack status` where the server is.
ENV NODE_ENV=production PATH=/opt/backpack/bin:$PATH BACKPACK_FILE=/data/cluster.json
RUN mkdir -m 700 /data && chown 1000:1000 /data
# The user `node` of the base image, as a number so that Kubernetes can verify runAsNonRoot.
USER 1000:1000
VOLUME /data
EXPOSE 12002
HEALTHCHECK --interval=30s --timeout=15s --start-period=5m CMD ["node", "/opt/backpack/health-check.mjs", "12002"]
ENTRYPOINT ["backpack"]
CMD ["start", "/data", "--host", "0.0.0.0", "--port", "12002"]
