//! One scenario that needs a network namespace, other servers or a shell.
//! `tests/scenarios/README-net.md` describes the format; the structs below are the part of it that
//! is supported.

mod expect;
mod files;
mod watch;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use nix::unistd::{Group, User, getgid, getuid};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value as Json;

use self::expect::{Expect, FileRule};
use self::files::{File, Route};
use super::format::{self, Many, Map, Short};
use super::running::{Ended, LIMIT, NO_NOTICES, Running};
use super::text::Tokens;
use super::{Options, Verdict, http, process};
use crate::Outcome;
use crate::support::needs;
use crate::support::servers::{free_port, nats};

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Scenario {
    pub id: String,
    pub group: String,
    pub what: String,
    /// The reference does something else.
    #[serde(rename = "differs")]
    _differs: IgnoredAny,
    /// Features of the program that it needs besides those for its servers.
    pub uses: Vec<String>,
    /// `root`, `netns`, `mountns` or `ip`.
    needs: Vec<String>,
    /// Files in the working directory.
    files: Map<Short<File>>,
    /// Files in the configuration directory.
    user_facts: Map<Short<File>>,
    env: Map<Option<String>>,
    /// The paths of an HTTP server.
    http: Map<Route>,
    /// A NATS server, and how clients log in.
    nats: Option<nats::Mode>,
    /// The NATS server is started by a step.
    nats_late: bool,
    steps: Vec<Step>,
}

/// One thing to do, and what must be seen after it.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Step {
    /// `ccm` with these arguments.
    run: Option<Vec<String>>,
    /// A shell script.
    shell: Option<String>,
    /// A shell script that only helps and must succeed.
    helper: Option<String>,
    /// The `nats` command with these arguments.
    natscli: Option<Vec<String>>,
    /// `ccm` with these arguments, in the background.
    start: Option<Vec<String>>,
    /// Waits until a condition holds.
    wait: Option<Condition>,
    check: Option<Condition>,
    /// Sends a signal to what was started, which must then end.
    signal: Option<String>,
    /// Files to write.
    write: Map<Short<File>>,
    /// `stop` or `start`, for the NATS server.
    server: Option<String>,
    /// Paths of the HTTP server that change.
    http_set: Map<Route>,
    /// The name of what was started, which may use at most `max` seconds of processor time in
    /// `seconds`.
    cpu: Option<String>,
    seconds: f64,
    max: f64,
    /// The name of what was started, which may use at most `max_rss_mib` of memory.
    proc: Option<String>,
    max_rss_mib: u64,
    /// Seconds.
    sleep: Option<f64>,

    /// The name of what was started.
    name: Option<String>,
    stdin: String,
    env: Map<Option<String>>,
    cwd: Option<String>,
    /// The step is repeated until it succeeds.
    retry: bool,
    /// Seconds that a command may take. Only for scenarios from elsewhere.
    max_s: Option<f64>,
    expect: Option<Expect>,
    /// What the output of `natscli` contains.
    has: Many<String>,
    not: Many<String>,
    /// `natscli` may fail.
    may_fail: bool,
    /// The exit codes after `signal`.
    exit: Many<Json>,
    /// All steps have the same limit.
    #[serde(rename = "timeout")]
    _timeout: IgnoredAny,
    #[serde(rename = "within")]
    _within: IgnoredAny,
}

/// Something that may take a while to become true.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Condition {
    files: Map<Short<FileRule>>,
    /// The name of what was started.
    name: Option<String>,
    /// What its output contains.
    log: Many<String>,
    log_not: Many<String>,
    /// The name of what must still run.
    alive: Option<String>,
    /// Regular expressions that match lines at `/metrics` of the port `@MON@`.
    metrics: Vec<String>,
    metrics_not: Vec<String>,
    /// How often the HTTP server was asked for something.
    requests: Vec<watch::Requests>,
}

/// A scenario while it runs.
struct Run<'a> {
    scenario: &'a Scenario,
    options: &'a Options,
    work: &'a Path,
    tokens: Tokens,
    nats: Option<nats::Server>,
    started: BTreeMap<String, Child>,
    http: Option<http::Server>,
}

/// What a background process is called if the step does not say.
const AGENT: &str = "agent";

pub fn run(scenario: &Scenario, options: &Options) -> Verdict {
    if let Some(missing) = scenario.missing() {
        return Verdict::Skipped(missing.to_owned());
    }
    let work = match process::folder(&options.temporary, "ccm-net") {
        Ok(work) => work,
        Err(error) => return Verdict::Failed(vec![format!("runner: {error}")]),
    };
    let outcome = Run::new(scenario, options, &work).and_then(|mut run| run.steps());
    process::marked(&work).into_iter().for_each(process::end);
    if !options.keep {
        // What cannot be removed stays.
        let _ = fs::remove_dir_all(&work);
    }
    match outcome {
        Ok(()) => Verdict::Passed,
        Err(reason) => Verdict::Failed(vec![format!("{reason:#}")]),
    }
}

impl Scenario {
    pub fn has_server(&self) -> bool {
        self.nats.is_some() || !self.http.is_empty()
    }

    /// Gets what the scenario needs, and returns the first need that stays missing.
    pub fn missing(&self) -> Option<&str> {
        let named = self.needs.iter().map(|need| match need.as_str() {
            "mountns" => "mounts",
            need => need,
        });
        let servers = self.nats.iter().flat_map(|_| ["nats-server", "nats"]);
        named.chain(servers).find(|need| !needs::get(need))
    }
}

impl<'a> Run<'a> {
    /// Makes the directories and files, and starts the servers.
    fn new(scenario: &'a Scenario, options: &'a Options, work: &'a Path) -> Result<Self> {
        for name in ["home", "cfg", "tmp", "d"] {
            fs::create_dir(work.join(name))?;
        }
        let mut tokens = tokens(options, work)?;
        let http = match scenario.http.is_empty() {
            true => None,
            false => {
                let routes = scenario.http.iter();
                let routes = routes.map(|(path, route)| (path.clone(), route.into()));
                let server = http::Server::start(routes.collect(), tokens.clone())?;
                let host = format!("127.0.0.1:{}", server.port);
                tokens.0.push(("@HTTPHOST@".to_owned(), host.clone()));
                tokens
                    .0
                    .push(("@HTTP@".to_owned(), format!("http://{host}")));
                Some(server)
            }
        };
        let nats = match scenario.nats {
            None => None,
            Some(mode) => {
                let mut server = nats::Server::start(mode, work)?;
                if scenario.nats_late {
                    server.stop()?;
                }
                tokens.0.extend(server.tokens());
                let contexts = work.join("cfg/nats/context");
                fs::create_dir_all(&contexts)?;
                fs::write(contexts.join("CCM.json"), server.context.to_string())?;
                Some(server)
            }
        };
        files::write(&work.join("d"), &scenario.files, &tokens)?;
        files::write(&work.join("cfg/choria/ccm"), &scenario.user_facts, &tokens)?;
        Ok(Self {
            scenario,
            options,
            work,
            tokens,
            nats,
            started: BTreeMap::new(),
            http,
        })
    }

    fn steps(&mut self) -> Outcome {
        for (index, step) in self.scenario.steps.iter().enumerate() {
            let outcome = match step.retry || step.wait.is_some() {
                true => self.repeat(step),
                false => self.step(step),
            };
            outcome.with_context(|| format!("step {index}"))?;
        }
        Ok(())
    }

    fn step(&mut self, step: &Step) -> Outcome {
        files::write(&self.work.join("d"), &step.write, &self.tokens)?;
        if let Some(arguments) = &step.natscli {
            return self.natscli(arguments, step);
        }
        if let Some(arguments) = &step.start {
            return self.start(arguments, step);
        }
        if let Some(name) = &step.signal {
            return self.signal(name, step);
        }
        if let Some(condition) = step.wait.as_ref().or(step.check.as_ref()) {
            return self.holds(condition);
        }
        if let Some(action) = &step.server {
            let server = self
                .nats
                .as_mut()
                .context("the scenario has no NATS server")?;
            return match action.as_str() {
                "stop" => server.stop(),
                _ => server.start_again(),
            };
        }
        if let Some(name) = &step.cpu {
            let process = self.started.get(name).context("nothing was started")?;
            return watch::cpu(process.id(), step.seconds, step.max * self.options.slow);
        }
        if let Some(name) = &step.proc {
            let process = self.started.get(name).context("nothing was started")?;
            return watch::memory(process.id(), step.max_rss_mib);
        }
        if let (Some(server), false) = (&self.http, step.http_set.is_empty()) {
            let routes = step.http_set.iter();
            server.set(
                routes
                    .map(|(path, route)| (path.clone(), route.into()))
                    .collect(),
            );
            return Ok(());
        }
        if let Some(seconds) = step.sleep {
            std::thread::sleep(Duration::from_secs_f64(seconds));
            return Ok(());
        }
        if step.run.is_some() || step.shell.is_some() || step.helper.is_some() {
            return self.command(step);
        }
        match step.write.is_empty() {
            true => bail!("a step without a command"),
            false => Ok(()),
        }
    }

    /// Runs `ccm` or a script, and looks at what it did.
    fn command(&self, step: &Step) -> Outcome {
        let script = step.shell.as_ref().or(step.helper.as_ref());
        let mut command = match (&step.run, script) {
            (Some(arguments), _) => self.ccm(arguments, step),
            (None, script) => {
                let mut command = self.prepared("/bin/sh", step);
                let script = script.map_or("", |script| script);
                command.args(["-c", &self.tokens.fill(script)]);
                command
            }
        };
        command.env("CCM", &self.options.ccm);
        let ended = self.ended(command, step)?;
        let out = String::from_utf8_lossy(&ended.stdout);
        let err = String::from_utf8_lossy(&ended.stderr);
        if let Some(most) = step.max_s
            && ended.wall.as_secs_f64() > most * self.options.slow
        {
            bail!("took {:?}", ended.wall);
        }
        let none = Expect::default();
        match &step.expect {
            None if step.shell.is_some() => Ok(()),
            expect => {
                let expect = expect.as_ref().unwrap_or(&none);
                expect::judge(expect, ended.code, &out, &err, self.work, &self.tokens)
            }
        }
    }

    fn ended(&self, command: Command, step: &Step) -> Result<Ended> {
        let plain = format::Step::default();
        let input = self.tokens.fill(&step.stdin).into_bytes();
        let ended = Running::start(command, Some(input), self.work)
            .and_then(|running| running.wait(&plain, self.options.slow, &|| false))?;
        if self.options.verbose {
            let (out, err) = (&ended.stdout, &ended.stderr);
            let (out, err) = (String::from_utf8_lossy(out), String::from_utf8_lossy(err));
            eprintln!("{step:?}\n{out}{err}[{}]", ended.code);
        }
        match ended.hung {
            true => bail!("still running"),
            false => Ok(ended),
        }
    }

    fn ccm(&self, arguments: &[String], step: &Step) -> Command {
        let mut command = self.prepared(&self.options.ccm, step);
        command.args(arguments.iter().map(|word| self.tokens.fill(word)));
        command
    }

    /// A program in a session of its own, with the directories and variables of the scenario.
    fn prepared(&self, program: impl AsRef<std::ffi::OsStr>, step: &Step) -> Command {
        let mut command = Command::new("/usr/bin/setsid");
        let cwd = step.cwd.as_deref().unwrap_or(".");
        command.arg(program).env_clear();
        command.current_dir(self.work.join("d").join(cwd));
        let path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
        command.envs([("PATH", path), ("LANG", "C.UTF-8"), ("TZ", "UTC")]);
        command.envs([NO_NOTICES]);
        for (name, folder) in [
            ("HOME", "home"),
            ("XDG_CONFIG_HOME", "cfg"),
            ("TMPDIR", "tmp"),
        ] {
            command.env(name, self.work.join(folder));
        }
        for (name, value) in self.scenario.env.iter().chain(&step.env) {
            match value {
                Some(value) => command.env(name, self.tokens.fill(value)),
                None => command.env_remove(name),
            };
        }
        command
    }

    /// Runs the `nats` command, which must succeed.
    fn natscli(&self, arguments: &[String], step: &Step) -> Outcome {
        let server = self
            .nats
            .as_ref()
            .context("the scenario has no NATS server")?;
        let mut command = self.prepared(&server.client, step);
        command.env("XDG_CONFIG_HOME", self.work.join("home"));
        command.env("NATS_TIMEOUT", format!("{}s", LIMIT.as_secs()));
        command.args(server.login.iter());
        command.args(arguments.iter().map(|word| self.tokens.fill(word)));
        let ended = self.ended(command, step)?;
        let output = [ended.stdout, ended.stderr].concat();
        let output = String::from_utf8_lossy(&output);
        if ended.code != 0 && !step.may_fail {
            bail!("nats {arguments:?}: {output}");
        }
        expect::search("nats", &output, &step.has, &step.not, &self.tokens)
    }

    /// Starts `ccm` in the background. Its output goes to a file.
    fn start(&mut self, arguments: &[String], step: &Step) -> Outcome {
        let name = step.name.clone().unwrap_or_else(|| AGENT.to_owned());
        let log = fs::File::create(self.log(&name))?;
        let mut command = self.ccm(arguments, step);
        command
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log);
        self.started.insert(name, command.spawn()?);
        Ok(())
    }

    fn log(&self, name: &str) -> std::path::PathBuf {
        self.work.join(format!("{name}.log"))
    }

    fn signal(&mut self, signal: &str, step: &Step) -> Outcome {
        let name = step.name.as_deref().unwrap_or(AGENT);
        let process = self.started.get_mut(name).context("nothing was started")?;
        process::signal(process.id(), signal, false);
        let deadline = Instant::now() + LIMIT.mul_f64(self.options.slow);
        let status = loop {
            match process.try_wait()? {
                Some(status) => break status,
                None if Instant::now() > deadline => bail!("it did not end"),
                None => std::thread::sleep(Duration::from_millis(20)),
            }
        };
        let log = fs::read_to_string(self.log(name)).unwrap_or_default();
        let mut expect = Expect::default();
        expect.exit = step.exit.clone();
        let code = status.code().map_or(-1, i64::from);
        expect::judge(&expect, code, &log, "", self.work, &self.tokens)
    }

    /// Repeats a step until it succeeds.
    fn repeat(&mut self, step: &Step) -> Outcome {
        let deadline = Instant::now() + LIMIT.mul_f64(self.options.slow);
        // A step with `retry` starts a program each time.
        let pause = Duration::from_millis(if step.retry { 250 } else { 50 });
        loop {
            match self.step(step) {
                Err(reason) if Instant::now() > deadline => return Err(reason),
                Err(_) => std::thread::sleep(pause),
                Ok(()) => return Ok(()),
            }
        }
    }

    fn holds(&mut self, condition: &Condition) -> Outcome {
        expect::files(&condition.files, self.work, &self.tokens)?;
        let name = condition.name.as_deref().unwrap_or(AGENT);
        let log = fs::read_to_string(self.log(name)).unwrap_or_default();
        expect::search(name, &log, &condition.log, &condition.log_not, &self.tokens)?;
        if !condition.metrics.is_empty() || !condition.metrics_not.is_empty() {
            let metrics = watch::metrics(&self.tokens.fill("@MON@"))?;
            watch::lines(
                &metrics,
                &condition.metrics,
                &condition.metrics_not,
                &self.tokens,
            )?;
        }
        if let Some(server) = &self.http {
            let answered = server.answered();
            let mut requests = condition.requests.iter();
            requests.try_for_each(|rule| rule.check(&answered))?;
        }
        let Some(name) = &condition.alive else {
            return Ok(());
        };
        let process = self.started.get_mut(name).context("nothing was started")?;
        match process.try_wait()? {
            Some(status) => bail!("it has ended: {status}"),
            None => Ok(()),
        }
    }
}

impl Drop for Run<'_> {
    fn drop(&mut self) {
        for process in self.started.values_mut() {
            // The process may have ended already.
            let _ = process.kill().and_then(|()| process.wait());
        }
    }
}

fn tokens(options: &Options, work: &Path) -> Result<Tokens> {
    let user = User::from_uid(getuid()).ok().flatten();
    let group = Group::from_gid(getgid()).ok().flatten();
    let tokens = [
        ("@W@", work.display().to_string()),
        ("@CCM@", options.ccm.display().to_string()),
        ("@USER@", user.map(|user| user.name).unwrap_or_default()),
        ("@GROUP@", group.map(|group| group.name).unwrap_or_default()),
        ("@DEAD@", free_port()?.to_string()),
        ("@MON@", free_port()?.to_string()),
    ];
    let tokens = tokens.map(|(token, value)| (token.to_owned(), value));
    Ok(Tokens(tokens.to_vec()))
}
