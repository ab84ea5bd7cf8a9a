//! Gives the `answers` of a package to debconf, and reconfigures the package if they differ.
//!
//! A question whose template is not loaded yet is created as a password, since debconf never moves
//! a question out of the file that all users can read. Answers reach programs on standard input.
//!
//! A record in the state directory has what debconf cannot tell: that a reconfiguration has not
//! ended, or salted digests of the passwords, which packages clear after use.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::change::Change;
use super::known::{Declared, Scope};
use super::preseed::Answers;
use super::questions::{Question, Questions};
use super::{call, database, names};
use crate::error::{Error, Result};
use crate::host::{Command, Host, Output};
use crate::resource::property::PropertyType;
use crate::resource::system::command;
use crate::resource::system::optional::{cached, exists};
use crate::text::secret::Secrets;
use crate::text::{hex, sha256};
use crate::value::{NameMap, Text};

/// The answers of one resource.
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

/// The answers that the scripts of a transaction may print.
pub(super) struct Given(Vec<Answers>);

/// Sets the answers that a transaction needs: those of its own packages, and those of later
/// resources, whose packages may come as dependencies.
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
        // If debconf comes with the package, the package is reconfigured afterwards.
        if host.find(SET_SELECTIONS).is_none() {
            continue;
        }
        if wanted.ensure.removes() {
            if is_own {
                debconf.set(host)?;
            }
        } else if names::installed(name, scope, host).is_empty() {
            if scope.known.preseeded.borrow_mut().insert(name.clone()) {
                debconf.set(host)?;
                debconf.record_passwords(host)?;
            }
        } else if is_own && !debconf.mismatches(host)?.is_empty() {
            debconf.record(UNFINISHED, host)?;
            debconf.set(host)?;
        }
    }
    host.hide_in_log(&given.secrets(scope, host));
    Ok(given)
}

impl Given {
    /// Removes passwords from an output that has been read, before it is shown. The transaction may
    /// have brought the templates that tell them from other answers.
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
            // Without the questions, all that was secret stays so.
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
    /// `None` if there are no answers, or the manager does not use debconf.
    pub(super) fn of(name: &'a Text, answers: &'a Answers, scope: Scope<'a>) -> Option<Self> {
        (scope.manager.has_debconf && !answers.is_empty()).then_some(Self {
            name,
            answers,
            scope,
        })
    }

    /// Calls `each` with each name, wanted answer and question, if this user can read it.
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

    /// The answers with which the installed package is not configured.
    pub(super) fn mismatches(self, host: &dyn Host) -> Result<Vec<Mismatch>> {
        let record = self
            .record_path(host)
            .map(|path| database::text(&path, host));
        let record = record.transpose()?.flatten().unwrap_or_default();
        let mut digests = NameMap::default();
        for (question, digest) in record.lines().filter_map(|line| line.split_once(' ')) {
            digests.insert(question.into(), digest);
        }
        let (mut differing, mut others) = (Vec::new(), Vec::new());
        self.each(host, &mut |name, answer, question| {
            let was_used = || {
                let digest = digests.get(name).and_then(|it| it.split_once(' '));
                digest.is_some_and(|(salt, digest)| salted(salt, answer) == digest)
            };
            let is_cleared = question.is_none_or(|it| it.is_secret() && it.value.is_empty());
            let is_same = question.is_some_and(|it| has(it, answer)) || is_cleared && was_used();
            let shown = question.filter(|it| !it.is_secret() && !is_same);
            let list = if is_same { &mut others } else { &mut differing };
            list.push(Mismatch {
                question: name.clone(),
                values: shown.map(|it| [it.value.clone(), answer.into()]),
            });
        })?;
        let is_unfinished = differing.is_empty() && record == UNFINISHED;
        Ok(if is_unfinished { others } else { differing })
    }

    /// Refuses an answer for which a package would silently take another one.
    pub(super) fn check(self, host: &dyn Host) -> Result<()> {
        let mut fault = None;
        self.each(host, &mut |name, answer, question| {
            let choices = match question {
                Some(it) if it.kind == "boolean" => "true, false",
                // The script of the package fills in `${…}`.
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

    /// Configures the installed package again if it has other answers. Returns whether it had.
    pub(super) fn converge(self, package: &str, host: &mut dyn Host) -> Result<bool> {
        let differs = !self.mismatches(host)?.is_empty();
        if differs {
            self.check(host)?;
            self.reconfigure(package, host)?;
        }
        self.each(host, &mut |name, _, question| {
            if question.is_some_and(|it| it.kind.is_empty()) {
                let text = format!("no package has asked {name}: see debconf-show {package}");
                self.scope.known.warn(text);
            }
        })?;
        Ok(differs)
    }

    fn reconfigure(self, package: &str, host: &mut dyn Host) -> Result<()> {
        let program = command::locate("dpkg-reconfigure", host)
            .ok_or_else(|| Error::invalid("answers need the package debconf").about("answers"))?;
        let mut command = call::command(&[program, package.into()], host);
        self.answers.add_secrets(&mut command.secrets);
        self.record(UNFINISHED, host)?;
        self.set(host)?;
        let mut result = self.run("reconfigure", command.clone(), host);
        // After a failure debconf saves nothing, so it does not show what a script has replaced.
        let script = format!("/var/lib/dpkg/info/{package}.config");
        let mut is_overwritten = result.is_err() && exists(&script, host)?;
        let mut dialogue = String::new();
        self.each(host, &mut |name, answer, question| {
            if let Some(question) = question.filter(|it| !it.is_secret()) {
                is_overwritten |= !has(question, answer);
                let answer = match (&*question.kind, answer) {
                    ("boolean", "true") => "yes",
                    ("boolean", "false") => "no",
                    _ => answer,
                };
                dialogue += &format!("{name}=\"{answer}\"\n");
            }
        })?;
        // Packages such as locales replace the stored answers by what their files say, and then
        // ask. The frontend `editor` takes answers at that point, as if a user gave them.
        if is_overwritten && !dialogue.is_empty() && host.stop_requested().is_none() {
            command.environment.extend(EDITOR.map(Into::into));
            command.environment.push(format!("CCM_ANSWERS={dialogue}"));
            // A script may repeat a question for ever if it does not accept the answer.
            command.timeout = Some(Duration::from_secs(600));
            self.set(host)?;
            result = self.run("reconfigure", command, host);
        }
        result?;
        self.record_passwords(host)
    }

    /// Stores all answers, and marks their questions as seen.
    fn set(self, host: &mut dyn Host) -> Result<()> {
        let owner = self.name.split(':').next().unwrap_or(self.name);
        let (mut new, mut commands) = (String::new(), String::from("CAPB escape\n"));
        self.each(host, &mut |name, answer, question| {
            if question.is_none() {
                new += &format!("{owner} {name} password\n");
            }
            commands += &format!("SET {name} {}\nFSET {name} seen true\n", escape(answer));
        })?;
        // Only the first program creates questions, and only the second takes any text.
        for (program, input) in [(SET_SELECTIONS, new), ("debconf-communicate", commands)] {
            if !input.is_empty() {
                let mut command = call::command(&[program.into()], host);
                command.input = input.into_bytes();
                self.answers.add_secrets(&mut command.secrets);
                self.run("set the answers of", command, host)?;
            }
        }
        Ok(())
    }

    fn run(self, verb: &str, command: Command, host: &mut dyn Host) -> Result<()> {
        let program = command.program.clone();
        let output = call::run_command(command, host)?;
        if output.code != 0 {
            return Err(call::failed(verb, self.name, &program, &output));
        }
        Ok(())
    }

    fn record_passwords(self, host: &mut dyn Host) -> Result<()> {
        let (salt, mut lines) = (hex(&host.random()), String::new());
        self.each(host, &mut |name, answer, question| {
            if question.is_none_or(Question::is_secret) {
                lines += &format!("{name} {salt} {}\n", salted(&salt, answer));
            }
        })?;
        self.record(&lines, host)
    }

    fn record(self, text: &str, host: &mut dyn Host) -> Result<()> {
        match self.record_path(host) {
            Some(path) if text.is_empty() => host.remove(&path),
            Some(path) => host.write_state(&path, text.as_bytes()),
            None => Ok(()),
        }
    }

    fn record_path(self, host: &dyn Host) -> Option<String> {
        Some(format!("{}/answers/{}", host.state_directory()?, self.name))
    }
}

/// Whether a question has an answer. Packages sort the choices of a list.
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

/// A text as one word of the protocol of debconf.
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

fn salted(salt: &str, answer: &str) -> String {
    sha256([salt, answer].concat().as_bytes())
}

const SET_SELECTIONS: &str = "debconf-set-selections";
/// The record from the time that answers are set until the package has used them.
const UNFINISHED: &str = "unfinished\n";
/// debconf adds the name of a file with questions to `EDITOR`. The last line of a question counts.
const EDITOR: [&str; 3] = [
    "DEBIAN_FRONTEND=editor",
    "DEBCONF_C_VALUES=true",
    "EDITOR=printenv CCM_ANSWERS >>",
];
