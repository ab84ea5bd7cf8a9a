//! `file(path)` and `fileExists(path)`, and how other functions read a file.

use alloc::format;
use alloc::string::String;

use crate::error::{Error, Lint, RenderFault, Result, Severity};
use crate::names::Fuel;
use crate::render::{Env, conflict_marker};
use crate::text::address::SENT;
use crate::text::{folder, path};
use crate::value::Value;

impl Env<'_> {
    /// `file(path)`: the text of a file.
    pub(super) fn file(&self, path: &str, fuel: &Fuel) -> Result<Value> {
        let text = self.read(path, fuel)?;
        let full = self.locate(path);
        // The kernel's private files give public parts too, such as a serial number.
        let is_of_kernel = |folder| folder::is_in(&path::clean(&full), folder);
        let is_whole = self.caller.is_in_content && self.caller.is_one_call();
        if is_whole || path::is_local(path) || !["/sys", "/proc"].into_iter().any(is_of_kernel) {
            self.note_template(&full);
        }
        if self.caller.is_in_content && conflict_marker(&text).is_some() {
            let text = format!("{path} has <<<<<<<, which marks a merge conflict: resolve it");
            self.slip(Error::invalid(text).named(Lint::UnevaluatedText));
        }
        Ok(text.into())
    }

    /// `fileExists(path)`: whether the path exists, following symlinks.
    pub(super) fn file_exists(&self, path: &str, fuel: &Fuel) -> Result<Value> {
        let function = "fileExists";
        let files = self.files.ok_or(RenderFault::Unavailable { function })?;
        // A system call takes about as long as this many steps.
        fuel.step(100)?;
        let full = self.locate(path);
        self.examine_quoted_name(path);
        self.require_readable(&full)?;
        // An earlier resource may also create a file of the site.
        self.world.early.require_machine()?;
        let exists = files.stat_target(&full)?.is_some();
        if !exists && (path.contains('*') || path.starts_with('$')) {
            let text = "fileExists() takes * and $ literally: write len(glob(PATTERN)) > 0, ~ for \
                        the home, or Environ.NAME + PATH";
            let severity = if self.exists_if_expanded(path, fuel) {
                Severity::FailsResource
            } else {
                Severity::Warning
            };
            let error = Error::invalid(text).named(Lint::LiteralWildcard);
            self.slip(error.with_severity(severity));
        }
        // Warn if the file may only be missing because `--host` did not send it: the sender cannot
        // see a path that is passed to a role as a parameter.
        if !exists && full.contains(SENT) && path.contains("..") {
            let folder = path::parent(&full);
            let found = files.stat_target(&folder)?;
            if found.is_none_or(|found| files.is_partly_sent(&folder, found.mode)) {
                let text = format!("fileExists: {path} is missing, or was not sent");
                self.world.warnings.borrow_mut().push(text);
            }
        }
        Ok(exists.into())
    }

    /// Whether a shell would find a file for a path with `*`, or with a variable at its start.
    fn exists_if_expanded(&self, path: &str, fuel: &Fuel) -> bool {
        let (first, rest) = path.split_at(path.find('/').unwrap_or(path.len()));
        let variable = |name: &str| {
            let environ = self.world.environ().as_map()?;
            environ.get(name.trim_matches(['{', '}']))?.as_text()
        };
        let first = first.strip_prefix('$').and_then(variable).unwrap_or(first);
        let found = self.glob(&[[first, rest].concat().into()], fuel);
        found.is_ok_and(|found| found.as_list().is_some_and(|paths| !paths.is_empty()))
    }

    /// Notes that the result is made of the file at `full`, whose mode may be private.
    pub(in crate::render) fn note_template(&self, full: &str) {
        self.world.slips.templates.borrow_mut().add(full);
        // A value of `each` or of a role's data reaches its file in a later evaluation.
        let files = self.files.filter(|_| self.passes_on);
        let found = files.and_then(|files| files.stat_target(full).ok()?);
        let slips = &self.world.slips;
        if let Some(found) = found.filter(|found| found.mode & 0o044 != 0o044)
            && !(self.machine)
                .is_some_and(|host| self.world.is_as_open_as_manifest(full, found.mode, host))
        {
            slips.secret_reads.note_file(full);
        }
    }

    /// Reads a text file. A relative path starts at the directory of the manifest.
    pub(in crate::render) fn read(&self, path: &str, fuel: &Fuel) -> Result<String> {
        let full = self.find(path)?;
        self.require_readable(&full)?;
        self.read_located(&full, fuel)
    }

    /// As [`Env::read`], for a path that includes the directory of the manifest already.
    pub(in crate::render) fn read_located(&self, full: &str, fuel: &Fuel) -> Result<String> {
        let Some(files) = self.files else {
            return Err(RenderFault::Unavailable { function: "file" }.into());
        };
        // A file that is too large for this evaluation is refused by its size, before it is read.
        let bytes = files
            .read(full, fuel.mark())
            .map_err(|fault| fault.doing(format!("reading file {full}")))?;
        fuel.allocate(bytes.len())?;
        self.text_of_file(full, bytes)
    }
}
