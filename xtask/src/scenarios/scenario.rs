//! One scenario: its directories, its steps, and what must be seen after each.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use std::time::Duration;

use anyhow::{Context, Result};
use nix::unistd::{Group, User, getgid, getuid};
use regex::Regex;

use super::fake::{self, quote};
use super::format::{Expect, Many, Mount, Scenario, Step, Unchanged};
use super::http::Server;
use super::look::{self, Snapshot, digest};
use super::prestate::{base64, body, put};
use super::process::{self, Tools};
use super::running::{Ended, NO_NOTICES, Running};
use super::text::{self, Tokens, regex};
use super::{Options, Verdict};
use crate::Outcome;

/// The directories of one scenario below `base`, with its server and tokens.
struct Sandbox<'a> {
    options: &'a Options,
    base: PathBuf,
    root: PathBuf,
    /// The search path for programs.
    path: String,
    server: Option<Server>,
    tokens: Tokens,
}

/// The directories below `base`, and their modes.
const DIRECTORIES: &[(&str, u32)] = &[
    ("r", 0o755),
    ("bin", 0o755),
    ("tmp", 0o1777),
    ("state", 0o755),
    ("home", 0o777),
    ("xdg", 0o777),
];

pub fn run(scenario: &Scenario, options: &Options, tools: &Tools) -> Verdict {
    if scenario.needs_root && !nix::unistd::geteuid().is_root() {
        return Verdict::Skipped("root".to_owned());
    }
    if scenario.needs_ns && !options.have_namespaces {
        return Verdict::Skipped("mounts".to_owned());
    }
    let sandbox = match Sandbox::new(scenario, options, tools) {
        Ok(sandbox) => sandbox,
        Err(reason) => return Verdict::Failed(vec![format!("runner: {reason:#}")]),
    };
    let mut bad = sandbox.steps(scenario);
    if bad.is_empty() {
        sandbox.secrets(scenario, &mut bad);
    }
    sandbox.remove(&mut bad);
    if bad.is_empty() {
        Verdict::Passed
    } else {
        Verdict::Failed(bad)
    }
}

impl<'a> Sandbox<'a> {
    fn new(scenario: &Scenario, options: &'a Options, tools: &Tools) -> Result<Self> {
        let base = process::folder(&options.temporary, "ccmscn")?;
        for (name, mode) in DIRECTORIES {
            let path = base.join(name);
            fs::create_dir(&path)?;
            fs::set_permissions(&path, fs::Permissions::from_mode(*mode))?;
        }
        let mut tokens = tokens(&base, &options.ccm);
        let server = match scenario.http.is_empty() {
            true => None,
            false => Some(serve(scenario, &mut tokens)?),
        };
        let tools = tools.without(&scenario.hide)?;
        let path = format!("{}:{}", base.join("bin").display(), tools.display());
        let sandbox = Self {
            options,
            root: base.join("r"),
            path,
            base,
            server,
            tokens,
        };
        put(&sandbox.root, &scenario.files, &sandbox.tokens)?;
        sandbox.stand_ins(scenario)?;
        Ok(sandbox)
    }

    fn stand_ins(&self, scenario: &Scenario) -> std::io::Result<()> {
        for name in fake::variables(scenario) {
            let first = scenario.state.get(name).map_or("", String::as_str);
            fs::write(self.base.join("state").join(name), format!("{first}\n"))?;
        }
        for (name, answers) in &scenario.bin {
            let path = self.base.join("bin").join(name);
            let script = fake::script(name, answers, &self.base, scenario, &self.tokens);
            fs::write(&path, script)?;
            fs::set_permissions(&path, fs::Permissions::from_mode(0o755))?;
        }
        Ok(())
    }

    /// Runs the steps up to the first that fails, and gives what is wrong with that.
    fn steps(&self, scenario: &Scenario) -> Vec<String> {
        for (index, step) in scenario.steps.iter().enumerate() {
            let mut bad = Vec::new();
            if let Err(reason) = self.step(step, &mut bad) {
                bad.push(format!("runner: {reason:#}"));
            }
            if !bad.is_empty() {
                let bad = bad.into_iter();
                return bad
                    .map(|what| format!("step {}: {what}", index + 1))
                    .collect();
            }
        }
        Vec::new()
    }

    fn step(&self, step: &Step, bad: &mut Vec<String>) -> Outcome {
        put(&self.root, &step.before, &self.tokens)?;
        std::thread::sleep(Duration::from_millis(step.sleep_ms));
        if step.argv.is_none() && step.sh.is_none() {
            self.files(&step.expect, &Snapshot::new(), bad);
            return Ok(());
        }
        let log = self.base.join("fake.log");
        fs::write(&log, "")?;
        fs::set_permissions(&log, fs::Permissions::from_mode(0o666))?;
        let requests = || self.server.as_ref().map_or(0, |server| server.hits().len());
        let earlier = requests();
        let before = look::snapshot(&self.root);
        let input = match (&step.stdin, &step.stdin_b64) {
            (Some(input), _) => Some(body(&input.0, &self.tokens)),
            (None, input) => input.as_deref().map(base64),
        };
        let running = Running::start(self.command(step)?, input, &self.base)?;
        let mark = step.kill_when.as_ref().map(|name| self.root.join(name));
        let is_due = || {
            mark.as_deref().is_some_and(Path::exists)
                || (step.kill_on_request && requests() > earlier)
        };
        let ended = running.wait(step, self.options.slow, &is_due)?;
        if let Some(name) = &step.save_stdout {
            fs::write(self.root.join(name), &ended.stdout)?;
        }
        let (out, err) = (text::plain(&ended.stdout), text::plain(&ended.stderr));
        if self.options.verbose {
            let (code, wall) = (ended.code, ended.wall.as_millis());
            eprintln!(
                "{:?}{:?}\n{out}{err}[{code}, {wall} ms]",
                step.argv, step.sh
            );
        }
        if ended.hung {
            let shown = [text::short(&out), text::short(&err)].join(" stderr ");
            bad.push(format!("still running; stdout {shown}"));
            return Ok(());
        }
        self.output(&step.expect, &ended, &out, &err, bad);
        self.process(&step.expect, &ended, bad);
        self.calls(&step.expect, earlier, bad);
        self.files(&step.expect, &before, bad);
        self.unchanged(step, &before, bad);
        Ok(())
    }

    /// The command of a step, wrapped in what gives it its limits, mounts and user.
    fn command(&self, step: &Step) -> Result<Command> {
        let mut argv = match (&step.sh, &step.argv) {
            (Some(script), _) => vec!["/bin/sh".into(), "-c".into(), self.tokens.fill(script)],
            (None, arguments) => {
                let ccm = self.options.ccm.display().to_string();
                let arguments = arguments
                    .iter()
                    .flatten()
                    .map(|word| self.tokens.fill(word));
                std::iter::once(ccm).chain(arguments).collect()
            }
        };
        let mut wrap = |words: &[&str]| {
            let words = words.iter().map(|word| (*word).to_owned());
            argv = words.chain(argv.drain(..)).collect();
        };
        if let Some(uid) = step.as_uid.filter(|_| nix::unistd::geteuid().is_root()) {
            let ids = [format!("--reuid={uid}"), format!("--regid={uid}")];
            wrap(&["/usr/bin/setpriv", &ids[0], &ids[1], "--clear-groups"]);
        }
        if step.mounts.is_some() || self.options.private_run {
            let unshare = ["/usr/bin/unshare", "-m", "--propagation", "private"];
            wrap(&[&unshare[..], &["/bin/sh", "-c", &self.mounts(step), "sh"]].concat());
        }
        if let Some(umask) = &step.umask {
            wrap(&[
                "/bin/sh",
                "-c",
                &format!("umask {umask}; exec \"$@\""),
                "sh",
            ]);
        }
        if !step.limits.is_empty() {
            let limits = step.limits.iter();
            let limits: Vec<String> = limits
                .map(|(name, value)| format!("--{name}={value}:{value}"))
                .collect();
            let limits: Vec<&str> = limits.iter().map(String::as_str).collect();
            wrap(&[&["/usr/bin/prlimit"], &limits[..]].concat());
        }
        wrap(&["/usr/bin/setsid"]);
        let (program, arguments) = argv.split_first().context("an empty command")?;
        let mut command = Command::new(program);
        command.args(arguments).env_clear();
        self.environment(&mut command, step);
        command.current_dir(match &step.cwd {
            Some(cwd) => self.root.join(self.tokens.fill(cwd)),
            None => self.root.clone(),
        });
        Ok(command)
    }

    fn environment(&self, command: &mut Command, step: &Step) {
        command.envs([("PATH", &*self.path), NO_NOTICES]);
        for (name, directory) in [
            ("HOME", "home"),
            ("XDG_CONFIG_HOME", "xdg"),
            ("TMPDIR", "tmp"),
        ] {
            command.env(name, self.base.join(directory));
        }
        command.envs([("LANG", "C"), ("NO_COLOR", "1"), ("NO_PROXY", "127.0.0.1")]);
        for (name, value) in &step.env {
            match value {
                Some(value) => command.env(name, self.tokens.fill(value)),
                None => command.env_remove(name),
            };
        }
        command.env("CCM", &self.options.ccm);
    }

    /// A shell script that makes the mounts of a step and runs it.
    fn mounts(&self, step: &Step) -> String {
        let path = |name: &str| quote(&self.root.join(name).to_string_lossy());
        let mut script = String::new();
        if self.options.private_run {
            script += "/bin/mount -t tmpfs -o mode=0755 tmpfs /run || exit 99\n";
            // Runs that do not share the lock must not share the state.
            let state = quote(&self.base.join("var-lib-ccm").to_string_lossy());
            script += &format!("/bin/mkdir -p -m 700 {state} /var/lib/ccm\n");
            script += &format!("/bin/mount --bind {state} /var/lib/ccm || exit 99\n");
        }
        let Some(mounts) = &step.mounts else {
            return script + "exec \"$@\"";
        };
        for Mount {
            on,
            bind,
            ro,
            tmpfs,
        } in mounts
        {
            let on = path(on);
            if let Some(from) = bind {
                script += &format!("/bin/mount --bind {} {on} || exit 99\n", path(from));
            }
            if *ro {
                script += &format!("/bin/mount -o remount,bind,ro {on} || exit 99\n");
            }
            if let Some(size) = tmpfs {
                let options = format!("size={size},mode=0755");
                script += &format!("/bin/mount -t tmpfs -o {options} tmpfs {on} || exit 99\n");
            }
        }
        script += "\"$@\"\nrc=$?\n";
        for (paths, tool) in [(&step.copy_out, "cat"), (&step.list_out, "ls -A")] {
            for (from, to) in paths {
                script += &format!("{tool} {} >{} 2>/dev/null\n", path(from), path(to));
            }
        }
        script + "exit $rc"
    }

    /// What must be seen of the output.
    fn output(&self, expect: &Expect, ended: &Ended, out: &str, err: &str, bad: &mut Vec<String>) {
        let (code, tokens) = (ended.code, &self.tokens);
        let shown = || format!("stdout {} stderr {}", text::short(out), text::short(err));
        if !expect.exit.0.is_empty() && !expect.exit.0.contains(&code) {
            bad.push(format!("exit {code}, not {:?}; {}", expect.exit.0, shown()));
        }
        if has_crashed(code, err) {
            bad.push(format!("crash: exit {code}, {}", shown()));
        }
        text::check("stdout", out, &expect.stdout, tokens, bad);
        text::check("stderr", err, &expect.stderr, tokens, bad);
        text::check(
            "stdout+stderr",
            &format!("{out}{err}"),
            &expect.both,
            tokens,
            bad,
        );
        if let Some(rules) = &expect.json {
            match serde_json::from_str(out) {
                Ok(document) => text::check_json("stdout", &document, rules, tokens, bad),
                Err(error) => bad.push(format!(
                    "stdout is not JSON ({error}): {}",
                    text::short(out)
                )),
            }
        }
        for secret in expect.no_leak.0.iter().map(|secret| tokens.fill(secret)) {
            if out.contains(&secret) || err.contains(&secret) {
                bad.push(format!("secret {secret:?} is shown: {}", shown()));
            }
        }
    }

    /// What must be seen of its time, its children and its temporary files.
    fn process(&self, expect: &Expect, ended: &Ended, bad: &mut Vec<String>) {
        let wall = ended.wall;
        let millis = |limit: Option<u64>| limit.map(Duration::from_millis);
        if let Some(most) =
            millis(expect.max_wall_ms).filter(|most| wall > most.mul_f64(self.options.slow))
        {
            bad.push(format!("took {wall:?}, more than {most:?}"));
        }
        if let Some(least) = millis(expect.min_wall_ms).filter(|least| wall < *least) {
            bad.push(format!("took {wall:?}, less than {least:?}"));
        }
        if expect.no_process_left && !ended.left.is_empty() {
            bad.push(format!("processes are left: {:?}", ended.left));
        }
        let temporary = self.base.join("tmp");
        let rest = look::snapshot(&temporary)
            .into_keys()
            .filter(|path| *path != temporary);
        let rest: Vec<PathBuf> = rest.collect();
        if expect.tmp_clean && !rest.is_empty() {
            bad.push(format!("left in the temporary directory: {rest:?}"));
        }
    }

    /// What must be seen of the calls of stand-ins, and of the requests since the `earlier` ones.
    fn calls(&self, expect: &Expect, earlier: usize, bad: &mut Vec<String>) {
        let log = fs::read(self.base.join("fake.log")).unwrap_or_default();
        let log = String::from_utf8_lossy(&log);
        let log: Vec<&str> = log.lines().collect();
        self.in_order("log", &log, &expect.log, bad);
        for pattern in &expect.log_not.0 {
            let unwanted = self.tokens.pattern(pattern);
            if log.iter().any(|line| unwanted.is_match(line)) {
                bad.push(format!("log has /{pattern}/: {log:?}"));
            }
        }
        for (pattern, count) in &expect.log_count {
            let wanted = self.tokens.pattern(pattern);
            let found = log.iter().filter(|line| wanted.is_match(line)).count();
            if found != *count {
                bad.push(format!(
                    "log has /{pattern}/ {found} times, not {count}: {log:?}"
                ));
            }
        }
        let Some(server) = &self.server else { return };
        let requests = server.hits().split_off(earlier);
        let requests: Vec<&str> = requests.iter().map(String::as_str).collect();
        self.in_order("requests", &requests, &expect.http, bad);
        if let Some(count) = expect.http_count.filter(|count| *count != requests.len()) {
            bad.push(format!(
                "{} requests, not {count}: {requests:?}",
                requests.len()
            ));
        }
    }

    fn in_order(
        &self,
        label: &str,
        lines: &[&str],
        patterns: &Many<String>,
        bad: &mut Vec<String>,
    ) {
        let mut rest = lines.iter();
        for pattern in &patterns.0 {
            let wanted = self.tokens.pattern(pattern);
            if !rest.any(|line| wanted.is_match(line)) {
                bad.push(format!(
                    "{label}: /{pattern}/ is missing or out of order: {lines:?}"
                ));
                return;
            }
        }
    }

    fn files(&self, expect: &Expect, before: &Snapshot, bad: &mut Vec<String>) {
        for (name, rule) in &expect.files {
            look::check(&self.root, name, &rule.0, before, &self.tokens, bad);
        }
    }

    fn unchanged(&self, step: &Step, before: &Snapshot, bad: &mut Vec<String>) {
        let patterns: Vec<String> = match &step.expect.unchanged {
            Some(Unchanged::All(true)) => vec![".".to_owned()],
            Some(Unchanged::Paths(names)) => {
                names.iter().map(|name| self.tokens.fill(name)).collect()
            }
            Some(Unchanged::All(false)) | None => return,
        };
        let after = look::snapshot(&self.root);
        let saved = step.save_stdout.as_ref().map(|name| self.root.join(name));
        let added = after.keys().filter(|path| !before.contains_key(*path));
        for path in before.keys().chain(added) {
            let (old, new) = (before.get(path), after.get(path));
            let counts = patterns
                .iter()
                .any(|pattern| look::under(path, &self.root, pattern));
            if counts && old != new && Some(path) != saved.as_ref() {
                bad.push(format!(
                    "{} was changed: {old:?} -> {new:?}",
                    path.display()
                ));
            }
        }
    }

    /// The secrets of a scenario are in no file but those it was given.
    fn secrets(&self, scenario: &Scenario, bad: &mut Vec<String>) {
        let given = scenario.files.keys().chain(&scenario.secret_ok);
        let given: Vec<PathBuf> = given
            .map(|name| look::normal(&self.root.join(name)))
            .collect();
        for secret in &scenario.secret {
            for (directory, _) in DIRECTORIES
                .iter()
                .filter(|(name, _)| !matches!(*name, "bin" | "state"))
            {
                let paths = look::snapshot(&self.base.join(directory)).into_keys();
                for path in paths.filter(|path| !given.contains(path) && holds(path, secret)) {
                    bad.push(format!("secret {secret:?} is in {}", path.display()));
                }
            }
        }
    }

    /// Ends what still runs, and removes the directories.
    fn remove(self, bad: &mut Vec<String>) {
        process::marked(&self.base)
            .into_iter()
            .for_each(process::end);
        if self.options.keep && !bad.is_empty() {
            bad.push(format!("kept: {}", self.base.display()));
            return;
        }
        let paths = look::snapshot(&self.base).into_keys();
        for directory in paths.filter(|path| path.is_dir()) {
            let _ = fs::set_permissions(directory, fs::Permissions::from_mode(0o755));
        }
        // What cannot be removed stays.
        let _ = fs::remove_dir_all(&self.base);
    }
}

/// Whether a regular file contains a text. A FIFO would never end.
fn holds(path: &Path, text: &str) -> bool {
    fs::symlink_metadata(path).is_ok_and(|found| found.is_file())
        && fs::read(path)
            .is_ok_and(|data| data.windows(text.len()).any(|part| part == text.as_bytes()))
}

/// Whether a program has crashed: a panic, or a signal that only a fault of the program sends.
pub fn has_crashed(code: i64, text: &str) -> bool {
    static CRASH: LazyLock<Regex> = LazyLock::new(|| {
        regex(r"^(panic:|thread '.*' (\(\d+\) )?panicked|goroutine \d+ \[|ccm has a fault)")
    });
    CRASH.is_match(text) || [-6, -11, -7, -4, 101].contains(&code)
}

fn tokens(base: &Path, ccm: &Path) -> Tokens {
    let (uid, gid) = (getuid(), getgid());
    let user = User::from_uid(uid).ok().flatten().map(|user| user.name);
    let group = Group::from_gid(gid).ok().flatten().map(|group| group.name);
    let show = |path: &Path| path.display().to_string();
    let tokens = [
        ("@ROOT@", show(&base.join("r"))),
        ("@UID@", uid.to_string()),
        ("@GID@", gid.to_string()),
        ("@USER@", user.unwrap_or_else(|| uid.to_string())),
        ("@GROUP@", group.unwrap_or_else(|| gid.to_string())),
        ("@TMP@", show(&base.join("tmp"))),
        ("@BIN@", show(&base.join("bin"))),
        ("@CCM@", show(ccm)),
    ];
    Tokens(
        tokens
            .map(|(token, value)| (token.to_owned(), value))
            .to_vec(),
    )
}

/// Starts the server, and adds its port and the digests of its bodies to the tokens.
fn serve(scenario: &Scenario, tokens: &mut Tokens) -> std::io::Result<Server> {
    let server = Server::start(scenario.http.clone(), tokens.clone())?;
    tokens
        .0
        .push(("@PORT@".to_owned(), server.port.to_string()));
    for (path, route) in &scenario.http {
        let route = route.seq.last().unwrap_or(route);
        let sum = digest(&body(&route.body.0, tokens));
        tokens
            .0
            .push((format!("@SHA256U:{path}@"), sum.to_uppercase()));
        tokens.0.push((format!("@SHA256:{path}@"), sum));
    }
    Ok(server)
}
