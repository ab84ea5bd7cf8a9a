//! `ccm capture`: writes a site from things that a machine has. The rules are in
//! [`ccm_core::resource::capture`].

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::Summary;
use ccm_core::host::{Files, Processes};
use ccm_core::resource::capture::{self, Names, Site};
use ccm_core::{Error, Result, parts};
use ccm_platform::remote::received;
use ccm_platform::{Linux, new_folder, root};

use crate::console::logger::Console;
use crate::console::problem;
use crate::exit;
use crate::run::trace::Traced;

/// Writes a site from a machine's files, packages, services and users.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "capture")]
pub(crate) struct Capture {
    /// the folder to create; what ccm guesses to be secret goes to its secrets.yaml
    #[argh(option, short = 'o', arg_name = "DIR")]
    output: String,
    /// look at the system that is mounted at DIR, not the running one
    #[argh(option, arg_name = "DIR")]
    pub(super) root: Option<String>,
    /// /PATH with all below it, file#/PATH alone, package#NAME, service#NAME or user#NAME
    #[argh(positional, arg_name = "name")]
    names: Vec<String>,
}

impl Capture {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let names = Names::parse(&self.names)?;
        let read = |print: &mut dyn FnMut(&str)| {
            capture::read(&names, &Traced::new(&mut Linux::new(), console), print)
        };
        if received::request().is_some() {
            return read(&mut |line| console.out.text(line)).map(|()| exit::SUCCESS);
        }
        if !parts::WRITES_CAPTURES {
            return Err(Error::invalid(
                "this build of ccm cannot write a site: on a workstation, run `ccm capture --host` \
                 with the name of this machine",
            ));
        }
        root::outside(|| require_new(&self.output))?;
        let mut answer = String::new();
        read(&mut |line| answer += line)?;
        write(&Site::of(answer.as_bytes(), &names)?, &self.output, console)
    }
}

/// Runs a call with `--host`: the target reads, and the site is written here.
#[cfg(feature = "ssh")]
pub(crate) fn run_remote(call: crate::remote::Call, console: &Console) -> Result<u8> {
    let names = Names::parse(&call.arguments)?;
    let folder = call.value("--output").unwrap_or_default().to_owned();
    if call
        .flags
        .iter()
        .filter(|(flag, _)| flag.long == "--host")
        .count()
        > 1
    {
        let text = "`ccm capture` takes only one --host: capture each machine into its own folder";
        return Err(Error::invalid(text));
    }
    require_new(&folder)?;
    let answer = crate::remote::Gathered::new(capture::MAX_ANSWER);
    match call.send(Some(answer.clone()), console)? {
        exit::SUCCESS => write(&Site::of(&answer.take(), &names)?, &folder, console),
        interrupted @ (130 | 143) => Ok(interrupted),
        _ => Ok(exit::FAILURE),
    }
}

fn require_new(folder: &str) -> Result<()> {
    if folder.is_empty() {
        return Err(Error::invalid("--output is empty: name a new folder"));
    }
    match Linux::new().stat(folder)? {
        None => Ok(()),
        Some(_) => Err(Error::invalid(format!(
            "{folder} exists already: capture into a new folder, and compare the two with `diff -r`"
        ))),
    }
}

fn write(site: &Site, folder: &str, console: &Console) -> Result<u8> {
    let mut host = Linux::new();
    host.watch_signals()?;
    if let Err(error) = root::outside(|| new_folder::write(&host, folder, &site.files)) {
        let code = problem::show(console, &error);
        let stop = host.stop_requested();
        return Ok(code.max(Summary::default().exit_code(false, stop)));
    }
    console.out.heed(&host);
    console.out.text(&site.notes);
    for warning in &site.warnings {
        problem::warn(console, &Error::invalid(warning));
    }
    console
        .out
        .text(&summary(site, folder.trim_end_matches('/')));
    Ok(exit::SUCCESS)
}

fn summary(site: &Site, folder: &str) -> String {
    let (count, plural) = (site.resources, if site.resources == 1 { "" } else { "s" });
    let mut text = format!(
        "Wrote {folder}: {count} resource{plural}. ccm can only guess what is secret.\n\
         Other secrets may remain: read the files in {folder} before you commit them.\n"
    );
    for file in site.files.iter().filter(|file| file.is_secret) {
        text += &format!(
            "Git ignores {folder}/{}: encrypt it, or keep a copy.\n",
            file.path
        );
    }
    text
}
