//! Stores a package's `answers` in debconf, and reconfigures the package if they have changed.
//!
//! A question whose template is not loaded yet is created with the type `password`, because debconf
//! never moves a question out of its world-readable database. Answers are passed to programs on
//! standard input.
//!
//! The `record` module stores the state that debconf does not keep.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::cache::{Declared, Scope};
use super::change::Change;
use super::preseed::Answers;
use super::questions::{Question, Questions};
use super::record::Record;
use super::{call, names};
use crate::error::{Error, Result};
use crate::host::{Command, Host, Output};
use crate::resource::property::PropertyType;
use crate::resource::system::command;
use crate::resource::system::optional::{cached, exists};
use crate::text::secret::Secrets;
use crate::value::Text;

/// Manages the debconf answers of one package resource.
#[derive(Clone, Copy)]
pub(super) struct Debconf<'a> {
    name: &'a Text,
    answers: &'a Answers,
    scope: Scope<'a>,
}

/// A question for which the package is not configured with the wanted answer.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Mismatch {
    pub(super) question: Text,
    /// The old and the new answer, unless they are secret or equal.
    pub(super) values: Option<[String; 2]>,
}

/// The progress of configuring a package with its answers.
#[derive(Clone, Copy, PartialEq)]
enum Stage {
    /// The package is about to be installed, and may clear any of its answers.
    Preseeded,
    /// The package needs a reconfiguration.
    Unfinished,
    Configured,
}

/// The debconf answers to redact, because package scripts may print them during a transaction.
#[derive(Default)]
pub(super) struct Given(Vec<Answers>);

/// Preseeds the answers for a transaction's packages, and for later resources whose packages may be
/// installed as dependencies.
pub(super) fn prepare(
    changes: &[Change],
    others: &[Declared],
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<Given> {
    let own = changes.iter().map(|it| (&it.name, &it.wanted, true));
    let others = others.iter().map(|it| (&it.common.name, &it.wanted, false));
    let mut given = Given(Vec::new());
    for (name, wanted, is_own) in own.chain(others) {
        let Some(debconf) = Debconf::of(name, &wanted.answers, scope) else {
            continue;
        };
        given.0.push(wanted.answers.clone());
        let has_debconf = host.find(SET_SELECTIONS).is_some();
        if wanted.ensure.removes() {
            if is_own && has_debconf {
                debconf.set(host)?;
            }
        } else if !names::installed(name, scope, host).is_empty() {
            if is_own && has_debconf && !debconf.mismatches(host)?.is_empty() {
                debconf.refuse_reset(host)?;
                debconf.record(Stage::Unfinished, host)?;
                debconf.set(host)?;
            }
        } else if !has_debconf {
            // debconf may be installed along with the package, so mark the package for
            // reconfiguration afterwards.
            debconf.record(Stage::Unfinished, host)?;
        } else if scope.cache.preseeded.borrow_mut().insert(name.clone()) {
            debconf.preseed(host)?;
        }
    }
    host.hide_in_log(&given.secrets(scope, host));
    Ok(given)
}

impl Given {
    /// Redacts passwords from the output before it is shown. Answers are classified again, since
    /// the transaction may have installed the templates that identify passwords.
    pub(super) fn hide(&self, output: &mut Output, scope: Scope<'_>, host: &dyn Host) {
        let secrets = self.secrets(scope, host);
        if !secrets.is_empty() {
            for stream in [&mut output.stdout, &mut output.stderr] {
                let text = String::from_utf8_lossy(stream);
                *stream = secrets.hide(&text).as_bytes().into();
            }
        }
    }

    fn secrets(&self, scope: Scope<'_>, host: &dyn Host) -> Secrets {
        let mut secrets = Secrets::default();
        for answers in &self.0 {
            // If the questions cannot be read, all secret answers stay secret.
            if let Ok(questions) = cached(&scope.database(host).questions, || Questions::read(host))
            {
                answers.classify(questions);
            }
            answers.add_secrets(&mut secrets);
        }
        secrets
    }
}

impl<'a> Debconf<'a> {
    /// Creates the handler for the answers of the package `name`. Returns `None` if there are no
    /// answers, or the manager does not use debconf.
    pub(super) fn of(name: &'a Text, answers: &'a Answers, scope: Scope<'a>) -> Option<Self> {
        (scope.manager.has_debconf && !answers.is_empty()).then_some(Self {
            name,
            answers,
            scope,
        })
    }

    /// Calls `each` with the name, desired answer and stored question, skipping questions that this
    /// user cannot read.
    fn each(
        self,
        host: &dyn Host,
        each: &mut dyn FnMut(&Text, &str, Option<&Question>),
    ) -> Result<()> {
        let database = self.scope.database(host);
        let questions = cached(&database.questions, || Questions::read(host))?;
        self.answers.classify(questions);
        for (name, answer) in self.answers.iter() {
            let question = questions.get(name);
            let answer = match (question.map(|it| &*it.kind), &**answer) {
                (Some("boolean"), "yes") => "true",
                (Some("boolean"), "no") => "false",
                (_, answer) => answer,
            };
            if question.is_some() || questions.is_complete {
                each(name, answer, question);
            }
        }
        Ok(())
    }

    /// Whether this user can read all answers.
    pub(super) fn is_readable(self, host: &dyn Host) -> Result<bool> {
        let mut read = 0;
        self.each(host, &mut |_, _, _| read += 1)?;
        Ok(read == self.answers.iter().len())
    }

    /// The desired answers that differ from the installed package's configuration.
    pub(super) fn mismatches(self, host: &dyn Host) -> Result<Vec<Mismatch>> {
        let record = Record::read(self.name, host)?;
        let (mut differing, mut others) = (Vec::new(), Vec::new());
        self.each(host, &mut |name, answer, question| {
            let is_cleared = question.is_none_or(|it| it.value.is_empty());
            let was_used = record.has(name, answer, question).filter(|_| is_cleared);
            let is_same = was_used.unwrap_or_else(|| {
                question.is_some_and(|it| has(it, answer)) || record.assumes(name, answer, question)
            });
            // Do not show an answer that the package has cleared: it may contain a password.
            let shown = question.filter(|it| !it.is_secret() && !is_same && was_used.is_none());
            let list = if is_same { &mut others } else { &mut differing };
            list.push(Mismatch {
                question: name.clone(),
                values: shown.map(|it| [it.value.clone(), answer.into()]),
            });
        })?;
        let is_unfinished = differing.is_empty() && record.is_unfinished;
        Ok(if is_unfinished { others } else { differing })
    }

    /// Whether a cleared password is assumed to be correct and still has to be recorded, so that
    /// later changes are detected.
    pub(super) fn lacks_record(self, host: &dyn Host) -> Result<bool> {
        let (record, mut lacks) = (Record::read(self.name, host)?, false);
        self.each(host, &mut |name, answer, question| {
            lacks |= record.assumes(name, answer, question);
        })?;
        Ok(lacks)
    }

    /// Refuses to change slapd's answers, because reconfiguring slapd replaces its database with an
    /// empty one.
    fn refuse_reset(self, host: &dyn Host) -> Result<()> {
        if self.package() == "slapd"
            && let Some(Mismatch { question, .. }) = self.mismatches(host)?.first()
        {
            let text = format!(
                "slapd is not reconfigured, since that empties its database: make the change \
                 with LDAP tools, and take {question} out of `answers`"
            );
            return Err(Error::invalid(text).about("answers"));
        }
        Ok(())
    }

    /// Refuses an answer that the package would silently replace, or that would make it lose data.
    pub(super) fn check(self, host: &dyn Host) -> Result<()> {
        self.refuse_reset(host)?;
        let mut fault = None;
        self.each(host, &mut |name, answer, question| {
            let choices = match question {
                Some(it) if it.kind == "boolean" => "true, false",
                // Choices with `${…}` cannot be checked: the package's script fills them in.
                Some(it) if it.kind == "select" && !it.choices.contains(['$', '\\']) => &it.choices,
                _ => return,
            };
            let is_known = question.is_some_and(|it| it.value == answer);
            if !is_known && !choices.split(", ").any(|choice| choice == answer) {
                fault = Some(format!("the answer to {name} must be one of: {choices}"));
            }
        })?;
        fault.map_or(Ok(()), |text| Err(Error::invalid(text).about("answers")))
    }

    /// Reconfigures the installed package if its answers differ. Returns whether it did.
    pub(super) fn converge(self, package: &str, host: &mut dyn Host) -> Result<bool> {
        let differs = !self.mismatches(host)?.is_empty();
        let old = Record::read(self.name, host)?;
        if differs {
            self.check(host)?;
            self.reconfigure(package, &old, host)?;
        }
        if differs || old.exists || self.lacks_record(host)? {
            self.record(Stage::Configured, host)?;
        }
        let is_preseeded = self.scope.cache.preseeded.borrow().contains(self.name);
        self.each(host, &mut |name, answer, question| {
            let Some(it) = question else { return };
            // Warn about an unrecorded cleared answer, which may have been discarded instead of
            // used. A password that was just set is exempt, since passwords are normally cleared
            // after use.
            let is_new = (differs && it.is_secret()) || (is_preseeded && old.is_withheld(name));
            let is_doubtful = it.value.is_empty()
                && !answer.is_empty()
                && !is_new
                && old.has(name, answer, question).is_none();
            if it.kind.is_empty() {
                let text = format!("no package has the debconf question {name}: see debconf-show {package}");
                self.scope.cache.warn(text);
            } else if is_doubtful {
                let text =
                    format!("{package} has cleared the answer to {name}: ccm assumes that the given answer is in use");
                self.scope.cache.warn(text);
            }
        })?;
        Ok(differs)
    }

    /// Stores the answers before the package is installed.
    fn preseed(self, host: &mut dyn Host) -> Result<()> {
        let has = |ending| exists(&format!("{INFO}/{}.{ending}", self.package()), host);
        // A removed but unpurged package reads its answers from leftover files, so it must be
        // reconfigured after installation.
        let is_outdated = has("list")? && !has("postinst")? && !self.mismatches(host)?.is_empty();
        self.record(
            if is_outdated {
                Stage::Unfinished
            } else {
                Stage::Preseeded
            },
            host,
        )?;
        self.set(host)
    }

    fn reconfigure(self, package: &str, old: &Record, host: &mut dyn Host) -> Result<()> {
        let program = command::locate("dpkg-reconfigure", host).ok_or_else(|| {
            Error::invalid("`answers` needs the package debconf").about("answers")
        })?;
        let mut command = call::command(&[program.clone(), package.into()], host);
        self.answers.add_secrets(&mut command.secrets);
        self.record(Stage::Unfinished, host)?;
        self.set(host)?;
        let mut result = self.run("reconfigure", &program, command.clone(), host);
        // debconf saves nothing after a failure, so assume that the config script, if any,
        // overwrote the answers.
        let script = format!("{INFO}/{package}.config");
        let mut is_overwritten = result.is_err() && exists(&script, host)?;
        let mut dialogue = String::new();
        self.each(host, &mut |name, answer, question| {
            if let Some(question) = question {
                // A cleared answer cannot be verified, so trust it only if it matches the recorded
                // one.
                let was_used = old.has(name, answer, Some(question));
                let was_used = was_used.filter(|_| question.value.is_empty());
                let is_kept = was_used.map(|is_same| is_same && !old.is_unfinished);
                is_overwritten |= !is_kept.unwrap_or_else(|| has(question, answer));
                let answer = match (&*question.kind, answer) {
                    ("boolean", "true") => "yes",
                    ("boolean", "false") => "no",
                    _ => answer,
                };
                dialogue += &format!("{name}=\"{answer}\"\n");
            }
        })?;
        // Packages such as locales overwrite the stored answers from their own files before asking.
        // Retry with the `editor` frontend, which supplies the answers as if a user had typed them.
        if is_overwritten && !dialogue.is_empty() && host.stop_requested().is_none() {
            command.program = "/bin/sh".into();
            command.arguments = ["-ec", WITH_EDITOR, &program, package]
                .map(Into::into)
                .into();
            command.input = dialogue.into_bytes();
            // Set a timeout, since a script that rejects an answer may repeat the question forever.
            command.timeout = Some(Duration::from_secs(600));
            self.set(host)?;
            result = self.run("reconfigure", &program, command, host);
        }
        result
    }

    /// Stores all answers, and marks their questions as seen.
    fn set(self, host: &mut dyn Host) -> Result<()> {
        let owner = self.package();
        let (mut new, mut commands) = (String::new(), String::from("CAPB escape\n"));
        self.each(host, &mut |name, answer, question| {
            if question.is_none() {
                new += &format!("{owner} {name} password\n");
            }
            commands += &format!("SET {name} {}\nFSET {name} seen true\n", escape(answer));
            // Set the `changed` flag, because postfix applies only answers that have it.
            if question.is_some_and(|it| !has(it, answer)) {
                commands += &format!("FSET {name} changed true\n");
            }
        })?;
        // Both programs are needed: only debconf-set-selections creates questions, and only
        // debconf-communicate accepts arbitrary text.
        for (program, input) in [(SET_SELECTIONS, new), ("debconf-communicate", commands)] {
            if !input.is_empty() {
                let mut command = call::command(&[program.into()], host);
                command.input = input.into_bytes();
                self.answers.add_secrets(&mut command.secrets);
                self.run("set the answers of", program, command, host)?;
            }
        }
        Ok(())
    }

    fn run(self, verb: &str, program: &str, command: Command, host: &mut dyn Host) -> Result<()> {
        let output = call::run_command(command, host)?;
        if output.code != 0 {
            return Err(call::failed(verb, self.name, program, &output));
        }
        self.scope.cache.relay(&output);
        Ok(())
    }

    fn record(self, stage: Stage, host: &mut dyn Host) -> Result<()> {
        let mut record = Record::read(self.name, host)?;
        let random = host.build_time().is_none().then(|| host.random());
        record.is_unfinished = stage == Stage::Unfinished;
        if !record.is_unfinished {
            self.each(host, &mut |name, answer, question| {
                let may_clear =
                    |it: &Question| it.is_secret() || (it.value.is_empty() && !answer.is_empty());
                let is_needed = stage == Stage::Preseeded || question.is_none_or(may_clear);
                record.set(name, is_needed.then_some(answer), random);
            })?;
        }
        record.write(self.name, host)
    }

    /// The package name without its `:ARCH` suffix.
    fn package(self) -> &'a str {
        self.name.split(':').next().unwrap_or(self.name)
    }
}

/// Whether the stored answer equals `answer`. Multiselect choices are compared in any order, since
/// packages sort them.
fn has(question: &Question, answer: &str) -> bool {
    if question.kind != "multiselect" {
        return question.value == answer;
    }
    let [stored, wanted] = [&*question.value, answer].map(|list| {
        let mut choices: Vec<&str> = list.split(", ").collect();
        choices.sort_unstable();
        choices
    });
    stored == wanted
}

/// Escapes text as a single word in the debconf protocol.
fn escape(text: &str) -> String {
    let mut word = String::new();
    for letter in text.chars() {
        if matches!(letter, '\\' | ' ' | '\t'..='\r') {
            word.push('\\');
        }
        word.push(if letter == '\n' { 'n' } else { letter });
    }
    word
}

const SET_SELECTIONS: &str = "debconf-set-selections";
const INFO: &str = "/var/lib/dpkg/info";
/// A shell script that runs a command with debconf's `editor` frontend. The answers come from
/// standard input rather than the environment, which a daemon would inherit. `EDITOR` appends them
/// to debconf's question file, where the last line for each question wins.
const WITH_EDITOR: &str = "f=$(mktemp); trap 'rm $f' EXIT; trap 'exit 1' HUP INT TERM; cat >$f; \
    DEBIAN_FRONTEND=editor DEBCONF_C_VALUES=true EDITOR=\"cat $f >>\" \"$0\" \"$1\"";
