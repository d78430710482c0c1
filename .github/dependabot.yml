version: 2
updates:
  # Bun is an npm package in /tools. docs/internals/releasing.md says what an upgrade of Bun needs.
  - package-ecosystem: npm
    directories: [/, /tools, /tools/mutation, /tools/site]
    schedule:
      interval: weekly
    groups:
      bun:
        patterns: [bun, '@oven/bun-*']
      packages:
        patterns: ['*']
        exclude-patterns: [bun, '@oven/bun-*']
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
