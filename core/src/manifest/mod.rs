//! Reads a manifest and resolves its data. Its resources are not interpreted yet.
//!
//! ```text
//! text → Document       finds the sections and refuses unknown keys
//! Document → Manifest   resolves the data, checks its rules and evaluates the messages
//! ```
//!
//! Data is merged in this order: the manifest's own hierarchy, the values of `shared_data`, the
//! `data` of the `apply` resource that started the manifest, and the data from `secrets` and
//! `--hiera`. The rules of all sources are then checked against the result. `built` evaluates the
//! values that read other values.

pub(crate) mod allowed;
mod built;
mod document;
mod flaws;
mod given;
mod handover;
mod kept;
mod list_slips;
mod mistakes;
mod needs;
mod overlay;
mod paths;
mod reads;
mod relisted;
mod retire;
mod secrets;
pub(crate) mod shared;
pub(crate) mod slips;
mod suspects;
mod unknown_keys;
mod unsent;
mod unused_keys;

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

pub use allowed::allowed_by;
pub use document::{Document, Unknown};
pub(crate) use document::{Item, Items, Message, Resources};
pub(crate) use flaws::{passed_flaws, passed_marks};
pub(crate) use given::{GivenLists, is_all_data};
pub use handover::Handover;
pub use needs::{Need, Needs};
pub use paths::{add_named_files, applied_by};
pub(crate) use retire::{Ownership, Retire};
pub use secrets::SecretFile;
pub use shared::SharedFiles;
pub use slips::resolve_data;
pub(crate) use unknown_keys::Given;
pub use unsent::Unsent;
pub use unused_keys::report_misspelt_keys;

use self::built::{Context, Unit};
use self::overlay::Sources;
use crate::error::{Allowed, Error, Lint, Result, Severity};
use crate::hiera;
use crate::host::Host;
use crate::jet::Delimiters;
use crate::names::Fuel;
use crate::parts::ForRetire;
use crate::render::{Env, Flaws, Target, World};
use crate::span::{Location, Source};
use crate::value::{Map, Value};
use crate::yaml;
use crate::yaml::Node;

/// The inputs for resolving a manifest.
#[derive(Clone, Copy)]
pub struct Inputs<'a> {
    /// The facts.
    pub facts: &'a Value,
    /// The environment variables for templates.
    pub environ: &'a Map,
    /// The manifest's directory, against which relative paths are resolved.
    pub directory: &'a str,
    /// Whether the directory was unpacked from a tarball or bundle.
    pub unpacked: bool,
    /// The `data` of the `apply` resource that started the manifest.
    pub given: Option<&'a Map>,
    /// The data from `--hiera`, which overrides all other data.
    pub overlay: Option<&'a hiera::Resolved>,
    /// The machine, whose files and clock templates can read.
    pub host: &'a dyn Host,
}

/// A manifest with resolved data and messages.
#[derive(Debug)]
pub(crate) struct Manifest {
    /// The facts, data and environment that the manifest's expressions can read.
    pub world: World,
    /// Shown before the run.
    pub pre_message: Option<String>,
    /// Shown after a run without errors.
    pub post_message: Option<String>,
    /// Whether the first failed resource ends the run.
    pub fail_on_error: bool,
    /// The key `retire`.
    pub retire: ForRetire<Retire>,
    /// The resources.
    pub items: Items,
    /// The hierarchy levels that contributed to the manifest's data.
    pub levels: Vec<hiera::UsedLevel>,
    /// Warnings about the manifest and its data.
    pub warnings: Vec<Error>,
}

/// What the `apply` resource of a child manifest adds to its [`Inputs`].
pub(crate) struct Call<'a> {
    pub(crate) lists: GivenLists,
    /// The place of the `apply`.
    pub(crate) site: &'a Location,
    /// The `data` as typed.
    pub(crate) written: Option<&'a Node>,
    /// The flaws in that `data`.
    pub(crate) flaws: Option<&'a Flaws>,
    /// The warnings that the `apply` and its manifest allow.
    pub(crate) allowed: Allowed,
    /// The world of the calling manifest.
    pub(crate) caller: &'a World,
}

impl Manifest {
    /// Resolves a document.
    ///
    /// # Errors
    /// If the data cannot be resolved or breaks a rule, or a message cannot be evaluated.
    pub(crate) fn resolve(document: Document, inputs: &Inputs<'_>) -> Result<Self> {
        if inputs.overlay.is_none() {
            document.refuse_secrets()?;
        }
        Self::resolve_with(document, inputs, None, None, &mut hiera::Resolved::enforce)
    }

    /// Like [`Manifest::resolve`], also for a child or another machine. `enforce` checks the merged
    /// data against its rules. The slips of the data and the messages are left in the world.
    pub(crate) fn resolve_with(
        mut document: Document,
        inputs: &Inputs<'_>,
        call: Option<&Call<'_>>,
        target: Option<Rc<Target>>,
        enforce: &mut dyn FnMut(&hiera::Resolved) -> Result<()>,
    ) -> Result<Self> {
        document.require_resources()?;
        let inherited = call.and_then(|call| call.caller.shared.clone());
        let before = inherited.clone().unwrap_or_default();
        let mut files = SharedFiles::beside(&document.yaml, &before, inputs, target.as_deref())?;
        let slips = slips::begin(&document, &files, inputs, call)?;
        if slips.allowed.has(Lint::UnsafeTag) {
            document.ignore_unsafe_tags()?;
            files.ignore_unsafe_tags()?;
        }
        let is_open = target
            .as_ref()
            .is_some_and(|target| target.has_unknown_data.get());
        let context = Context {
            inputs,
            sources: &Sources::new(inputs, call),
            inherited: &before,
            is_open,
        };
        let data = hiera::Document::Yaml(document.yaml.clone());
        let mut own = Unit::of_manifest(&data, &files.0, inputs, &slips)?;
        let shared = files.share(&document.yaml, inherited, &mut own, context, &slips);
        let mut resolved = own.draft.resolved;
        match target.as_ref().filter(|target| target.lacks_a_file()) {
            // The other files may read values of the file that only the target has.
            Some(target) => {
                target.set_unknown(shared.as_ref().is_err_and(|error| !error.is_in_code()))
            }
            None => resolved.warnings.extend(own.warnings_of_files),
        }
        let mut shared = shared?;
        let mut written = own.flaws_of_files;
        written.merge(&Map::new(), &Map::new(), &resolved.flaws);
        let mut flaws =
            flaws::of_sources(&written, &resolved.data, shared.as_deref(), inputs, call);
        if let Some(call) = call {
            let (shared, name) = (
                shared.as_ref().map(|shared| &shared.data),
                document.yaml.source().name(),
            );
            let slip = given::joined_list(call, inputs, &resolved.data, shared, name);
            resolved.warnings.extend(slip);
        }
        context.merge_sources(&mut resolved, shared.as_deref());
        let keys = shared.as_ref().map(|shared| shared.keys.clone());
        let keys = keys.unwrap_or_default();
        // The remaining flaws are about the merged data.
        resolved.flaws = Flaws::default();
        let misspelt = unused_keys::in_manifest(&document, &files, &keys, inputs, &mut resolved);
        if let Some(shared) = shared.as_mut().filter(|_| !misspelt.is_empty()) {
            Rc::make_mut(shared).suspects.extend(misspelt);
        }
        let mut warnings = core::mem::take(&mut document.warnings);
        enforce(&resolved)?;
        if !is_open {
            warnings.extend(resolved.check_skipped_rules());
        }
        resolved.add_missed_by_data(&data, inputs.facts, &[inputs.given, inputs.external()]);
        let kept = kept::Search {
            document: &document,
            files: &files,
            shared: &keys,
            inputs,
            call,
            slips: &slips,
        };
        kept.run(&mut resolved);
        flaws.extend(&resolved.flaws.list);
        // In a check, unset keys may get their values on the target. Remove them, so that they
        // count as unknown.
        if let Some(target) = target.as_ref().filter(|_| is_open) {
            target.add_unset(&resolved.data);
            resolved.remove_unset();
        }
        warnings.extend(resolved.warnings);
        slips.data.get_or_init(|| resolved.data.clone());
        if let Some(shared) = &shared {
            let given = inputs
                .given
                .filter(|_| !is_all_data(call.and_then(|call| call.written)));
            suspects::add_flaws(&resolved.data, shared, given, is_open, &mut flaws);
        }
        flaws.of_machine.merge(&slips.reads.given);
        flaws::add_built(&own.built, inputs, &mut flaws);
        let unread = flaws::unread(
            &written,
            &flaws,
            &resolved.data,
            call.is_none(),
            &slips,
            inputs,
        );
        flaws::settle(&mut flaws, target.as_deref());
        resolved.data = slips.reads.watch_data(resolved.data, flaws);
        let mut world = World::new(
            inputs.facts.clone(),
            Value::Map(resolved.data),
            inputs.environ.clone(),
        )
        .in_directory(inputs.directory)
        .with_unpacked(inputs.unpacked)
        .for_target(target)
        .with_shared(shared)
        .with_slips(slips);
        if let Some(call) = call {
            world.commands = call.caller.commands.clone();
            world.early = call.caller.early.clone();
        }
        flaws::warn(
            unread,
            &world,
            document.yaml.source(),
            inputs,
            &mut warnings,
        );
        let env = Env::new(&world, inputs.host);
        let post_message = message(document.post_message.as_ref(), "post_message", &env)?;
        let pre_message = message(document.pre_message.as_ref(), "pre_message", &env)?;
        let mut items = match document.resources {
            Resources::Inline(items) => items,
            Resources::Jet { file, site } => printed(&file, inputs, &env, &mut warnings)
                .map_err(|error| error.at(site).doing("creating the list of resources"))?,
        };
        world.is_printed = items.source.is_printed();
        warnings.extend(mistakes::misspelt_defaults(&items));
        warnings.extend(mistakes::lone_defaults(document.yaml.root(), &items));
        handover::add_modules(document.yaml.source(), &mut items);
        Ok(Self {
            world,
            pre_message,
            post_message,
            fail_on_error: document.fail_on_error,
            retire: document.retire,
            items,
            levels: resolved.levels,
            warnings,
        })
    }
}

impl Inputs<'_> {
    /// The data of `secrets` and `--hiera`.
    fn external(&self) -> Option<&Map> {
        self.overlay.map(|overlay| &overlay.data)
    }
}

/// Maximum size of a jet template in bytes.
const JET_FILE: u64 = 4 << 20;

/// Renders a jet template and reads the result as a list of resources. As in the reference, the
/// path always starts at the directory of the manifest, even if it is absolute. The exception is a
/// leading `~`, which expands to a home directory as usual.
fn printed(
    file: &str,
    inputs: &Inputs<'_>,
    env: &Env<'_>,
    warnings: &mut Vec<Error>,
) -> Result<Items> {
    let at_home = env.at_home(file);
    if at_home.is_some() {
        env.require_machine(file)?;
    }
    let path = at_home.map_or_else(|| env.world().folder().find_below(file), Ok)?;
    let bytes = inputs.host.read(&path, JET_FILE)?;
    let text = String::from_utf8(bytes)
        .map_err(|_| Error::invalid(format!("{path} is not UTF-8 text")))?;
    let template = Source::new(path.as_str(), text);
    let render = || env.jet_text(&template, &Delimiters::default(), &Fuel::new());
    let own = &env.world().slips;
    let reads = own.secret_reads.count();
    let (printed, slips) = env.hiding(template.text(), false, || own.of_part(render))?;
    own.reads.has_list_of_machine.set(env.has_read_machine());
    own.prints_secret.set(own.secret_reads.has_secret(reads));
    list_slips::assign(slips, &template, &printed, env, inputs.host);
    let source = Source::printed(format!("{path} (printed)"), printed);
    let document = yaml::read(&source, &yaml::Limits::default())?;
    warnings.extend(document.second_document());
    warnings.extend(document.slips()?);
    Items::printed(document.root(), &source)
}

/// Evaluates `pre_message` or `post_message`.
pub(crate) fn message(
    message: Option<&Message>,
    key: &str,
    env: &Env<'_>,
) -> Result<Option<String>> {
    let Some(message) = message else {
        return Ok(None);
    };
    // A message changes nothing, so its slips fail no run, and it may read suspect values.
    let slips = &env.world().slips;
    let earlier = slips.len();
    let text = slips.without_suspects(|| env.allowing_lists().strict_text(&message.text));
    slips.amend(earlier, &|slip| {
        if !slip.spoils_result() {
            slip.ceiling = match slip.error.severity().min(slip.ceiling) {
                Severity::FailsResource => Severity::Warning,
                _ => slip.ceiling.min(Severity::FailsCheck),
            };
        }
    });
    text.map(Some).map_err(|error| {
        error
            .at(message.site.clone())
            .doing(format!("resolving {key}"))
    })
}
