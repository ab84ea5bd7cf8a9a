# Keeps Python packages in a virtual environment, which belongs to root. Their programs are in PATH/bin.
# `subscribe: ["exec#pip PATH"]` refreshes a resource when the environment has changed, or pip has failed.
# It has no undo: to go back, name the old versions. Another index or a folder of wheels belongs in /etc/pip.conf.
data:
  # The folder of the environment. It must be missing, empty or a virtual environment.
  # @require
  # @validate value matches "^/."
  pip_path:

  # Requirements, such as "gpiozero" or "paho-mqtt>=2,<3", or absolute paths of wheels. They cannot be options.
  # A version that fits is not upgraded, and needs no network. A package that leaves the list stays installed.
  # Avoid source folders and addresses: pip builds or fetches those in every run, even in a dry run.
  # @validate type(value) == "array"
  pip_packages: []

  # Whether the environment also sees the packages of apt, such as python3-lgpio, which gpiozero needs on a Raspberry Pi.
  # Without a value, a new environment does not, and an existing one keeps its setting.
  # @validate value == true || value == false
  pip_system_packages:

ccm:
  resources:
    - package: [python3-venv]

    - exec:
        name: "pip {{ Data.pip_path }}"
        unless: >-
          sh -c {{ shellQuote(file('install.sh')) }} pip check
          {{ shellQuote(Data.pip_path) }} {{ Data.pip_system_packages ?? 'keep' }}
          {{ join(map(Data.pip_packages, shellQuote(#)), ' ') }}
        command: >-
          sh -c {{ shellQuote(file('install.sh')) }} pip update
          {{ shellQuote(Data.pip_path) }} {{ Data.pip_system_packages ?? 'keep' }}
          {{ join(map(Data.pip_packages, shellQuote(#)), ' ') }}
        pure: true
        unchanged_if: 100
        require: ["package#python3-venv"]
