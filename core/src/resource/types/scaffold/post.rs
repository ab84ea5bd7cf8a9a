//! `post`: commands that change new files, such as a formatter.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::Cell;
use core::time::Duration;

use crate::error::{Error, Result};
use crate::host::{Attributes, Command, Host};
use crate::resource::property::read::Input;
use crate::resource::property::{Mode, PropertyType, Purpose, Schema, ready};
use crate::resource::system::command::{environment, said};
use crate::resource::system::privacy::USUAL;
use crate::text::words;
use crate::text::{glob, path};
use crate::value::{Map, Text, Value};

/// Maximum time for a command.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A command for the files whose names match a pattern.
#[derive(Clone, Debug)]
pub(crate) struct Post {
    pattern: Text,
    pub(super) command: Text,
}

/// A `post` entry is written `"*.go": gofmt -w {}` in a manifest, and `*.go=gofmt -w {}` as a flag.
impl PropertyType for Post {
    const SCHEMA: Schema = Schema::Map;
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let (pattern, command) = match at.literal() {
            Ok(text) => {
                let (pattern, command) = text
                    .split_once('=')
                    .ok_or_else(|| at.fault("`post` must have the form PATTERN=COMMAND"))?;
                (pattern.into(), command.into())
            }
            Err(_) => {
                let entries: Vec<_> = at.entries()?.collect();
                let [(pattern, command)] = entries.as_slice() else {
                    return Err(at.fault("post: each item must be one pattern with its command"));
                };
                (Text::from(*pattern), command.text()?)
            }
        };
        if pattern.is_empty() || command.trim().is_empty() {
            return Err(at.fault("post: neither the pattern nor the command can be empty"));
        }
        words::split(&command).map_err(|error| error.at(at.site()))?;
        Ok(Self { pattern, command })
    }

    fn show(&self, purpose: Purpose) -> Option<Value> {
        let entry = (self.pattern.clone(), self.command.show(purpose)?);
        Some(Value::Map([entry].into_iter().collect::<Map>()))
    }
}

/// Whether any `post` command in `all` applies to the file `name`.
pub(super) fn applies(all: &[Post], name: &str) -> bool {
    matching(all, name).next().is_some()
}

/// The commands for the file with this name.
pub(super) fn matching<'a>(all: &'a [Post], name: &str) -> impl Iterator<Item = &'a Post> {
    all.iter()
        .filter(move |post| glob::matches(&post.pattern, path::name(name)))
}

/// Whether the commands for the file `name` stop others from reading it, as `chmod go-rwx` does.
pub(super) fn closes(all: &[Post], name: &str) -> bool {
    let commands = matching(all, name).filter(|post| post.is_chmod());
    let words = commands.flat_map(|post| words::split(&post.command).unwrap_or_default());
    // A word may be the script of `sh -c`.
    let decisions = words.filter_map(|word| word.rsplit([' ', ',']).find_map(lets_others_read));
    decisions.last() == Some(false)
}

/// Whether others may be able to read a file after a clause of chmod, if that clause decides it.
fn lets_others_read(clause: &str) -> Option<bool> {
    const SIGNS: [char; 3] = ['+', '-', '='];
    let (who, _) = clause.split_once(SIGNS)?;
    let is_mode = clause.chars().all(|one| "ugoa+-=rwxXst".contains(one));
    if !is_mode || !(who.is_empty() || who.contains(['o', 'a'])) {
        return None;
    }
    let mut actions = clause.rmatches(SIGNS).zip(clause.rsplit(SIGNS));
    actions.find_map(|(sign, rights)| {
        let may_read = rights.contains(['r', 'u', 'g', 'o']);
        match sign {
            "=" => Some(may_read),
            "+" => may_read.then_some(true),
            // A bare `-r` depends on the umask.
            _ => (rights.contains('r') && !who.is_empty()).then_some(false),
        }
    })
}

/// A file after its `post` commands have run.
pub(super) struct Processed<'t> {
    /// The content; borrowed if no command is given for this file.
    pub(super) text: Cow<'t, [u8]>,
    /// The mode, if a command such as `chmod +x` has changed it.
    pub(super) mode: Option<u32>,
}

/// Runs the commands that match the file `name` on a private copy of its content, `text`. The copy
/// has the mode `start`, so that `chmod +x` opens no private file.
///
/// # Errors
/// If a command fails.
pub(super) fn process<'t>(
    all: &[Post],
    name: &str,
    text: &'t [u8],
    start: u32,
    host: &mut dyn Host,
) -> Result<Processed<'t>> {
    if !applies(all, name) {
        let text = Cow::Borrowed(text);
        return Ok(Processed { text, mode: None });
    }
    let base = path::name(name);
    let mode = Cell::new(start);
    let run = |host: &mut dyn Host, path: &str| {
        if start != USUAL {
            host.set_attributes(path, &Attributes::of_mode(start))?;
        }
        matching(all, name)
            .try_for_each(|post| post.run(path, host))
            .map_err(|error| error.doing(format!("in `post` for {name}")))?;
        mode.set(host.stat(path)?.map_or(start, |file| file.mode));
        Ok(())
    };
    let text = host.process(base, text, &run).map(Cow::Owned)?;
    // A command that replaces the file gives it the usual mode without meaning to.
    let is_meant = mode.get() != USUAL || matching(all, name).any(Post::is_chmod);
    let is_set = (mode.get() != start && is_meant) || matching(all, name).any(Post::gives_mode);
    let mode = is_set.then(|| mode.get());
    Ok(Processed { text, mode })
}

impl Post {
    /// Whether the command is meant to set a mode.
    fn is_chmod(&self) -> bool {
        self.command.contains("chmod")
    }

    /// Whether the command gives the file all of its mode, as `chmod 640` does.
    pub(super) fn gives_mode(&self) -> bool {
        let mut words = self.command.split_whitespace();
        self.is_chmod() && words.any(|word| Mode::parse(word).is_some())
    }

    fn run(&self, path: &str, host: &mut dyn Host) -> Result<()> {
        let mut words = words::split(&self.command)?;
        let has_place = words.iter().skip(1).any(|word| word.contains("{}"));
        if !has_place {
            words.push("{}".to_string());
        }
        let mut words = words.into_iter();
        let program = words.next().unwrap_or_default();
        let arguments: Vec<String> = words.map(|word| word.replace("{}", path)).collect();
        let output = host.run(&Command {
            program,
            arguments,
            environment: environment(host),
            timeout: Some(TIMEOUT),
            ..Command::default()
        })?;
        match output.code {
            0 => Ok(()),
            code => Err(Error::invalid(format!(
                "{} failed with exit code {code}{}",
                self.command,
                said(&output)
            ))),
        }
    }
}
