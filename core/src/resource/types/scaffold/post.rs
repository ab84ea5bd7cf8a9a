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
use crate::resource::property::{PropertyType, Purpose, Schema, ready};
use crate::resource::system::command::{environment, said};
use crate::resource::system::privacy::USUAL;
use crate::text::words;
use crate::text::{glob, path};
use crate::value::{Map, Text, Value};

/// Maximum time for a command.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the command that follows under the umask 077.
const CLOSED_UMASK: [&str; 3] = ["/bin/sh", "-c", r#"umask 077 && exec "$0" "$@""#];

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

/// A file after its `post` commands have run.
pub(super) struct Processed<'t> {
    /// The content; borrowed if no command is given for this file.
    pub(super) text: Cow<'t, [u8]>,
    pub(super) mode: u32,
}

/// Runs the commands that match the file `name` on a private copy of its content, `text`. `start` is
/// the mode that the file has, or would get.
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
        return Ok(Processed { text, mode: start });
    }
    // Only root can format a read-only file.
    let writable = start | if host.current().0 == 0 { 0 } else { 0o600 };
    let mut processed = on_copy(all, name, text, writable, host)?;
    // A copy with another mode shows whether the commands set the mode, or leave it alone.
    if writable != start
        && processed.mode == writable
        && on_copy(all, name, text, writable ^ 0o100, host)?.mode != writable
    {
        processed.mode = start;
    }
    Ok(processed)
}

/// Whether the commands for the file `name` let everybody read a closed copy of it.
///
/// # Errors
/// If a command fails.
pub(super) fn opens(all: &[Post], name: &str, text: &[u8], host: &mut dyn Host) -> Result<bool> {
    Ok(applies(all, name) && on_copy(all, name, text, 0o600, host)?.mode & 0o004 != 0)
}

fn on_copy(
    all: &[Post],
    name: &str,
    text: &[u8],
    start: u32,
    host: &mut dyn Host,
) -> Result<Processed<'static>> {
    let (mode, is_doubtful) = (Cell::new(start), Cell::new(false));
    let run = |host: &mut dyn Host, path: &str, wrapper: &[&str]| {
        if start != USUAL {
            host.set_attributes(path, &Attributes::of_mode(start))?;
        }
        mode.set(start);
        for post in matching(all, name) {
            let is_replaced = host
                .is_replaced_by(path, &|host, path| post.run(wrapper, path, host))
                .map_err(|error| error.doing(format!("in `post` for {name}")))?;
            let before = mode.get();
            let after = host.stat(path)?.map_or(before, |file| file.mode);
            if is_replaced && is_of_new_file(after, host) {
                host.set_attributes(path, &Attributes::of_mode(before))?;
                continue;
            }
            if is_replaced && before & 0o004 == 0 && is_of_new_file(after & 0o666, host) {
                is_doubtful.set(true);
            }
            mode.set(after);
        }
        Ok(())
    };
    let base = path::name(name);
    let result = host.process(base, text, &|host, path| run(host, path, &[]))?;
    // A replaced copy has 0755 after `chmod 755`, and after `chmod +x`. Only the first opens it
    // under any umask.
    if is_doubtful.get() {
        host.process(base, text, &|host, path| run(host, path, &CLOSED_UMASK))?;
    }
    let (text, mode) = (Cow::Owned(result), mode.get());
    Ok(Processed { text, mode })
}

/// Whether `mode` is the readable mode that any new file gets. A closed mode may be meant.
fn is_of_new_file(mode: u32, host: &dyn Host) -> bool {
    mode == USUAL || (mode == 0o666 & !host.umask() && mode & 0o004 != 0)
}

impl Post {
    /// Runs the command for the file `path`, behind the words of `wrapper`.
    fn run(&self, wrapper: &[&str], path: &str, host: &mut dyn Host) -> Result<()> {
        let mut words = words::split(&self.command)?;
        let has_place = words.iter().skip(1).any(|word| word.contains("{}"));
        if !has_place {
            words.push("{}".to_string());
        }
        let mut words = wrapper.iter().map(ToString::to_string).chain(words);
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
