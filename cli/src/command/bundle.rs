//! `ccm bundle`: creates and verifies signed manifests, and lists those that were applied.

use argh::{ArgsInfo, FromArgs};
use ccm_core::host::Accounts;
use ccm_core::manifest::Document;
use ccm_core::span::Source;
use ccm_core::text::address::has_scheme;
use ccm_core::text::path;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::bundle::{self, Contents, NewBundle, Seal, SecretKey, Trust, key_text};
use ccm_platform::site::Site;
use ccm_platform::{Linux, source};

use crate::console::logger::Console;
use crate::console::problem;
use crate::exit;
use crate::flag::whole_number;
use crate::run::applied::Record;
use crate::run::load::top_of;
use crate::run::sample::{MachineInputs, Sample};
use crate::run::site::Collection;
use crate::run::unknown_keys;

/// Creates and verifies signed bundles, which `ccm apply` accepts like a manifest.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "bundle")]
pub(crate) struct Bundle {
    #[argh(subcommand)]
    command: Command,
}

#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand)]
enum Command {
    Create(Create),
    Verify(Verify),
    Status(Status),
    Keygen(Keygen),
}

/// Creates a bundle of a manifest or its folder, with the files that the manifest names.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "create")]
struct Create {
    /// the bundle to create
    #[argh(option, short = 'o', arg_name = "FILE")]
    output: String,
    /// the secret key, created by `ccm bundle keygen` or `minisign -G -W`
    #[argh(option, arg_name = "SECRET")]
    key: String,
    /// the name that its versions are counted by (default: the name of the output up to the first dot)
    #[argh(option, arg_name = "NAME")]
    name: Option<String>,
    /// its version (default: the time in seconds, and more than the bundle that it replaces)
    #[argh(option, from_str_fn(whole_number), arg_name = "N")]
    counter: Option<u64>,
    /// the host name of the only machine that may apply it (default: all may)
    #[argh(option, arg_name = "NAME")]
    node: Option<String>,
    /// a folder with a manifest.yaml, or the manifest of one machine
    #[argh(positional)]
    directory: String,
}

/// Verifies a whole bundle and describes it.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "verify")]
struct Verify {
    /// the public key (default: all in keys/ of the configuration directory)
    #[argh(option, arg_name = "PUBLIC")]
    key: Option<String>,
    /// the bundle
    #[argh(positional)]
    bundle: String,
}

/// Prints what this machine has: the version and digest of each bundle, and the result and time of
/// its last run.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "status")]
struct Status {
    /// print JSON
    #[argh(switch)]
    json: bool,
    /// look at the system that is mounted at DIR, not the running one
    #[argh(option, arg_name = "DIR")]
    root: Option<String>,
}

/// Creates a pair of keys that minisign can read too. The secret key has no password.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "keygen")]
struct Keygen {
    /// the secret key to create
    #[argh(option, short = 's', arg_name = "SECRET")]
    secret: String,
    /// the public key to create; machines need it in keys/, as NAME.pub
    #[argh(option, short = 'p', arg_name = "PUBLIC")]
    public: String,
}

impl Bundle {
    /// Returns the directory given with `--root`.
    pub(super) fn root(&self) -> Option<&str> {
        match &self.command {
            Command::Status(status) => status.root.as_deref(),
            Command::Create(_) | Command::Verify(_) | Command::Keygen(_) => None,
        }
    }

    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let text = match self.command {
            Command::Create(create) => create.run(console)?,
            Command::Verify(verify) => verify.run()?,
            Command::Status(status) => status.run()?,
            Command::Keygen(keys) => {
                format!("key {}", bundle::generate(&keys.secret, &keys.public)?)
            }
        };
        console.out.text(&format!("{text}\n"));
        Ok(exit::SUCCESS)
    }
}

impl Create {
    fn run(self, console: &Console) -> Result<String> {
        let mut host = Linux::new();
        let key = secret_key(&host, &self.key)?;
        let new = NewBundle {
            folder: &self.directory,
            output: &self.output,
            key_file: &self.key,
            name: self.name,
            version: self.counter,
            machine: self.node,
        };
        let contents = contents(&new, &host, console)?;
        let (seal, files) = bundle::create(&mut host, &new, &contents, &key)?;
        let list: String = files.iter().map(|file| format!("\n  {file}")).collect();
        Ok(described(&seal) + &list)
    }
}

pub(super) fn secret_key(host: &Linux, path: &str) -> Result<SecretKey> {
    let key = SecretKey::parse(&key_text(host, path)?);
    key.map_err(|error: Error| error.doing(path.to_owned()))
}

/// Collects the files of a bundle, and refuses a site that would fail on every machine or leak a
/// secret.
fn contents(new: &NewBundle<'_>, host: &Linux, console: &Console) -> Result<Contents> {
    let file = source::manifest_of(new.folder)?;
    let folder = path::parent(&file);
    let not_local = || Error::invalid(format!("{file} is not a local manifest or its folder"));
    if has_scheme(&file) {
        return Err(not_local());
    }
    let mut collection = Collection::new(&file, Site::of_file(host, &file, path::name(&file))?)?;
    let manifest = Source::of_file(file.clone(), collection.site.text().ok_or_else(not_local)?);
    Document::read(&manifest, unknown_keys())?.require_resources()?;
    let top = top_of(&manifest, &folder, host, console)?;
    let unsent = collection.add_files(&manifest, &new.left_out(), host)?;
    unsent.require_usable(&|file| collection.has(file))?;
    collection.require_copyable(&unsent)?;
    // The secrets stay encrypted: creating a bundle must not ask for a passphrase.
    let given = new
        .machine
        .as_deref()
        .map(MachineInputs::node)
        .unwrap_or_default();
    let check = Sample::new(host, console)?.check(&manifest, &folder, given);
    let lacking = collection.lacking(&check, &unsent, host)?;
    for warning in unsent.warnings.iter().chain(&lacking) {
        problem::warn(console, warning);
    }
    collection.into_contents(&top, host, console)
}

impl Verify {
    fn run(self) -> Result<String> {
        let trust = Trust {
            required: true,
            key: self.key,
        };
        source::verify(&Linux::new(), &self.bundle, &trust).map(|seal| described(&seal))
    }
}

impl Status {
    fn run(self) -> Result<String> {
        let host = Linux::new();
        let records = Record::all(&host)?;
        if records.is_empty() && host.current().0 != 0 {
            let text =
                "this user has applied no bundle, and only root can read the machine's record";
            return Err(Error::invalid(text));
        }
        if self.json {
            let values = records.iter().map(to_value).collect();
            return json::to_string(&Value::list(values), JsonStyle::GO_INDENTED);
        } else if records.is_empty() {
            return Ok("No bundle has been applied.".into());
        }
        Ok(records.iter().map(to_line).collect::<Vec<_>>().join("\n"))
    }
}

fn to_line(
    Record {
        bundle,
        outcome,
        time,
        ..
    }: &Record,
) -> String {
    let time = time.map(|time| format!(" at {}", time.rfc3339()));
    let digest = bundle
        .digest
        .as_ref()
        .map(|digest| format!(", digest {digest}"));
    let (time, digest) = (time.unwrap_or_default(), digest.unwrap_or_default());
    format!(
        "{} version {}: {}{time}{digest}",
        bundle.name,
        bundle.version,
        outcome.name()
    )
}

fn to_value(
    Record {
        bundle,
        outcome,
        time,
        ..
    }: &Record,
) -> Value {
    let mut map = Map::new();
    map.insert("name", &*bundle.name);
    map.insert("version", bundle.version);
    map.insert(
        "digest",
        bundle.digest.as_deref().map_or(Value::Null, Value::from),
    );
    map.insert("result", outcome.name());
    map.insert(
        "time",
        time.map_or(Value::Null, |time| time.rfc3339().into()),
    );
    map.into()
}

pub(super) fn described(seal: &Seal) -> String {
    let files = if seal.files == 1 {
        "1 file".to_owned()
    } else {
        format!("{} files", seal.files)
    };
    let machine = seal.machine.as_deref();
    let machine = machine.map_or_else(String::new, |name| format!(" for {name}"));
    format!(
        "{} version {}{machine}, {files}, signed with key {}, digest {}",
        seal.name, seal.version, seal.key, seal.digest
    )
}
