//! Expands a manifest item into resources: normally one, or one per entry if the item has `each`.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::limit::MOST;
use crate::error::{Allowed, Error, Result};
use crate::manifest::{Item, passed_flaws, passed_marks};
use crate::render::{Entry, Slip};
use crate::resource::property::read::each::Each;
use crate::resource::property::read::{Block, Reading, resolving};
use crate::resource::{Planned, Type};
use crate::value::{NameSet, Value};
use crate::yaml::Node;

/// Above this many resources, all later items are counted before more are read. Counting evaluates
/// their `each` a second time, so smaller manifests skip it.
const MANY: usize = 10_000;

/// Reads the items of a manifest, one after the other.
pub(super) struct Reader<'a> {
    items: &'a [Item],
    reading: &'a Reading<'a>,
    has_counted: bool,
}

/// Why an item was not read.
pub(super) enum Refusal {
    /// The item is invalid, or expands to too many resources.
    Own(Error),
    /// A later item expands to too many resources.
    Later(Error),
}

impl Refusal {
    pub(super) fn into_error(self) -> Error {
        let (Self::Own(error) | Self::Later(error)) = self;
        error
    }
}

impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        Self::Own(error)
    }
}

impl<'a> Reader<'a> {
    pub(super) fn new(items: &'a [Item], reading: &'a Reading<'a>) -> Self {
        Self {
            items,
            reading,
            has_counted: false,
        }
    }

    /// The slips that an item allows.
    pub(super) fn allowed(&self, item: &Item) -> Allowed {
        self.reading
            .allowed([Some(&item.body), item.defaults.as_ref()])
    }

    /// Expands the item at index `at`, and appends its resources to `all`.
    pub(super) fn read(&mut self, at: usize, all: &mut Vec<Planned>) -> Result<(), Refusal> {
        let Some([item, later @ ..]) = self.items.get(at..) else {
            return Ok(());
        };
        let reading = self.reading;
        let kind =
            Type::named(&item.kind).map_err(|error| error.at(reading.source.at(item.kind_span)))?;
        let Some((block, entries)) = entries(item, kind, reading, all.len())? else {
            all.push(read_one(item, kind, reading)?);
            return Ok(());
        };
        let count = all.len() + entries.len();
        if count > MANY && !core::mem::replace(&mut self.has_counted, true) {
            count_later(later, reading, count)?;
        }
        Ok(read_each((item, kind), &block, entries, reading, all)?)
    }
}

/// The keys and items of `each`.
type Entries = Vec<(Value, Value)>;

/// Returns an item's properties and its `each` entries, or `None` if it has no `each`. `before` is
/// the number of earlier resources.
fn entries<'a>(
    item: &'a Item,
    kind: &'static Type,
    reading: &'a Reading<'a>,
    before: usize,
) -> Result<Option<(Block<'a>, Entries)>> {
    let (body, defaults) = (&item.body, item.defaults.as_ref());
    let has_each = |map: &Node| map.get("each").is_some() || map.get("each_from").is_some();
    if !has_each(body) && !defaults.is_some_and(has_each) {
        return Ok(None);
    }
    // Validate the property names even if `each` is empty.
    let context = |error| of_type(kind, error);
    let block = Block::open(body, defaults, kind, reading).map_err(context)?;
    match block.each(MOST.saturating_sub(before)).map_err(context)? {
        Each::Omitted => Ok(None),
        Each::Entries(entries) if before <= MOST => Ok(Some((block, entries))),
        Each::Entries(_) | Each::TooMany => Err(too_many().at(block.site("each"))),
    }
}

fn too_many() -> Error {
    Error::limit(format!(
        "a manifest can have at most {MOST} resources, but `each` produces more"
    ))
}

fn of_type(kind: &Type, error: Error) -> Error {
    error.doing(format!("in a resource of type {kind}"))
}

/// Counts the resources that the `later` items expand to, starting from `count`, and fails at the
/// first item that exceeds the limit. Other errors and warnings are reported when their item is
/// read.
fn count_later(later: &[Item], reading: &Reading<'_>, mut count: usize) -> Result<(), Refusal> {
    let quiet = Reading::new(reading.source, reading.env, reading.strict);
    for item in later {
        let Ok(kind) = Type::named(&item.kind) else {
            continue;
        };
        let counted = quiet.env.observe(|| entries(item, kind, &quiet, count));
        match counted.result {
            Ok(each) => count += each.map_or(1, |(_, entries)| entries.len()),
            Err(error) if error.kind() == too_many().kind() => {
                return Err(Refusal::Later(error));
            }
            Err(_) => {}
        }
    }
    Ok(())
}

fn read_one(item: &Item, kind: &'static Type, reading: &Reading<'_>) -> Result<Planned> {
    let slips = &reading.env.world().slips;
    let read = || read_properties(item, kind, reading);
    let (mut resource, mut found) = slips.of_part(read)?;
    if kind.name == "apply"
        && let Some(data) = resource.common.typed("data")
    {
        let passed = passed_flaws(data, reading.source, &reading.env, &mut found);
        Arc::make_mut(&mut resource.common).passed = passed.map(Arc::new);
    }
    super::slips::attach(found, &mut resource);
    Ok(resource)
}

fn read_properties(item: &Item, kind: &'static Type, reading: &Reading<'_>) -> Result<Planned> {
    let name = (item.name.as_ref(), reading.source.at(item.span));
    Planned::read(kind, name, &item.body, item.defaults.as_ref(), reading)
}

/// Appends a resource for every entry.
fn read_each(
    (item, kind): (&Item, &'static Type),
    block: &Block<'_>,
    entries: Entries,
    reading: &Reading<'_>,
    all: &mut Vec<Planned>,
) -> Result<()> {
    let context = |error| of_type(kind, error);
    if entries.is_empty() && reading.env.is_for_target() {
        let entry = Arc::new(Entry::new(reading.env.world(), Value::Null, Value::Null));
        let of_entry = reading.of_entry(&entry);
        let name = item.name.as_deref().unwrap_or("");
        if let Err(error) = of_entry.env.compile_text(name) {
            reading.warn(context(error.at(reading.source.at(item.span))));
        }
        block.with(&of_entry).warn_without_entry(kind);
        let warnings = of_entry.take_warnings().into_iter();
        warnings.for_each(|warning| reading.warn(context(warning)));
    }
    let first = all.len();
    let mut warnings = Warnings::default();
    warnings.add(reading.take_warnings());
    let mut is_repeated = false;
    for entry in variables_of(entries, block, reading) {
        let entry = Arc::new(entry);
        let mut of_entry = reading.of_entry(&entry);
        of_entry.is_repeated = is_repeated;
        let resource = read_one(item, kind, &of_entry);
        let failed = |error| with_filter(error, block).doing(context_of(&entry));
        let mut resource = resource.map_err(failed)?;
        let mut slips = of_entry.take_warnings();
        // `ccm check` checks the templates for every entry. A run warns only for the first, but
        // each resource needs its own errors.
        if !reading.env.is_for_target() {
            is_repeated |= !slips.iter().any(Error::is_fatal);
            let errors = slips.extract_if(.., |slip| slip.is_fatal());
            super::slips::attach(errors.map(Slip::new), &mut resource);
        }
        warnings.add(slips);
        all.push(resource);
    }
    let (slips, resources) = (&reading.env.world().slips, &all[first..]);
    warnings.add(slips.without_suspects(|| same_names(resources)));
    warnings.list.into_iter().for_each(|it| reading.warn(it));
    Ok(())
}

/// The variables of each entry, with the marks of `each`.
fn variables_of(entries: Entries, block: &Block<'_>, reading: &Reading<'_>) -> Vec<Entry> {
    let (env, written) = (&reading.env, block.node("each"));
    let is_of_machine = written.is_some_and(|each| env.is_node_of_machine(each));
    let mut is_of_environ = false;
    if let Some(each) = written.filter(|_| is_of_machine) {
        each.each_scalar(&mut |node| is_of_environ |= env.is_of_environ(node.text().unwrap_or("")));
    }
    let entries = entries.into_iter().map(|(key, item)| {
        let mut entry = Entry::new(env.world(), key, item);
        (entry.written, entry.is_of_machine) = (written.cloned(), is_of_machine);
        entry.is_of_environ = is_of_environ;
        entry
    });
    let mut entries: Vec<Entry> = entries.collect();
    if let Some(each) = written.filter(|_| env.has_numbers()) {
        let marks = passed_marks(each, reading.source, env);
        Entry::watch_numbers(&mut entries, &marks, env.world());
    }
    entries
}

/// Adds a hint to a template error, explaining that `control` is evaluated too late to skip the
/// failing entry.
#[cold]
fn with_filter(error: Error, block: &Block<'_>) -> Error {
    let is_of_template = |context: &Cow<'_, str>| context.starts_with(&*resolving(""));
    if block.node("control").is_none() || !error.contexts().iter().any(is_of_template) {
        return error;
    }
    error.with_hint(
        "this template is evaluated before `control`: to leave entries out, write each: \"{{ \
         filter(Data.sites, .port != nil) }}\"",
    )
}

/// Describes an `each` entry for an error message. Only the key is used, since the value may be a
/// secret.
pub(super) fn context_of(entry: &Entry) -> String {
    match entry.key() {
        Value::Text(key) => format!("for the entry {key} of `each`"),
        index => format!("for the entry with Key {index} of `each`"),
    }
}

/// A deduplicated list of warnings. Most warnings repeat for every `each` entry.
#[derive(Default)]
struct Warnings {
    list: Vec<Error>,
    texts: NameSet,
}

impl Warnings {
    fn add(&mut self, warnings: impl IntoIterator<Item = Error>) {
        for warning in warnings {
            if self.texts.insert(warning.to_string().into()) {
                self.list.push(warning);
            }
        }
    }
}

/// Warns if `each` entries produce resources with the same name. This is allowed for resources that
/// edit part of a file, and for `apply`.
fn same_names(resources: &[Planned]) -> Option<Error> {
    let (first, later) = resources.split_first()?;
    let entry = first.common.entry.as_ref()?;
    // A joined list may repeat an entry, which then has the same name with any template.
    let is_repeat = |other: &Entry| other.item() == entry.item() && other.key().as_text().is_none();
    let second = later
        .iter()
        .find(|it| !it.common.entry.as_deref().is_some_and(is_repeat))?;
    let (one, other) = (&first.common, &second.common);
    let is_same = one.name == other.name && one.alias == other.alias;
    if !is_same || first.is_part() || first.kind.name == "apply" {
        return None;
    }
    let text = "two entries of `each` have the same name: use `Item` or `Key` in the name";
    Some(Error::invalid(text).at(one.place("name")))
}
