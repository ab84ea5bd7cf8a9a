//! What users of Ansible, Puppet, pyinfra, Salt, Terraform and chezmoi type, and what to tell them.
//!
//! These words get a hint, and are never accepted. The first row that fits is used. The tests of
//! [`super::hints`] check each row against the real commands.

/// The commands that a row is for, the words that it answers, and its advice.
///
/// Without commands, a row is for all. It is skipped for a command that lacks a flag of the advice.
/// Flags within backquotes belong to the command line that is quoted there.
pub(super) type Row = (&'static str, &'static str, &'static str);

/// The only row that a build without hints has.
pub(super) const DRY_RUN: Row = (
    "",
    "-n -C --dry-run --dryrun --dry --check --test --plan --preview --simulate --what-if --why-run",
    "--noop",
);

/// Unknown flags.
#[rustfmt::skip]
pub(super) const FLAGS: &[Row] = &[
    // One resource.
    ("package", "--latest --upgrade", "use `ccm ensure package NAME latest`"),
    ("ensure", "--state --ensure --present --absent --remove --running --started --start --stopped \
      --stop --directory", "the state follows the name, as in `ccm ensure package jq absent`"),
    ("ensure", "--name", "the name follows the type, as in `ccm ensure package jq`"),
    ("file link", "--path --dest", "write the path after the type, without a flag"),
    ("file archive", "--user", "--owner"),
    ("file", "--src --from", "--source"),
    ("link", "--src --source --to", "--target"),
    ("file", "--target --link", "for a symlink, use `ccm ensure link PATH --target TARGET`"),
    ("sysctl uci", "--set --values", "--value"),
    ("line", "--regexp --regex --match", "--pattern"),
    ("exec", "--onlyif --only-if", "--exec-if"),
    ("exec", "--chdir", "--cwd"),
    ("cron", "--job", "--command"),
    ("package", "--update --update-cache", "to fetch old package lists again, use --refresh 1h"),
    ("service", "--restart --reload", RESTART),
    // Capture.
    ("capture", "--out --dir --dest --to --output-dir", "--output"),
    ("capture", "--all --path --file --package --packages --service --services --user --users",
     "name each thing, as in `ccm capture --host USER@NAME -o DIR /etc/ssh 'package#jq' 'user#ann'`"),
    // Dry runs and output.
    DRY_RUN,
    ("check", "-n -D --noop --dry-run --diff", PREVIEW),
    ("check", "-H --host --hosts", "for a dry run there, use `ccm apply --noop --host NAME FILE`"),
    ("check", "--root", "for a dry run there, use `ccm apply --noop --root DIR FILE`"),
    ("apply", "--syntax-check --validate --lint", "use `ccm check FILE`"),
    ("apply", "--since", "use `ccm check --since OLD FILE`"),
    ("apply", "--list-tasks --list --print --show", "--render"),
    ("", "-D --show-diff --changes", "--diff"),
    ("", "-V", "--version"),
    ("ccm", "-v", "use --version for the version, or --info for a log"),
    ("", "-v -d --verbose --log-level --trace", "for a log, use --info, or --debug for more"),
    ("apply", "-q --quiet --silent", "--format report leaves out what is unchanged"),
    ("", "-o --json --output --out", "for JSON, use --format json"),
    ("", "-o -j --format --output --out", "for JSON, use --json"),
    ("facts", "-o -j --json --format --output", "the output is JSON, or YAML with --yaml"),
    ("facts", "--filter --query", "name the fact, as in `ccm facts host.info.os`"),
    ("", "--no-color --no-colour --color", "to turn colours off, set NO_COLOR=1"),
    ("", "--log --log-file --logfile --logdest", "redirect the output, as with >FILE 2>&1"),
    ("", "--exit-code", "--detailed-exitcodes"),
    // The manifest and its data.
    ("apply check", "-f -m -c --file --config --playbook --source --dir --url",
     "write the manifest without a flag"),
    ("apply", "--checksum --sha256", "give `checksum` to an `apply` resource, or sign a bundle"),
    ("apply", "--roster --mesh", "use `ccm mesh apply`"),
    ("apply", "--health-check-only --health-checks", "--monitor-only"),
    ("apply check", "--stdin --execute", "the manifest - means standard input"),
    ("apply check", "--strict", "write `strict: true` below `ccm:` in the manifest"),
    ("apply", "--fail-fast --fail-on-error --stop-on-error --failhard",
     "write `fail_on_error: true` below `ccm:` in the manifest"),
    ("apply", "--keep-going --ignore-errors --continue-on-error",
     "leave it out: by default, a run goes on after a failure"),
    ("apply ensure undo confirm", "-y --yes --auto-approve --force --non-interactive",
     "leave it out: ccm asks for no approval"),
    ("", "-e --extra-vars --var --vars --set --data --pillar --override-data", VALUES),
    ("", "--var-file --vars-file --data-file --values --secrets", "for data, use --hiera FILE"),
    ("", "-t --target --only", "use --select TYPE#NAME for a resource, or --host for a machine"),
    ("", "--tags --tag --skip-tags --skip --include --exclude --start-at-task --resource --role",
     "name the roles or resources to run with --select"),
    ("", "--chroot --sysroot --rootfs --prefix --destination --destdir --image",
     "for a mounted system, use --root DIR; inside a chroot, `ccm apply --not-booted FILE`"),
    // Other machines.
    ("", "-i", "give each machine with --host, and an ssh key with --ssh 'ssh -i FILE'"),
    ("", "-H -l -L --inventory --limit --hosts --hosts-file --hostname --target --targets --remote \
      --server --node --nodes", HOSTS),
    ("", "-u --user --ssh-user --remote-user", "for the ssh user, write --host USER@NAME"),
    ("", "-p -P --port --ssh-port", "for the ssh port, write --host ssh://NAME:PORT"),
    ("", "-J --private-key --key-file --ssh-key --identity --identity-file --jump --jump-host \
      --ssh-args --ssh-option --ssh-config --ssh-common-args --ssh-extra-args",
     "give options of ssh as in --ssh 'ssh -i KEY -J JUMP'"),
    ("", "-k --ask-pass --password --ssh-password", "with --host, ssh asks for its password itself"),
    ("", "-b -K --become --become-user --ask-become-pass --sudo-user --sudo-password \
      --use-sudo-password --doas", "with --host, --sudo becomes root, and asks for the password"),
    ("", "-j --forks --parallel --parallelism --serial --batch --batch-size",
     "--jobs N works on N machines at a time"),
    ("", "--local --connection", "without --host, ccm works on this machine"),
    ("apply", "--watch --daemon --daemonize --interval", AGENT),
    ("agent", "--interval --manifest --url", "set it in the configuration: see `ccm help agent`"),
    ("agent", "-t --test --once --onetime", "use `ccm agent run`, or `ccm apply FILE`"),
    // Undo.
    ("", "--confirm --confirm-timeout --confirm-in --confirm-after --rollback-after --trial",
     "--confirm-within"),
    ("", "-T --timeout", "--confirm-within limits a trial, and --ssh 'ssh -o ConnectTimeout=5' a login"),
    ("", "--undo --rollback --revert --backup", "run with --undoable, and later use `ccm undo`"),
    ("", "--atomic --rollback-on-failure --rollback-on-error", "--undo-on-failure"),
    ("undo", "--list --last --run --to --all", LATEST),
];

/// Unknown commands. A word in angle brackets is a shape: see `hints::shape`.
#[rustfmt::skip]
pub(super) const COMMANDS: &[Row] = &[
    ("ccm", "diff plan preview noop dry-run dryrun drift", PREVIEW),
    ("ccm", "validate verify lint test syntax-check parser doctor",
     "use `ccm check FILE` for mistakes, or `ccm apply --noop FILE` for a dry run"),
    ("ccm ensure", "<manifest> apply run deploy play playbook up converge provision sync update \
      state.apply state.highstate", "to apply a manifest, use `ccm apply FILE`"),
    ("ccm", "<host> push ssh remote bootstrap inventory hosts", "use `ccm apply --host NAME FILE`"),
    ("ccm", "render template compile cat execute-template",
     "use `ccm apply --render MANIFEST`, or `ccm apply --noop --diff MANIFEST` for its files"),
    ("ccm", "init new create example examples edit config",
     "ccm needs only a manifest, and `ccm help manifest` has one to copy"),
    ("ccm", "install pkg apt pkg.install apt.packages", "use `ccm ensure package NAME`"),
    ("ccm", "add import export adopt snapshot", "to write a site, use `ccm capture -o DIR /PATH`"),
    ("ccm", "upgrade", "for a package, use `ccm ensure package NAME latest`"),
    ("ccm", "destroy remove uninstall delete rm purge",
     "set `ensure: absent` in the manifest, or use `ccm ensure package NAME absent`"),
    ("ccm", "start stop enable disable", "for a service, see `ccm ensure service --help`"),
    ("ccm", "service systemctl",
     "start or stop it with `ccm ensure service NAME`, or restart it with `ccm ensure exec COMMAND`"),
    ("ccm", "restart reload", RESTART),
    ("ccm", "exec shell command cmd cmd.run", "use `ccm ensure exec COMMAND --logoutput`"),
    ("ccm", "rollback revert restore reset cancel abort", "use `ccm undo`"),
    ("ccm", "commit accept approve keep", "to keep a trial, use `ccm confirm`"),
    ("ccm", "log logs runs journal", "use `ccm history`"),
    ("ccm", "setup facter gather grains grains.items", "for the facts, use `ccm facts`"),
    ("ccm", "ping test.ping", "to try a login, use `ccm facts --host NAME`"),
    ("ccm", "data vars lookup pillar pillar.items", "use `ccm hiera parse FILE`"),
    ("ccm", "show get inspect resource state",
     "`ccm status TYPE NAME` shows one resource, and `ccm ensure user NAME` changes one"),
    ("ccm", "list ls types resources modules doc docs describe explain man",
     "`ccm help ensure` lists the types, and `ccm help file` describes one"),
    ("ccm", "pull watch daemon serve", AGENT),
    ("ccm", "pack build sign", "for a signed bundle, see `ccm bundle create --help`"),
    ("ccm", "vault encrypt decrypt secret secrets",
     "encrypt a data file with age, and list it in the manifest's `secrets`"),
    ("ccm", "schema", "use `ccm help schema`"),
    ("ccm", "completion completions", "use `ccm --completion-script-bash`; likewise for zsh and fish"),
    ("ensure", "directory dir folder", "use `ccm ensure file PATH directory`"),
];

/// Arguments that are missing, too many or invalid, by their shape.
#[rustfmt::skip]
pub(super) const ARGUMENTS: &[Row] = &[
    ("status", "<none> <manifest>",
     "use `ccm status service NAME` for a resource, or `ccm apply --noop FILE` for a manifest"),
    ("sysctl uci", "<pair> <word>", "give the value with --value"),
    ("exec", "<word> <manifest> <pair>", "put the whole command in quotes"),
    ("ensure", "<pair>", "the name and the state are arguments, and properties are flags, as in \
      `ccm ensure file /etc/motd present --mode 0644`"),
    ("link", "<word> <manifest>", "give the target with --target"),
    ("line", "<word> <manifest>", "give the line with --line"),
    ("file", "<word> <manifest>", "give a text with --content, or a file to copy with --source"),
    ("package", "<word>", "a call takes one name and then its state: `ccm ensure package jq present`"),
    ("service", "<word>", "a call takes one name and then its state: `ccm ensure service ssh running`"),
    ("", "<test>", "for a dry run, use --noop"),
    ("", "<pair>", VALUES),
    ("", "<host>", HOSTS),
    ("apply", "<manifest>", "apply one at a time, or list them as `apply` resources in one manifest"),
    ("apply", "<word>", "give one manifest, and each machine with its own --host"),
    ("undo", "<word> <manifest>", LATEST),
    ("confirm", "<word> <manifest>", "it keeps the one open trial, here or on --host NAME"),
];

const AGENT: &str = "to apply a manifest at an interval, see `ccm help agent`";
const HOSTS: &str = "give each machine with its own --host";
const LATEST: &str = "`ccm undo` takes back the latest run, and `ccm history` lists the runs";
const PREVIEW: &str = "to see what would change, use `ccm apply --noop --diff FILE`";
const RESTART: &str = "to restart a service once, give its command to `ccm ensure exec COMMAND`; in a \
                       manifest, use `subscribe`";
const VALUES: &str = "set data with --hiera FILE, below `data:`; --fact K=V sets only a fact";
