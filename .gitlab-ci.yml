# The jobs only call the project's own commands, which install what they need.
default:
  # The cases copy this Debian 12.
  image: rust:1-bookworm

variables:
  # Otherwise everybody may write to the checkout, and ccm distrusts such files.
  FF_DISABLE_UMASK_FOR_DOCKER_EXECUTOR: "true"

# What must hold before a change lands or is released. Tests that mount need a privileged runner.
check:
  parallel:
    matrix:
      - JOB: [lint, rust, cases, slips]
  timeout: 90m
  variables:
    # GitLab caches only paths in the checkout.
    CARGO_HOME: $CI_PROJECT_DIR/target/cargo
  # No compiled crates: a runner reuses its checkout, so cargo could take those of another branch for current.
  cache:
    key:
      prefix: $JOB
      files: [Cargo.lock, xtask/src/support/tools.rs]
    paths: [target/cargo/registry, target/tools]
  before_script:
    # Debian's Go is too old for nats-server.
    - curl -fsSL "https://go.dev/dl/go1.27.5.linux-$(dpkg --print-architecture).tar.gz" | tar -xz -C /usr/local
    - export PATH="/usr/local/go/bin:$PATH"
  script:
    - .ci/without-overlay .ci/run "$JOB"

audit:
  script:
    - .ci/audit

# Compares the code with the last release. Add a weekly schedule in the project's settings.
promises:
  rules:
    - if: $CI_COMMIT_TAG =~ /^v/ || $CI_PIPELINE_SOURCE == "schedule"
  timeout: 2h
  variables:
    GIT_DEPTH: "0"
  script:
    - .ci/without-overlay .ci/promises

# Builds and publishes a release when its tag is pushed, such as v1.2.3.
build:
  rules:
    - if: $CI_COMMIT_TAG =~ /^v/
  needs: [check, audit, promises]
  timeout: 3h
  script:
    - .ci/release "$CI_COMMIT_TAG"
    - cp dist/*/NOTES.md NOTES.md
  artifacts:
    name: $CI_COMMIT_TAG
    paths: [dist, NOTES.md]
    expire_in: never

publish:
  rules:
    - if: $CI_COMMIT_TAG =~ /^v/
  needs: [build]
  image: registry.gitlab.com/gitlab-org/release-cli:latest
  script:
    - echo "publishing $CI_COMMIT_TAG"
  release:
    tag_name: $CI_COMMIT_TAG
    description: NOTES.md
    assets:
      links:
        - name: binaries, packages and checksums
          url: $CI_PROJECT_URL/-/jobs/artifacts/$CI_COMMIT_TAG/browse/dist?job=build
