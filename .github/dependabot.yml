version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /test/dashboards]
    schedule: { interval: weekly }
    # Most malicious releases are found within days.
    cooldown: { default-days: 7 }
    groups:
      all: { patterns: ["*"] }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    groups:
      all: { patterns: ["*"] }
  - package-ecosystem: docker
    directory: /
    schedule: { interval: weekly }
  - package-ecosystem: docker-compose
    directory: /
    schedule: { interval: weekly }
