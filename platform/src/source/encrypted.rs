//! Files of data that may be encrypted. The system's `age` or `sops` decrypts them, in memory.

use std::cell::RefCell;

use ccm_core::manifest::SecretFile;
use ccm_core::span::Source;
use ccm_core::text::address::is_remote;
use ccm_core::yaml::{self, Limits};
use ccm_core::{Error, Result};

use super::input::Input;
use super::{all, decode, load_data, owned_source};
use crate::environment::{self, CCM_IDENTITY, HOME};
use crate::process::filter::{Answers, Filter};
use crate::remote::received;
use crate::{Linux, process, root, trusted};

/// The [`Error::property`] of a file that was read, but could not be decrypted.
pub(crate) const UNDECRYPTED: &str = "identity";

thread_local! {
    static ANSWERS: RefCell<Answers> = RefCell::default();
}

/// Loads a source of `--hiera`. Its values are secrets if it was encrypted.
///
/// # Errors
/// As [`load_secret`]. A source that is not encrypted need not have data.
pub fn load_overlay(machine: &Linux, source: &str) -> Result<Source> {
    if received::request().is_some() && !is_remote(source) {
        return Ok(load_data(machine, source)?.into_data());
    }
    let mut input = Input::open(machine, source)?;
    let (bytes, name) = (all(&mut input, Vec::new())?, &input.name);
    SecretFile::require_format(name, &bytes)?;
    match Encryption::of(&bytes) {
        Some(encryption) => {
            let text = decode(name, encryption.decrypt(machine, name, &bytes)?)?;
            with_data(Source::of_decrypted_file(name.clone(), text))
        }
        None => {
            let source = owned_source(name.clone(), decode(name, bytes)?);
            SecretFile::require_decrypted(&source).map(|()| source)
        }
    }
}

/// Loads a file listed in `secrets`. `name` identifies it in messages.
///
/// # Errors
/// If the file cannot be read or decrypted, or has no data.
pub fn load_secret(machine: &Linux, path: &str, name: &str) -> Result<Source> {
    let mut bytes = all(&mut Input::open(machine, path)?, Vec::new())?;
    SecretFile::require_format(name, &bytes)?;
    if let Some(encryption) = Encryption::of(&bytes) {
        bytes = root::outside(|| encryption.decrypt(machine, name, &bytes))?;
    }
    with_data(Source::of_private_file(
        name.to_owned(),
        decode(name, bytes)?,
    ))
}

/// Whether age or sops has encrypted a file of `secrets`.
///
/// # Errors
/// If the file cannot be read, or has a format that ccm cannot decrypt.
pub fn is_encrypted(machine: &Linux, path: &str) -> Result<bool> {
    let bytes = all(&mut Input::open(machine, path)?, Vec::new())?;
    SecretFile::require_format(path, &bytes)?;
    Ok(Encryption::of(&bytes).is_some())
}

fn with_data(source: Source) -> Result<Source> {
    SecretFile::require_data(&source).map(|()| source)
}

#[derive(Clone, Copy)]
enum Encryption {
    Age,
    /// Holds the format for `--input-type`: `json` or `yaml`.
    Sops(&'static str),
}

impl Encryption {
    fn of(bytes: &[u8]) -> Option<Self> {
        let start = trimmed(bytes);
        if SecretFile::is_age(start) {
            return Some(Self::Age);
        }
        let text = str::from_utf8(start)
            .ok()
            .filter(|it| it.contains("sops"))?;
        let document = yaml::read(&Source::anonymous(text), &Limits::default()).ok()?;
        document.root().get("sops")?.entries()?;
        Some(Self::Sops(if text.starts_with('{') {
            "json"
        } else {
            "yaml"
        }))
    }

    fn decrypt(self, machine: &Linux, name: &str, bytes: &[u8]) -> Result<Vec<u8>> {
        ccm_core::need!("secrets");
        let (input, identity) = (trimmed(bytes), identity());
        let (mut tried, mut variable) = (format!("the identity {identity}"), None);
        if own_identity().is_none() && !std::path::Path::new(&identity).exists() {
            tried = format!("no identity (neither /etc/choria/ccm/identity nor {identity} exists)");
        }
        let mut words = match self {
            // Pass no identity: age rejects one for a passphrase-encrypted file.
            Self::Age if has_passphrase(input) => {
                tried = "a passphrase".into();
                vec!["age", "--decrypt"]
            }
            Self::Age => vec!["age", "--decrypt", "-i", &identity],
            Self::Sops(format) => {
                variable = identity_for_sops(&identity);
                tried += " or the keys of sops";
                let types = ["--input-type", format, "--output-type", format];
                [&["sops", "--decrypt"], &types[..], &["/dev/stdin"]].concat()
            }
        };
        let program = words[0];
        let failed = |reason: &str| {
            let text = format!("cannot decrypt {name} with {program} and {tried}: {reason}");
            let error = Error::invalid(text).about(UNDECRYPTED);
            if DAMAGED.iter().any(|sign| reason.contains(sign)) {
                error
            } else {
                error.locked()
            }
        };
        let path = process::find(program, Some(&process::own_search_path()));
        let path = path.ok_or_else(|| failed(&format!("{program} is not installed")))?;
        words[0] = &path;
        let filter = Filter {
            words: &words,
            variable,
            input,
            signals: &machine.signals,
        };
        run(&filter).map_err(|error| failed(&one_line(&error.to_string())))
    }
}

/// Runs the decryption program. If an earlier file's passphrase is rejected, prompts the user
/// again.
fn run(filter: &Filter<'_>) -> std::io::Result<Vec<u8>> {
    ANSWERS.with_borrow_mut(|answers| {
        let known = answers.len();
        match filter.run(answers) {
            Err(_) if known > 0 && answers.len() == known && has_passphrase(filter.input) => {
                filter.run(&mut Answers::new())
            }
            result => result,
        }
    })
}

/// The private key that decrypts: [`own_identity`], or else the user's ssh key.
fn identity() -> String {
    // Default to `/root`, because init systems start the agent without `HOME`.
    let home = HOME.path().unwrap_or_else(|| "/root".into());
    own_identity().unwrap_or(home + "/.ssh/id_ed25519")
}

/// The path in `CCM_IDENTITY`, or else the file `identity` in a configuration directory.
#[must_use]
pub fn own_identity() -> Option<String> {
    let own = environment::base(environment::XDG_CONFIG_HOME, ".config");
    let own = own.map(|base| base + "/choria/ccm");
    let mut directories = own.into_iter().chain(trusted::directories());
    let file_in = |directory: String| {
        Some(directory + "/identity").filter(|file| std::fs::File::open(file).is_ok())
    };
    CCM_IDENTITY
        .value()
        .or_else(|| directories.find_map(file_in))
        // Under an init system, the machine's identity comes before that of the account.
        .or_else(|| {
            let home =
                environment::home().filter(|_| environment::XDG_CONFIG_HOME.path().is_none())?;
            file_in(home + "/.config/choria/ccm")
        })
}

/// Whether the file `path` with this text is an identity. A key of ssh counts only by the name
/// `identity`, since a site may well install one.
pub(crate) fn is_identity(path: &str, text: &str) -> bool {
    let is_of_age = |line: &str| {
        let key = line.trim().strip_prefix("AGE-SECRET-KEY-");
        // A shorter word is a placeholder, as in a README.
        key.is_some_and(|key| key.len() >= 59 && !key.contains([' ', '.']))
    };
    text.lines().any(is_of_age)
        || (path.ends_with("/identity") && text.contains("PRIVATE KEY-----"))
}

/// The variable that gives sops the identity, unless the user has set that variable.
fn identity_for_sops(identity: &str) -> Option<String> {
    let key = std::fs::read(identity).ok()?;
    let name = if key.starts_with(b"-----BEGIN") && !SecretFile::is_age(&key) {
        "SOPS_AGE_SSH_PRIVATE_KEY_FILE"
    } else {
        "SOPS_AGE_KEY_FILE"
    };
    let is_free = environment::value(name).is_none();
    is_free.then(|| format!("{name}={identity}"))
}

/// Whether `bytes` were encrypted with `age --passphrase`. The second prefix is the header of such
/// a file in base64, as `--armor` writes it.
fn has_passphrase(bytes: &[u8]) -> bool {
    let line = bytes
        .split(|byte| *byte == b'\n')
        .nth(1)
        .unwrap_or_default();
    line.starts_with(b"-> scrypt ") || line.starts_with(b"YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IHNjcnlw")
}

/// Removes a byte order mark and leading white space, which an editor may have added.
fn trimmed(bytes: &[u8]) -> &[u8] {
    let text = bytes.strip_prefix(b"\xef\xbb\xbf");
    text.unwrap_or(bytes).trim_ascii_start()
}

/// The error output of age or sops on one line, without the `|` borders of sops and age's request
/// for bug reports.
fn one_line(said: &str) -> String {
    let said = said.split("age: report unexpected").next().unwrap_or(said);
    let words: Vec<&str> = said.split_whitespace().filter(|it| *it != "|").collect();
    if words.is_empty() {
        return "it failed without a message".into();
    }
    words.join(" ")
}

/// What age and sops say of a file that no key can decrypt. age has only one exit code.
const DAMAGED: [&str; 11] = [
    // age
    "failed to read header",
    "invalid header intro",
    "bad header MAC",
    "failed to read nonce",
    "chunk",
    "unexpected EOF",
    "invalid armor",
    // sops
    "MAC mismatch",
    "decrypt MAC",
    "Error decrypting tree",
    "parsing time",
];
