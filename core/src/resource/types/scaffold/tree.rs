//! Rendering all templates of a directory.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::record::Record;
use super::{Engine, Ensure, Scaffold};
use crate::error::{Error, LackKind, Result, Severity};
use crate::host::{FileKind, Files};
use crate::render::{Env, FileTemplates, Language};
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema};
use crate::resource::system::paths::locate_source;
use crate::resource::system::sources;
use crate::resource::{Common, Privacy};
use crate::text::path;
use crate::text::stand_in::StandIn;
use crate::value::{NameMap, Text, Value};

/// The directory of the templates, and their rendered output.
#[derive(Clone, Debug, Default)]
pub(crate) struct Templates {
    directory: Text,
    /// The directory as an expression has given it. `None` if it is written out.
    computed: Option<Text>,
    /// The rendered files by their names in the target directory.
    files: NameMap<Vec<u8>>,
    /// What each rendered file is made of.
    origins: NameMap<Origin>,
    directories: BTreeSet<Text>,
    is_rendered: bool,
}

/// What decides the mode of a rendered file.
#[derive(Clone, Debug, Default)]
pub(super) struct Origin {
    pub(super) privacy: Privacy,
    /// Whether the template is executable.
    pub(super) is_program: bool,
}

impl Templates {
    pub(super) fn origins(&self) -> &NameMap<Origin> {
        &self.origins
    }

    pub(super) fn is_missing(&self) -> bool {
        self.directory.is_empty()
    }

    pub(super) fn is_rendered(&self) -> bool {
        self.is_rendered
    }

    pub(super) fn directory(&self) -> &str {
        &self.directory
    }

    pub(super) fn files(&self) -> &NameMap<Vec<u8>> {
        &self.files
    }

    pub(super) fn directories(&self) -> &BTreeSet<Text> {
        &self.directories
    }
}

impl PropertyType for Templates {
    const SCHEMA: Schema = Schema::Form("a path");
    type Resolved = Self;
    fn read(at: &Input<'_>) -> Result<Self> {
        let (directory, written) = (at.text()?, at.node().text());
        Ok(Self {
            computed: (written != Some(&directory)).then(|| directory.clone()),
            directory,
            ..Self::default()
        })
    }
    fn resolve(&self, _: &'static str, env: &Env<'_>) -> Result<Self> {
        Ok(Self {
            directory: locate_source(&self.directory, env)?,
            computed: self.computed.clone(),
            ..Self::default()
        })
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.directory.show(purpose)
    }
    fn is_empty(&self) -> bool {
        self.is_missing()
    }
}

/// Limits of a scaffold: files, bytes of all of them together, levels of directories.
const MOST_FILES: usize = 10_000;
const MOST_BYTES: usize = 64 << 20;
const MOST_LEVELS: usize = 32;

/// Renders a scaffold's templates. With `ensure: absent`, rendering is skipped if a record of the
/// files exists.
///
/// # Errors
/// A template fails, with its position in the error, or the source contains a symlink or special
/// file.
pub(super) fn render(scaffold: &mut Scaffold, common: &Common, env: &Env<'_>) -> Result<()> {
    let Some(files) = env.files() else {
        return Ok(());
    };
    if scaffold.ensure == Ensure::Present {
        return render_source(scaffold, common, files, env);
    }
    let rendered = if scaffold.source.is_missing() {
        Ok(())
    } else if env.is_for_target() {
        // `ccm check` renders the files only to detect conflicts. Ignore errors, since the target
        // machine may have a record and not need the templates.
        render_source(scaffold, common, files, env).or(Ok(()))
    } else if Record::exists(&common.name, files)? {
        Ok(())
    } else {
        render_source(scaffold, common, files, env)
    };
    // Only the names of the files are used.
    env.world().slips.clear();
    // Whether the templates are needed depends on the machine.
    rendered.map_err(|error| error.with_severity(Severity::FailsResource))
}

fn render_source(
    scaffold: &mut Scaffold,
    common: &Common,
    files: &dyn Files,
    env: &Env<'_>,
) -> Result<()> {
    let directory = scaffold.source.directory.clone();
    env.require_source(&directory)?;
    match files.stat_target(&directory)? {
        Some(found) if found.kind == FileKind::Directory => {}
        Some(_) => {
            return Err(Error::invalid(format!(
                "source {directory} is not a directory"
            )));
        }
        None => return Err(sources::missing("source", &directory, common, env)),
    }
    if scaffold.purge && scaffold.ensure == Ensure::Present && files.list(&directory)?.is_empty() {
        let text = format!(
            "source {directory} is empty, so `purge` removes all files; if that can be right, add \
             an empty .gitkeep and `skip_empty: true`"
        );
        let error = Error::invalid(text).lacking(LackKind::Path, &directory);
        return Err(error.with_severity(common.severity_of("source", env)));
    }
    let (own, entry);
    let env = match &scaffold.data {
        Some(data) => {
            own = env.world_with_data(Value::Map(data.clone()));
            entry = env.entry().map(|entry| entry.in_world(&own));
            env.in_world(&own).with_entry(entry.as_ref())
        }
        None => *env,
    };
    let env = env.in_computed_path(scaffold.source.computed.as_deref());
    let language = match scaffold.engine {
        Engine::Jet => Language::Jet,
        Engine::Go => Language::Go,
    };
    let delimiter = |given: &Option<Text>| given.clone().unwrap_or_default();
    let (left, right) = (
        delimiter(&scaffold.left_delimiter),
        delimiter(&scaffold.right_delimiter),
    );
    let mut rendering = Rendering {
        templates: FileTemplates::new(&env, language, (&left, &right), &directory),
        env: &env,
        files,
        source: &directory,
        target: &common.name,
        skip_empty: scaffold.skip_empty,
        size: 0,
        made: Templates::default(),
    };
    rendering.directory("", MOST_LEVELS)?;
    env.count_text(rendering.size);
    let Templates {
        files,
        directories,
        origins,
        ..
    } = rendering.made;
    scaffold.source.origins = origins;
    (scaffold.source.files, scaffold.source.directories) = (files, directories);
    scaffold.source.is_rendered = true;
    Ok(())
}

struct Rendering<'a> {
    templates: FileTemplates<'a>,
    env: &'a Env<'a>,
    files: &'a dyn Files,
    source: &'a str,
    target: &'a str,
    skip_empty: bool,
    /// Bytes of all rendered files.
    size: usize,
    made: Templates,
}

impl Rendering<'_> {
    /// Renders everything in the directory `name`, which is relative to the source.
    fn directory(&mut self, name: &str, levels: usize) -> Result<()> {
        if levels == 0 {
            let text = format!("source {} has more than {MOST_LEVELS} levels", self.source);
            return Err(Error::limit(text));
        }
        for entry in self.files.list(&path::join(&[self.source, name]))? {
            if entry == "_partials" {
                continue;
            }
            let inner = match name {
                "" => entry,
                name => format!("{name}/{entry}"),
            };
            let full = path::join(&[self.source, &inner]);
            match self
                .files
                .stat(&full)?
                .map(|found| (found.kind, found.mode))
            {
                // Such a folder was left out, and only answers `fileExists`.
                Some((FileKind::Directory, mode)) if self.files.is_partly_sent(&full, mode) => {}
                Some((FileKind::Directory, _)) => {
                    self.directory(&inner, levels - 1)?;
                    self.made.directories.insert(inner.into());
                }
                Some((FileKind::Regular, mode)) => self.file(inner, &full, mode)?,
                Some((FileKind::Symlink | FileKind::Special(_), _)) => {
                    let text = format!("{full} is neither a file nor a directory");
                    return Err(Error::invalid(text));
                }
                None => {}
            }
        }
        Ok(())
    }

    fn file(&mut self, name: String, full: &str, mode: u32) -> Result<()> {
        let bytes = self.files.read(full, MOST_BYTES as u64)?;
        let (env, slips) = (self.env, &self.env.world().slips);
        let earlier = slips.len();
        if let Some(kind) = StandIn::of(&bytes) {
            env.note_stand_in("the source", full, kind);
        }
        // Copy binary files unchanged.
        let (rendered, mut privacy) = Privacy::observe(env, || match String::from_utf8(bytes) {
            Ok(text) => self.templates.render(full, &text).map(String::into_bytes),
            Err(binary) => {
                self.templates.examine_copied(full, binary.as_bytes());
                Ok(binary.into_bytes())
            }
        });
        let rendered = rendered?;
        privacy.add_file(full);
        let written = self.templates.take_written();
        let is_in_place = || {
            let path = path::join(&[self.target, &name]);
            let old = self.files.read(&path, rendered.len() as u64);
            old.is_ok_and(|old| old == rendered)
        };
        slips.excuse_stand_ins(earlier, &|| {
            env.is_local() && written.is_empty() && is_in_place()
        });
        for (name, text) in written {
            let (privacy, is_program) = (privacy.clone(), false);
            self.add(
                name,
                text.into_bytes(),
                Origin {
                    privacy,
                    is_program,
                },
            )?;
        }
        if self.skip_empty && rendered.trim_ascii().is_empty() {
            return Ok(());
        }
        let is_program = mode & 0o100 != 0;
        self.add(
            name,
            rendered,
            Origin {
                privacy,
                is_program,
            },
        )
    }

    fn add(&mut self, name: String, content: Vec<u8>, origin: Origin) -> Result<()> {
        self.made.origins.insert(name.as_str().into(), origin);
        self.size = self.size.saturating_add(content.len());
        self.made.files.insert(name.into(), content);
        if self.made.files.len() > MOST_FILES || self.size > MOST_BYTES {
            return Err(Error::limit(format!(
                "the scaffold has more than {MOST_FILES} files or {} MiB",
                MOST_BYTES >> 20
            )));
        }
        Ok(())
    }
}
