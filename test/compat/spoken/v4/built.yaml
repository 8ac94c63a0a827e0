# Every key of a build.
application: built
services:
  web:
    build:
      { context: site, dockerfile: Dockerfile, args: { MODE: production }, target: pages, network: none, secrets: [{ id: token, file: variables.txt }, { id: word, env: GODWIT_PULL }] }
    container: { image: pages }
  short: { build: site, container: { image: short } }
jobs:
  inline: { build: { context: site, dockerfileInline: "FROM scratch\nCOPY index.html /\n", fallback: true }, container: { image: inline } }
