//! `ccm ensure`: manages one resource, which is given on the command line.
//!
//! The flags are turned into a manifest with one resource, so everything else works as in
//! `ccm apply`. There are three differences: the session can be a directory, `.hiera` is used if it
//! exists, and no summary is printed.

mod api;
mod flags;
mod reload;

use ccm_core::host::{Accounts, FileKind, Files, Stat};
use ccm_core::resource::Type;
use ccm_core::span::Source;
use ccm_core::text::{address, path};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::yaml::{self, Node};
use ccm_core::{Error, Result};
use ccm_platform::{environment, root};

use crate::args::hints;
use crate::console::logger::Console;
use crate::console::problem;
use crate::run::Setup;
use crate::run::environment::absolute;
use crate::run::inputs;
use crate::run::options::{Data, Options, run_command};
use crate::run::report::Reporter;
use flags::GivenFlags;

pub(crate) use flags::{common_flags, states, types, values};

run_command! {
    /// Brings one resource to a state. Takes flags before or after the type and its arguments.
    #[argh(subcommand, name = "ensure")]
    pub(crate) struct Ensure {
        /// the directory that records events (CCM_SESSION_STORE)
        #[argh(option, arg_name = "DIR")]
        session: Option<String>,
        /// data for templates; may be repeated, and later ones win (CCM_HIERA_DATA, or .hiera if it
        /// exists)
        #[argh(option, arg_name = "SOURCE")]
        hiera: Vec<String>,
        /// a flag for a property, NAME=VALUE, as `args` writes it
        #[argh(option, hidden_help)]
        property: Vec<String>,
        /// the type
        #[argh(positional)]
        kind: String,
        /// the name
        #[argh(positional)]
        name: String,
        /// the state, or what else the type takes
        #[argh(positional)]
        more: Vec<String>,
    }
}

impl Ensure {
    pub(crate) fn run(mut self, console: &Console) -> Result<u8> {
        if self.kind == "api" {
            return self.api(console);
        }
        let given = GivenFlags(&self.property);
        if given.has("check") && !given.has("check-tries") {
            // Retry the health check, since what was just changed may need a moment to work.
            self.property.push("check-tries=5".into());
        }
        let kind = Type::named(&self.kind)?;
        let session = self.store()?;
        let flags = GivenFlags(&self.property);
        if session.is_none() && (flags.has("require") || flags.has("subscribe")) {
            return Err(Error::invalid(
                "--require and --subscribe need a session: --session or CCM_SESSION_STORE",
            ));
        }
        if session.is_some() && kind.name == "uci" && flags.has("purge") {
            return Err(Error::invalid(
                "--purge cannot be used in a session, as it would remove sections that other \
                 calls manage: use a manifest",
            ));
        }
        let mut setup = Setup::new(self.all_options(), console)?;
        setup.catch_up()?;
        let properties = self.properties(kind, &flags, setup.host())?;
        if kind.name == "file" && root::is_entered() && is_own_source(&properties, setup.host()) {
            let text = "--source is the file itself, since an absolute path leads into the folder of \
                        --root: for a file of the running machine, give a relative path";
            problem::warn(console, &Error::invalid(text));
        }
        let mut resources = vec![(kind.name, Value::Map(properties))];
        if flags.has("reload") && !root::is_entered() {
            resources.push(reload::resource(&self.name));
        }
        let manifest = manifest(resources)?;
        let mut reporter = Reporter::new(console);
        let names_others = ["require", "subscribe", "reload", "reboot"];
        let names_others = names_others.iter().any(|flag| flags.has(flag));
        let result = setup.ensure(manifest, session.as_deref(), names_others, &mut reporter);
        problem::suggest_sudo(console, &reporter.failures);
        setup.end(result.map_err(|error| self.with_hint(kind, error)))
    }

    /// Adds a hint to an error about an argument that was not meant as a name or a state.
    fn with_hint(&self, kind: &Type, error: Error) -> Error {
        if !ccm_core::parts::HAS_HINTS {
            return error;
        }
        let text = error.to_string();
        let is_pair =
            self.name.starts_with("name=") || (kind.name == "sysctl" && self.name.contains('='));
        let has_hint = text.contains("; ") || text.ends_with('?');
        let argument = match self.more.first() {
            _ if is_pair => &self.name,
            Some(state) if text.contains(": ensure") && !has_hint => state,
            _ => return error,
        };
        Error::invalid(text + &hints::for_resource(kind.name, argument))
    }

    fn all_options(&self) -> Options {
        let named = inputs::data_sources(self.hiera.clone());
        let mut hiera: Vec<_> = named.into_iter().map(Data::Optional).collect();
        if hiera.is_empty() {
            hiera.push(Data::Here(".hiera"));
        }
        let flags = GivenFlags(&self.property);
        Options {
            hiera,
            registration: flags.value("registration").map(Into::into),
            ..self.options()
        }
    }

    /// Returns the session directory from `--session`, or else from `CCM_SESSION_STORE`. An empty
    /// flag is an error; an empty variable is treated as unset.
    fn store(&self) -> Result<Option<String>> {
        match self.session.as_deref() {
            Some("") => Err(Error::invalid("--session must name a directory")),
            Some(path) => Ok(Some(path.into())),
            None => Ok(environment::CCM_SESSION_STORE.value()),
        }
    }

    /// Converts all flags and arguments into the resource's manifest properties.
    fn properties(
        &self,
        kind: &Type,
        flags: &GivenFlags<'_>,
        host: &(impl Files + Accounts),
    ) -> Result<Map> {
        let mut properties = flags.properties(kind.properties())?;
        properties.insert("name", self.name.as_str());
        for (place, value) in flags::places(kind).iter().zip(&self.more) {
            properties.insert(*place, value.as_str());
        }
        match kind.name {
            "archive" => self.archive(&mut properties, flags, host)?,
            "scaffold" => {
                properties.insert("name", absolute(&self.name)?);
            }
            "file" => self.file(&mut properties, flags, host)?,
            // A repair, such as `dpkg --configure -a`, must not be ended halfway.
            "exec" if !root::is_entered() => default(&mut properties, "timeout", "1m"),
            "package" => package(&mut properties, flags)?,
            "uci" if flags.has("option") || flags.has("list") => {
                properties.insert("options", uci_options(flags)?);
            }
            "service" if flags.has("disable") => {
                if properties.get("enable").is_some() {
                    return Err(exclusive("--enable", "--disable"));
                }
                properties.insert("enable", false);
            }
            _ => {}
        }
        Ok(properties)
    }

    /// Fills in an archive's path and owner. Also adds the headers from `--header` and the
    /// default password from `HTTP_PASSWORD`.
    fn archive(
        &self,
        to: &mut Map,
        flags: &GivenFlags<'_>,
        host: &(impl Files + Accounts),
    ) -> Result<()> {
        to.insert("name", absolute(&self.name)?);
        if let Some(given) = flags.value("owner") {
            let (owner, group) = owner(Some(given), host.current(), host);
            to.insert("owner", owner);
            default(to, "group", &group);
        }
        if let Some(password) = environment::HTTP_PASSWORD.value() {
            default(to, "password", &password);
        }
        let mut headers = Map::new();
        for header in flags.values("header") {
            let (name, value) = header
                .split_once([':', '='])
                .ok_or_else(|| Error::invalid("--header must have the form NAME:VALUE"))?;
            headers.insert(name.trim(), value.trim());
        }
        if !headers.is_empty() {
            to.insert("headers", headers);
        }
        Ok(())
    }

    /// Resolves the paths of a file against the working directory, and fills in omitted attributes.
    fn file(
        &self,
        to: &mut Map,
        flags: &GivenFlags<'_>,
        host: &(impl Files + Accounts),
    ) -> Result<()> {
        if let Some(file) = flags.value("content-file") {
            for (key, flag) in [("content", "--content"), ("source", "--source")] {
                if to.get(key).is_some() {
                    return Err(exclusive(flag, "--content-file"));
                }
            }
            to.insert("content", root::outside(|| text(file, host))?);
            // As with --source, a new file is as private as the original. mktemp closes any file.
            let original = root::outside(|| host.stat_target(file))?;
            if let Some(original) = original.filter(|it| it.kind == FileKind::Regular)
                && !std::path::Path::new(file).starts_with(std::env::temp_dir())
                && 0o004 & !original.mode & !host.umask() != 0
                && host
                    .stat(&absolute(&self.name)?)
                    .is_ok_and(|it| it.is_none())
            {
                default(to, "mode", &format!("{:04o}", original.mode & 0o777));
            }
        }
        if let Some(text) = flags.value("values") {
            let source = Source::private("--values", text);
            let document = yaml::read(&source, &yaml::Limits::default())?;
            let is_json = flags.value("into") == Some("json");
            to.insert("values", as_typed(document.root(), is_json)?);
        }
        if let Some(source) = flags.value("source")
            && let Some(path) = address::local_path(source)?
            && host
                .stat_target(&path::resolve(&root::share_directory("")?, &path))?
                .is_none()
        {
            let text = format!("--source: {source} does not exist");
            return Err(Error::invalid(text));
        }
        let path = absolute(&self.name)?;
        to.insert("name", &*path);
        default(to, "ensure", "present");
        match self.more.first().map(String::as_str) {
            Some("absent") => {}
            Some("directory") => attributes(to, &path, 0o755, flags, host),
            _ => attributes(to, &path, 0o644, flags, host),
        }
        Ok(())
    }
}

/// Whether a file is to be copied from itself.
fn is_own_source(properties: &Map, files: &impl Files) -> bool {
    let text = |key| properties.get(key).and_then(Value::as_text);
    let source = text("source").and_then(|source| address::local_path(source).ok()?);
    (source.zip(text("name"))).is_some_and(|(source, name)| {
        path::is_absolute(&source) && files.is_same_inode(&source, name)
    })
}

/// Converts the YAML given with `--values`, making sure that numbers keep their digits in the
/// generated manifest.
fn as_typed(node: &Node, is_json: bool) -> Result<Value> {
    if let Some(items) = node.items() {
        let items = items.iter().map(|item| as_typed(item, is_json));
        return items.collect::<Result<_>>().map(Value::list);
    }
    if let Some(entries) = node.entries() {
        let mut members = Vec::new();
        for entry in entries {
            members.push((entry.key.clone(), as_typed(&entry.value, is_json)?));
        }
        return Ok(Map::from_entries(members).into());
    }
    let text = node.text().unwrap_or_default();
    match node.to_value() {
        Value::Int(_) | Value::Float(_) | Value::Bool(_) if !is_json => Ok(text.into()),
        Value::Int(_) | Value::Float(_) if !json::is_valid(text) => Err(Error::invalid(
            "--values has a number that is not valid in JSON: write it in decimal, or in quotes",
        )),
        value => Ok(value),
    }
}

/// Completes `--owner` from the existing file, and takes over a file that another user may have
/// planted. The resource chooses the owner and mode of a new file.
fn attributes(
    to: &mut Map,
    path: &str,
    new_mode: u32,
    flags: &GivenFlags<'_>,
    host: &(impl Files + Accounts),
) {
    let follows = to.get("follow") == Some(&Value::Bool(true));
    let found = if follows {
        host.stat_target(path)
    } else {
        host.stat(path)
    };
    // Ignore a failed `stat` here. The resource reports it when it runs.
    let found = found.ok().flatten();
    let is_planted = found
        .as_ref()
        .is_some_and(|it| may_be_planted(path, it, host));
    let is_tree = to.get("recurse") == Some(&Value::Bool(true));
    let has_owner = to.get("owner").or(to.get("group")).is_some();
    if !has_owner && !is_planted {
        return;
    }
    let found = found.filter(|it| it.kind != FileKind::Symlink);
    let ids = found
        .as_ref()
        .filter(|_| !is_planted)
        .map_or(host.current(), |it| (it.uid, it.gid));
    let (owner, group) = owner(flags.value("owner"), ids, host);
    to.insert("owner", owner);
    default(to, "group", &group);
    let mode = found.filter(|_| !is_tree).and_then(|it| match it.kind {
        _ if is_planted => Some(it.mode & new_mode),
        // Like chown, drop a file's setuid and setgid bits when setting its owner.
        FileKind::Regular if it.mode & 0o7000 != 0 => Some(it.mode & 0o777),
        _ => None,
    });
    if let Some(mode) = mode {
        default(to, "mode", &format!("{mode:04o}"));
    }
}

/// Whether `file` belongs to another user and is in a world-writable directory such as /tmp.
fn may_be_planted(file: &str, found: &Stat, host: &(impl Files + Accounts)) -> bool {
    let directory = host.stat_target(&path::parent(file)).ok().flatten();
    found.uid != host.current().0 && directory.is_some_and(|it| it.mode & 0o002 != 0)
}

/// Adds the `answers` of a package, from `--answer`.
fn package(to: &mut Map, flags: &GivenFlags<'_>) -> Result<()> {
    let mut answers = Map::new();
    for pair in flags.values("answer") {
        let (question, answer) = pair
            .split_once('=')
            .ok_or_else(|| Error::invalid("--answer must have the form QUESTION=VALUE"))?;
        answers.insert(question, answer);
    }
    if !answers.is_empty() {
        to.insert("answers", answers);
    }
    Ok(())
}

/// Builds a `uci` resource's `options` from `--option` and `--list`.
fn uci_options(flags: &GivenFlags<'_>) -> Result<Map> {
    let mut options = Map::new();
    for flag in ["list", "option"] {
        for pair in flags.values(flag) {
            let (name, value) = pair
                .split_once('=')
                .ok_or_else(|| Error::invalid(format!("--{flag} must have the form NAME=VALUE")))?;
            let value = match (flag, options.get(name)) {
                ("list", Some(Value::List(items))) => {
                    Value::list(items.iter().cloned().chain([value.into()]).collect())
                }
                ("list", _) => Value::list(vec![value.into()]),
                (_, None) => value.into(),
                _ => {
                    let text = format!("{name} is given twice: use --list for each of its values");
                    return Err(Error::invalid(text));
                }
            };
            options.insert(name, value);
        }
    }
    Ok(options)
}

/// Sets the property `key` to `value` unless it is already set.
fn default(properties: &mut Map, key: &str, value: &str) {
    if properties.get(key).is_none() {
        properties.insert(key, value);
    }
}

fn exclusive(one: &str, other: &str) -> Error {
    Error::invalid(format!("{one} and {other} cannot be used together"))
}

/// Splits `USER:GROUP`. A missing part defaults to the name of `uid` or `gid`.
fn owner(given: Option<&str>, (uid, gid): (u32, u32), host: &impl Accounts) -> (String, String) {
    let (owner, group) = given.map_or(("", ""), |both| both.split_once(':').unwrap_or((both, "")));
    let user = || host.user_name(uid).unwrap_or_else(|| uid.to_string());
    let own_group = || host.group_name(gid).unwrap_or_else(|| gid.to_string());
    let or = |given: &str, current: &dyn Fn() -> String| {
        if given.is_empty() {
            current()
        } else {
            given.into()
        }
    };
    (or(owner, &user), or(group, &own_group))
}

/// Builds a manifest from pairs of resource type and properties. The result is JSON, which is also
/// valid YAML.
fn manifest(resources: Vec<(&str, Value)>) -> Result<String> {
    let map = |key: &str, value: Value| Value::Map([(key.into(), value)].into_iter().collect());
    let resources = resources.into_iter().map(|(kind, it)| map(kind, it));
    json::to_string(
        &map("ccm", map("resources", Value::list(resources.collect()))),
        JsonStyle::COMPACT,
    )
}

/// Reads the file given with `--content-file`. The manifest size limit applies, since the text
/// becomes part of a manifest.
pub(crate) fn text(file: &str, files: &impl Files) -> Result<String> {
    let bytes = files.read(file, ccm_platform::source::LARGEST)?;
    String::from_utf8(bytes).map_err(|_| {
        Error::invalid(format!(
            "{file} is not UTF-8: use --source for binary files"
        ))
    })
}
