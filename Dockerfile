# docker build --tag evictrank .                      the service
# docker build --tag evictrank-demo --target demo .   writes the demo's cluster to a Prometheus

# The JavaScript is the same for all platforms, so it is built only once.
FROM --platform=$BUILDPLATFORM node:24.18.0-bookworm-slim AS build
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY . .
RUN npm run build

FROM build AS demo
USER 65532:65532
ENTRYPOINT ["node", "scripts/run.mjs", "demo/fill.ts"]

FROM gcr.io/distroless/nodejs24-debian13:nonroot AS evictrank
ENV NODE_ENV=production
WORKDIR /app
COPY package.json LICENSE ./
COPY --from=build /app/dist ./dist
# A number, because runAsNonRoot does not accept names.
USER 65532:65532
EXPOSE 9896
ENTRYPOINT ["/nodejs/bin/node", "/app/dist/main.js"]
CMD ["serve", "--web.listen-address=:9896"]
