//! Context files, as the `nats` command writes them: where the server is and how to log in.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use ccm_core::text::path;
use ccm_core::{Error, Result};
use ccm_nats::{Client, Context, Options, ServerAddress, Tls, TlsMode};

use super::{GRACE, Settings};
use crate::environment;
use crate::environment::base;
use crate::net::tls;

/// The context that is used when the user names none.
const DEFAULT: &str = "CCM";

/// The servers that a probe of this process had to pass over. A trial makes several connections,
/// and has no time to wait for the same silent server in each.
static PASSED_OVER: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// A client for a context. It is not connected yet.
///
/// # Errors
/// If the context does not exist, or one of its files cannot be used.
pub(super) fn client(settings: &Settings) -> Result<Client> {
    client_with(settings, |_| {})
}

/// Like [`client`], but lets the caller adjust the options.
///
/// # Errors
/// As [`client`].
pub(super) fn client_with(
    settings: &Settings,
    change: impl FnOnce(&mut Options),
) -> Result<Client> {
    let mut options = options(settings).map_err(|error| error.doing("nats connection error"))?;
    try_last(&mut options.servers);
    change(&mut options);
    let mut client = Client::new(options);
    client.set_grace(GRACE);
    Ok(client)
}

/// Makes later clients try the servers that `client` has passed over last.
pub(super) fn note_passed_over(client: &Client) {
    let mut known = PASSED_OVER.lock().unwrap_or_else(PoisonError::into_inner);
    for server in client.passed_over() {
        if !known.contains(&server) {
            known.push(server);
        }
    }
}

/// Moves the leading servers that were passed over to the end. A newly listed server keeps its
/// place, since a restarted agent would use it.
fn try_last(servers: &mut Vec<ServerAddress>) {
    let known = PASSED_OVER.lock().unwrap_or_else(PoisonError::into_inner);
    let is_known = |server: &&ServerAddress| known.contains(&server.to_string());
    for _ in 0..servers.iter().take_while(is_known).count() {
        let server = servers.remove(0);
        servers.push(server);
    }
}

/// The content of the context file; `None` if it cannot be read.
pub(super) fn content(settings: &Settings) -> Option<String> {
    std::fs::read_to_string(path_of(&name_of(settings)).ok()?).ok()
}

/// The context that the settings or the environment name.
fn name_of(settings: &Settings) -> String {
    let named = settings
        .context
        .clone()
        .or_else(|| environment::NATS_CONTEXT.value());
    named.unwrap_or_else(|| DEFAULT.to_owned())
}

/// Reads the context.
fn options(settings: &Settings) -> Result<Options> {
    let name = &name_of(settings);
    let wrong = |error: &dyn std::fmt::Display| Error::invalid(format!("context {name}: {error}"));
    let path = path_of(name)?;
    let text = std::fs::read_to_string(&path).map_err(|error| match error.kind() {
        std::io::ErrorKind::NotFound => Error::invalid(format!(
            "unknown context {name:?}: {path} does not exist; `nats context add {name}` creates it"
        )),
        _ => wrong(&format!("{path}: {error}")),
    })?;
    let context = Context::parse(&text).map_err(|error| wrong(&error))?;
    let read = |path: &str| std::fs::read_to_string(expanded(path, variable));
    let mut options = context.options(read).map_err(|error| wrong(&error))?;
    options.name = "ccm".to_owned();
    options.is_cancelled = settings.stop.clone();
    secure(&context, &mut options);
    Ok(options)
}

/// The file of a context: an absolute path, or a name in the directory of the `nats` command.
fn path_of(name: &str) -> Result<String> {
    if name.is_empty() {
        return Err(Error::invalid(
            "nats context not set: --context needs a name",
        ));
    }
    if Path::new(name).is_absolute() {
        return Ok(name.to_owned());
    }
    if name.contains('/') || name.contains("..") {
        return Err(Error::invalid(format!(
            "invalid context name {name}: use a name without / and .., or an absolute path"
        )));
    }
    let given = base(environment::XDG_CONFIG_HOME, ".config");
    let of_account = || Some(variable("HOME")? + "/.config");
    let base = given.clone().filter(|base| path::clean(base) != "/.config").or_else(of_account).or(given).ok_or_else(|| {
        Error::invalid(format!(
            "context {name}: neither XDG_CONFIG_HOME nor HOME is set; give the absolute path of \
             the context file"
        ))
    })?;
    Ok(format!("{base}/nats/context/{name}.json"))
}

/// Reads an environment variable, with a default for `HOME`.
fn variable(name: &str) -> Option<String> {
    match name {
        "HOME" => environment::home(),
        _ => environment::value(name),
    }
}

/// Sets up TLS. Its files are read only if a connection needs them.
fn secure(context: &Context, options: &mut Options) {
    let file = |path: &str| (!path.is_empty()).then(|| expanded(path, variable));
    let own = file(&context.cert).zip(file(&context.key));
    let mode = match (context.tls_first, context.ca.is_empty() && own.is_none()) {
        (true, _) => TlsMode::First,
        (false, false) => TlsMode::Always,
        (false, true) => TlsMode::IfRequired,
    };
    let mut files = tls::Files::from_environment();
    files.authorities = file(&context.ca).or(files.authorities);
    files.identity = own.or(files.identity);
    options.tls = Tls::new(mode, move || {
        tls::await_entropy();
        files.config().map_err(std::io::Error::other)
    });
}

/// Replaces a leading `~` by the home directory, and `$NAME` and `${NAME}` by variables. Unknown
/// ones are empty.
fn expanded(path: &str, variable: impl Fn(&str) -> Option<String>) -> String {
    let (mut out, mut rest) = match path.strip_prefix('~') {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => {
            (variable("HOME").unwrap_or_default(), rest)
        }
        _ => (String::new(), path),
    };
    while let Some((before, after)) = rest.split_once('$') {
        out.push_str(before);
        let in_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let (name, left) = match after
            .strip_prefix('{')
            .and_then(|after| after.split_once('}'))
        {
            Some(parts) => parts,
            None => after.split_at(after.find(|c| !in_name(c)).unwrap_or(after.len())),
        };
        out.push_str(&variable(name).unwrap_or_default());
        rest = left;
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn home_and_variables_are_expanded_in_paths() {
        let variable = |name: &str| match name {
            "HOME" => Some("/home/me".to_owned()),
            "DIR" => Some("keys".to_owned()),
            _ => None,
        };
        let expanded = |path| expanded(path, variable);
        assert_eq!(expanded("~/$DIR/a.creds"), "/home/me/keys/a.creds");
        assert_eq!(expanded("/x/${DIR}s/~$NONE.nk"), "/x/keyss/~.nk");
        assert_eq!(expanded("~other/x"), "~other/x");
    }

    #[test]
    fn a_context_is_a_name_or_an_absolute_path() {
        assert_eq!(path_of("/etc/nats.json").unwrap(), "/etc/nats.json");
        for name in ["", "a/b", "..", "../CCM"] {
            assert!(path_of(name).is_err(), "{name:?}");
        }
    }
}
