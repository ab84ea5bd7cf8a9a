# Keeps a checkout of git at a tag, branch or commit. It fails rather than lose a local edit, commit or file.
# `subscribe: ["exec#git PATH"]` refreshes a resource when the commit at PATH has changed.
# It has no undo: to go back, name the old commit.
data:
  # The repository: an address, or an absolute path. All users could read a password or token here, so
  # give git_user a key for ssh or a credential helper instead. Nothing is asked on the terminal.
  # A path must belong to git_user, or be a `safe.directory` in that user's configuration of git:
  # PATH/.git, or PATH if the repository is bare.
  # @require
  # @validate value matches "^(/|[^-].*:)" && !(value matches "^[a-z+]+://[^/@]*:[^/]*@")
  git_url:

  # A tag, a branch, or at least seven digits of a commit, in quotes. HEAD is the default branch.
  # A tag or branch is followed wherever it moves. A full commit needs no network once it is here.
  # @validate value != ""
  git_revision: HEAD

  # The folder of the checkout. It must be missing, empty or a checkout.
  # @require
  # @validate value matches "^/."
  git_path:

  # The account that runs git and owns the files. It must exist.
  # @validate value matches "^[\\w][\\w.@-]*$"
  git_user: root

  # Whether each run drops the edits of tracked files. Untracked files and local commits are still safe.
  # @validate value == true || value == false
  git_force: false

  # Whether submodules are checked out too, at any depth and by the same rules. If one fails, the
  # checkout already has its new commit, but subscribers wait. The folder of a removed submodule stays.
  # @validate value == true || value == false
  git_submodules: false

  # How long git may take.
  # @validate isDuration(value)
  git_timeout: 10m

ccm:
  resources:
    - package: [git]

    # An account other than root may not be allowed to create the folder. One that exists keeps its owner.
    - file:
        name: "{{ Item }}"
        each: "{{ Data.git_user == 'root' ? [] : [trimSuffix(Data.git_path, '/')] }}"
        control: {unless: fileExists(Data.git_path)}
        ensure: directory
        parents: true
        owner: "{{ Data.git_user }}"

    # The script is passed as text, since git_user may not be allowed to read this folder.
    - exec:
        name: "update {{ Data.git_path }}"
        alias: update
        user: "{{ Data.git_user }}"
        unless: >-
          sh -c {{ shellQuote(file('checkout.sh')) }} git check
          {{ shellQuote(Data.git_url) }} {{ shellQuote(Data.git_revision) }} {{ shellQuote(Data.git_path) }}
          {{ Data.git_force }} {{ Data.git_submodules }}
        command: >-
          sh -c {{ shellQuote(file('checkout.sh')) }} git update
          {{ shellQuote(Data.git_url) }} {{ shellQuote(Data.git_revision) }} {{ shellQuote(Data.git_path) }}
          {{ Data.git_force }} {{ Data.git_submodules }}
        pure: true
        unchanged_if: 100
        timeout: "{{ Data.git_timeout }}"
        require: ["package#git"]

    # Subscribers name this step. A command that has failed may have changed something, so those of
    # the update itself would be refreshed after each outage of the remote.
    - exec:
        name: "git {{ Data.git_path }}"
        user: "{{ Data.git_user }}"
        cwd: "{{ Data.git_path }}"
        provider: shell
        command: git show-ref --quiet --verify refs/ccm/from || exit 100; git update-ref -d refs/ccm/from
        unchanged_if: 100
        refreshonly: true
        subscribe: ["exec#update"]
        require: ["exec#update"]
