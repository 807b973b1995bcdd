# SPDX-License-Identifier: Apache-2.0
# Base images are not listed: scripts/images chooses them by Debian release, and they have no digest to update.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    groups:
      # The Node that images and packages ship. Both architectures must have the same version.
      node:
        patterns: ["node-linux-*", "@types/node"]
      minor:
        update-types: [minor, patch]
        # mediasoup gets its own pull request, because our patches must fit it: npm run worker:patches
        exclude-patterns: [mediasoup, "node-linux-*", "@types/node"]
    # The set-up requires one major version of Node.
    ignore:
      - { dependency-name: "node-linux-*", update-types: ["version-update:semver-major"] }
      - { dependency-name: "@types/node", update-types: ["version-update:semver-major"] }
      # It must be the version that acme-client uses (local/src/network/self-signed.ts).
      - { dependency-name: "@peculiar/x509", update-types: ["version-update:semver-major"] }

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        patterns: ["*"]

  # These modules pin the programs of the test cluster, whose versions must match each other. The limit of 0 leaves only
  # security updates.
  - package-ecosystem: gomod
    directories: ["/tools/cluster/modules/*"]
    schedule: { interval: monthly }
    open-pull-requests-limit: 0
