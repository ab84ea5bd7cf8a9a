# Runs `docker compose up -d` when a project's configuration has changed, or one of its containers does not run.
# The configuration includes overrides, .env and each env_file, but not mounted files, a Dockerfile or a newer image with the same tag.
# The container of a removed service stays, until `docker compose up -d --remove-orphans`.
# Compose runs without the variables of your login, so put them into .env. `~` means /root: write volumes with full paths.
# An unhealthy container passes, and so does one that crashes later. Compose may ignore a change of inline `configs`.
# Install Docker with Compose 2 or later first. The role has no undo, and fails with --root, where no engine runs.
data:
  # The folder that has compose.yaml or docker-compose.yml. Its last part names the project, unless the file has a `name`.
  # @require
  # @validate value matches "^/."
  compose_path:

  # The services that need not run: those that end by themselves, or are scaled to 0. Their exit codes are not checked.
  # @validate type(value) == "array"
  compose_jobs: []

  # How long Compose may take, with its downloads and builds.
  # @validate isDuration(value)
  compose_timeout: 30m

ccm:
  resources:
    - exec:
        name: "compose {{ Data.compose_path }}"
        unless: >-
          sh -c {{ shellQuote(file('up.sh')) }} compose check
          {{ shellQuote(Data.compose_path) }} {{ shellQuote(join(Data.compose_jobs, ' ')) }} {{ lookup('facts.offline', false) }}
        command: >-
          sh -c {{ shellQuote(file('up.sh')) }} compose update
          {{ shellQuote(Data.compose_path) }} {{ shellQuote(join(Data.compose_jobs, ' ')) }} {{ lookup('facts.offline', false) }}
        pure: true
        timeout: "{{ Data.compose_timeout }}"
