//! The environment variables that ccm reads, and its working directory.
//!
//! To read another variable, add a line to `variables!`: the reference page and the manual pages
//! come from there. `cargo xtask tidy` refuses to read the environment elsewhere.

use ccm_core::{Error, Result};

/// An environment variable.
#[derive(Debug, Clone, Copy)]
pub struct Variable {
    /// Its name.
    pub name: &'static str,
    /// Its meaning, for the documentation.
    pub about: &'static str,
}

impl Variable {
    /// The value; `None` if the variable is unset, empty or not UTF-8.
    #[must_use]
    pub fn value(self) -> Option<String> {
        value(self.name)
    }

    /// The value if it is an absolute path.
    #[must_use]
    pub(crate) fn path(self) -> Option<String> {
        self.value().filter(|path| path.starts_with('/'))
    }
}

/// The value of a variable whose name is only known at run time, as in `$NAME`.
pub(crate) fn value(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// The proxy variables that are set, as `NAME=value`. Each is listed in upper and lower case,
/// because apt reads only lower case.
pub(crate) fn proxies() -> Vec<String> {
    let mut all = Vec::new();
    for Variable { name, .. } in [HTTPS_PROXY, HTTP_PROXY, ALL_PROXY, NO_PROXY] {
        let lower = name.to_ascii_lowercase();
        if let Some(value) = value(&lower).or_else(|| value(name)) {
            all.extend([format!("{lower}={value}"), format!("{name}={value}")]);
        }
    }
    all
}

/// The value of `SOURCE_DATE_EPOCH`; `None` if it is unset or empty.
pub(crate) fn build_time() -> Result<Option<i64>> {
    /// The end of the year 9999. A later time was probably given in milliseconds.
    const LATEST: i64 = 253_402_300_799;
    let value = std::env::var_os(SOURCE_DATE_EPOCH.name).unwrap_or_default();
    let text = value.to_string_lossy();
    match text.parse() {
        Ok(seconds @ 0..=LATEST) => Ok(Some(seconds)),
        _ if text.is_empty() => Ok(None),
        _ => Err(Error::invalid(format!(
            "SOURCE_DATE_EPOCH must be whole seconds since 1970, as `date +%s` prints them, found \
             {text:?}"
        ))),
    }
}

/// The working directory of this process.
///
/// # Errors
/// When the directory has been removed, or its name is not UTF-8.
pub fn working_directory() -> Result<String> {
    let directory = std::env::current_dir()
        .map_err(|error| Error::invalid(format!("cannot find the working directory: {error}")))?;
    let name = directory.into_os_string().into_string();
    name.map_err(|_| Error::invalid("the name of the working directory is not UTF-8"))
}

macro_rules! variables {
    ($($name:ident: $about:literal,)*) => {
        $(
            #[doc = $about]
            pub const $name: Variable = Variable { name: stringify!($name), about: $about };
        )*

        /// All variables, in the order of the documentation.
        pub const VARIABLES: &[Variable] = &[$($name,)*];
    };
}

variables! {
    CCM_HIERA_DATA: "one source of data to merge over that of the manifest; not used with `--hiera`",
    CCM_SESSION_STORE: "the directory of the session that `ccm ensure` and `ccm session` use; `--session` wins",
    CCM_IDENTITY: "the private key for encrypted data, instead of the file `identity` or `~/.ssh/id_ed25519`",
    CCM_SSH: "the command that `--host` uses in place of `ssh`; `--ssh` wins",
    CCM_BINARIES: "the folder with the builds of ccm that `--host` sends; `--binaries` wins",
    HIERA_INPUT: "the document that `ccm hiera parse` reads if none is named",
    NATS_CONTEXT: "the name of the NATS context; `--context` wins",
    NO_SCHEMA_VALIDATION: "`1`: an unknown key of a manifest is a warning instead of an error",
    HTTP_PASSWORD: "the password for `ccm ensure archive`",
    SSL_CERT_FILE: "the certificates of trusted authorities, instead of those of the system",
    CCM_CLIENT_CERT: "the certificate that ccm shows to servers, and its private key; set both",
    CCM_CLIENT_KEY: "the certificate that ccm shows to servers, and its private key; set both",
    HTTPS_PROXY: "the proxy for `https`; this and the next three also work in lower case, and are passed to package managers",
    HTTP_PROXY: "the proxy for `http`",
    ALL_PROXY: "the proxy for both, if theirs is not set",
    NO_PROXY: "hosts, domains and networks that are reached without a proxy",
    PATH: "where programs are searched first. The usual directories follow, unless it is set and has none of them",
    HOME: "the home directory, for `~` and for the directories of a user who is not root",
    XDG_CONFIG_HOME: "the configuration directory of a user, instead of `~/.config`",
    XDG_DATA_HOME: "the data directory of a user, instead of `~/.local/share`; `--host` looks for builds in its `ccm/binaries`",
    XDG_STATE_HOME: "the state directory of a user who is not root, instead of `~/.local/state`",
    XDG_RUNTIME_DIR: "the directory for the lock of a user who is not root",
    TMPDIR: "the first choice for temporary files; after it, `/tmp` and others are tried",
    TERM: "`vt100` and the like: no colours and only ASCII; `dumb`: also no line that shows what is at work",
    COLUMNS: "the width of a terminal that does not report one, instead of 80",
    LC_ALL: "the locale; unless it names UTF-8, a terminal gets only ASCII",
    LC_CTYPE: "the locale; unless it names UTF-8, a terminal gets only ASCII",
    LANG: "the locale; unless it names UTF-8, a terminal gets only ASCII",
    NO_COLOR: "any value: no colours",
    CCM_NOTICE_AFTER: "the time after which a log says that a resource is still running, such as `1m`, instead of `10s`",
    CCM_HUNG_AFTER: "the time after which the agent ends a command without `timeout` if a newer revision waits, instead of `1h`",
    CCM_SYSLOG: "any value: the agent logs to `/dev/log`, and to standard error only if that fails",
    HOST_PROC: "where facts are read instead of the usual path, for example in a container",
    HOST_SYS: "where facts are read instead of the usual path, for example in a container",
    HOST_ETC: "where facts are read instead of the usual path, for example in a container",
    HOST_DEV: "where facts are read instead of the usual path, for example in a container",
    HOST_ROOT: "where facts are read instead of the usual path, for example in a container",
    HOST_PROC_MOUNTINFO: "where facts are read instead of the usual path, for example in a container",
    SSH_CONNECTION: "the ssh connection of this login; `ccm confirm` needs one that is newer than the trial",
    SUDO_USER: "the account that has logged in, whose keys ccm protects",
    DOAS_USER: "the account that has logged in, whose keys ccm protects",
    SSH_ASKPASS: "lets ssh ask for a password without a terminal",
    DISPLAY: "lets ssh ask for a password without a terminal",
    SHELL: "the shell with which ssh starts the command for a jump host",
    NOTIFY_SOCKET: "set by systemd, so that the agent reports its state and answers the watchdog",
    WATCHDOG_PID: "set by systemd, so that the agent reports its state and answers the watchdog",
    WATCHDOG_USEC: "set by systemd, so that the agent reports its state and answers the watchdog",
    SOURCE_DATE_EPOCH: "seconds since 1970: the date of a reproducible image with `--root` and of the manual pages that ccm prints, and the default version of `ccm bundle create`",
}

/// Returns an XDG base directory: the value of `variable`, or else `in_home` below the home
/// directory.
pub(crate) fn base(variable: Variable, in_home: &str) -> Option<String> {
    let in_home = || HOME.path().map(|home| format!("{home}/{in_home}"));
    let base = variable.path().or_else(in_home)?;
    Some(base.trim_end_matches('/').to_owned())
}

/// `HOME`. If that is unset or `/`, as under init systems, the home directory of the account.
pub(crate) fn home() -> Option<String> {
    use ccm_core::host::Accounts;
    let given = value("HOME");
    if given.as_deref().is_none_or(|home| matches!(home, "" | "/")) {
        return crate::Linux::new()
            .home(nix::unistd::geteuid().as_raw())
            .or(given);
    }
    given
}
