# actionlint 1.7 does not know these runners of GitHub.
self-hosted-runner:
  labels: [ubuntu-26.04, ubuntu-26.04-arm]
