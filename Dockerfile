# docker build --tag evictrank .                      the service
# docker build --tag evictrank-demo --target demo .   writes the demo's cluster to a Prometheus

# The JavaScript is the same for all platforms, so it is built only once. Only BuildKit sets BUILDPLATFORM.
FROM --platform=${BUILDPLATFORM:-linux} node:26.15.1-trixie-slim AS build
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY . .
# COPY keeps the modes of the clone. After a strict umask, the images' user could not read these files.
RUN npm run build && mkdir /empty && chmod -R a+rX ./*.json LICENSE demo scripts src

FROM build AS demo
USER 65532:65532
ENTRYPOINT ["node", "demo/fill.ts"]

FROM gcr.io/distroless/nodejs26-debian13:nonroot AS evictrank
ENV NODE_ENV=production PATH="/nodejs/bin:$PATH"
WORKDIR /app
COPY --from=build /app/package.json /app/LICENSE ./
COPY --from=build /app/dist ./dist
# For --window.file. A new volume mounted here gets this owner.
COPY --from=build --chown=65532:65532 /empty /var/lib/evictrank
# A number, because runAsNonRoot does not accept names.
USER 65532:65532
EXPOSE 9896
HEALTHCHECK --interval=15s --timeout=5s --start-period=60s CMD ["/nodejs/bin/node", "-e", "fetch('http://127.0.0.1:9896/-/healthy').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["/nodejs/bin/node", "/app/dist/main.js"]
CMD ["serve", "--web.listen-address=:9896"]
