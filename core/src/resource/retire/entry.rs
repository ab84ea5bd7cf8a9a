//! One line of the record, which is a JSON object.
//!
//! Its members have a fixed order, and a line starts with the thing's *identity*: its type, name and
//! part. So a run finds a line, and sees that it is up to date, without parsing it.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Content, Declaration, Ownership, digest};
use crate::error::Result;
use crate::host::Host;
use crate::render::{Env, World};
use crate::resource::types::{file::File, link::Link, service::Service};
use crate::resource::undo::Stored;
use crate::resource::{Planned, Reading, Resource, Type};
use crate::span::{Source, Span};
use crate::value::{Map, Value, json};
use crate::yaml::Node;

/// A thing in the record.
#[derive(Debug, Default)]
pub(crate) struct Entry {
    pub(crate) kind: String,
    pub(crate) name: String,
    /// Tells the things of one name apart. Its first word says what they are.
    pub(crate) part: Vec<String>,
    /// The sites that name the thing, sorted.
    pub(crate) sites: Vec<String>,
    /// The `type#name` of the thing's resource, if that differs from the thing's.
    pub(crate) resource: Option<String>,
    /// The properties that the retirement must repeat.
    pub(crate) properties: Vec<(String, String)>,
    /// Whether a site has created or adopted the thing.
    pub(crate) is_own: bool,
    /// Whether a text for which a digest stands has or had a secret.
    pub(crate) is_secret: bool,
    /// The digest of what the site has written.
    pub(crate) digest: Option<String>,
    /// The subscribers of the thing, sorted. Each has the key by which `engine::pending` knows it.
    pub(crate) subscribers: Vec<String>,
    /// Whether another mesh has warned of the block.
    pub(crate) is_reported: bool,
    /// The variables that were missing in a run which has named the thing.
    pub(crate) without: Vec<String>,
}

/// The place of a resource among those that declare one thing in a run. Only the first describes the
/// thing, or they would rewrite the record in turn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rank {
    First,
    Later,
}

impl Entry {
    /// An entry that no site names yet.
    pub(crate) fn new(kind: &str, name: &str, part: &[&str]) -> Self {
        Self {
            kind: kind.into(),
            name: name.into(),
            part: part.iter().map(|word| (*word).into()).collect(),
            ..Self::default()
        }
    }

    /// Reads a line. `None` if it is damaged.
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let value = json::parse(line).ok()?;
        let stored = Stored::new(&value);
        let properties = stored.get("properties").and_then(Value::as_map);
        let property = |(key, value): (&Arc<str>, &Value)| {
            Some((String::from(&**key), value.as_text()?.into()))
        };
        let entry = Self {
            kind: stored.text("type")?.into(),
            name: stored.text("name")?.into(),
            part: stored.texts("part"),
            sites: stored.texts("sites"),
            resource: stored.text("resource").map(Into::into),
            properties: (properties.into_iter().flat_map(Map::iter))
                .map(property)
                .collect::<Option<_>>()?,
            is_own: stored.flag("own")?,
            is_secret: stored.flag("secret") == Some(true),
            digest: stored.text("digest").map(Into::into),
            subscribers: (stored.texts("subscribers").into_iter())
                .map(subscriber_key)
                .collect(),
            is_reported: stored.flag("reported") == Some(true),
            without: stored.texts("without"),
        };
        line.starts_with(&entry.identity()).then_some(entry)
    }

    /// The start of the entry's line.
    pub(crate) fn identity(&self) -> String {
        identity(&self.kind, &self.name, &words(&self.part))
    }

    pub(crate) fn to_line(&self) -> String {
        let mut line = self.identity();
        let properties = self.properties.iter();
        let properties: Vec<_> = properties.map(|(key, value)| (&**key, &**value)).collect();
        let resource = self.resource.as_deref();
        push_details(&mut line, &words(&self.sites), resource, &properties);
        line += if self.is_own { "true" } else { "false" };
        if self.is_secret {
            line += SECRET;
        }
        if let Some(digest) = &self.digest {
            line += ",\"digest\":";
            json::quote(&mut line, digest, false);
        }
        if !self.subscribers.is_empty() {
            line += SUBSCRIBERS;
            push_list(&mut line, &words(&self.subscribers));
        }
        if self.is_reported {
            line += ",\"reported\":true";
        }
        if !self.without.is_empty() {
            line += ",\"without\":";
            push_list(&mut line, &words(&self.without));
        }
        line + "}"
    }

    /// Whether a line lists exactly these subscribers.
    pub(crate) fn has_subscribers(line: &str, keys: &[&str]) -> bool {
        // Only a list ends a line with a bracket, which saves most searches.
        if keys.is_empty() {
            return !line.ends_with("]}") || !line.contains(SUBSCRIBERS);
        }
        let mut member = String::from(SUBSCRIBERS);
        push_list(&mut member, keys);
        line.contains(&member)
    }

    /// The name in a line if that is a path, with the escapes of JSON.
    pub(crate) fn path_in(line: &str) -> Option<&str> {
        line.split('"').nth(7).filter(|name| name.starts_with('/'))
    }

    /// The `type#name` of the resource in a line that has one, with the escapes of JSON.
    pub(crate) fn resource_in(line: &str) -> Option<&str> {
        line.split_once(RESOURCE)?.1.split('"').nth(1)
    }

    /// Takes what a resource of `site` says about the thing.
    pub(crate) fn describe(&mut self, thing: &Declaration<'_>, site: &str, rank: Rank) {
        // A block has one content, so it belongs to one mesh.
        if site.starts_with(MESH) && self.mesh() != Some(site) {
            self.sites.retain(|other| !other.starts_with(MESH));
            self.is_reported = false;
        }
        // Two sites with different words would rewrite the record in turn.
        if rank == Rank::First && self.sites.iter().all(|other| other == site) {
            let properties = thing.properties.iter();
            let properties = properties.map(|&(key, value)| (key.into(), value.into()));
            self.properties = properties.collect();
            self.resource = thing.resource.map(Into::into);
        }
        self.is_secret |= thing.is_secret;
        self.add_site(site);
    }

    pub(crate) fn add_site(&mut self, site: &str) {
        if !self.sites.iter().any(|known| known == site) {
            self.sites.push(site.into());
            self.sites.sort_unstable();
        }
    }

    /// The site of the mesh that names the thing, if any.
    pub(crate) fn mesh(&self) -> Option<&str> {
        let mut sites = self.sites.iter().map(String::as_str);
        sites.find(|site| site.starts_with(MESH))
    }

    /// The entry that remembers an own thing which has outlasted its retirement.
    pub(crate) fn to_retired(&self) -> Self {
        let mut retired = Self::new("retired", &self.name, &[&self.kind]);
        retired.part.extend_from_slice(&self.part);
        Self {
            sites: self.sites.clone(),
            is_own: true,
            digest: self.digest.clone(),
            ..retired
        }
    }

    /// The word of the part at `index`, or an empty text.
    pub(crate) fn word(&self, index: usize) -> &str {
        self.part.get(index).map_or("", |word| word)
    }

    /// Whether the thing is a marked region of a file.
    pub(crate) fn is_block(&self) -> bool {
        self.word(0) == BLOCK
    }

    /// Whether the entry says how to refresh a service. The further words of its part are the
    /// wildcards to which the service subscribes.
    pub(crate) fn is_subscriber(&self) -> bool {
        self.word(0) == SUBSCRIBER
    }

    /// Whether the thing is a file or link of a copied directory.
    pub(crate) fn is_copied(&self) -> bool {
        let is_of_file = |id: &str| id.split('#').next() == Some(File::NAME);
        (self.kind == Link::NAME || self.word(0) == CONTENT)
            && self.resource.as_deref().is_some_and(is_of_file)
    }

    /// For a whole file, a new entry of the link at its path, and for a link that of the file.
    pub(crate) fn of_other_kind(&self) -> Option<Self> {
        if self.kind == Link::NAME {
            return Some(Self::new(File::NAME, &self.name, &[CONTENT]));
        }
        (self.word(0) == CONTENT).then(|| Self::new(Link::NAME, &self.name, &[]))
    }

    pub(crate) fn property(&self, name: &str) -> Option<&str> {
        let mut all = self.properties.iter();
        all.find(|(key, _)| key == name).map(|(_, value)| &**value)
    }

    /// The `type#name` of the thing itself.
    pub(crate) fn own_id(&self) -> String {
        [&self.kind, "#", &self.name].concat()
    }

    /// The `type#name` by which users know the thing: that of its resource, unless that is a copy.
    pub(crate) fn id(&self) -> String {
        let resource = self.resource.clone().filter(|_| !self.is_copied());
        resource.unwrap_or_else(|| self.own_id())
    }

    /// Reads the retiring resource, which has the entry's properties and those `given`. No text in it
    /// is a template. That of a subscriber is an ordinary resource, which retires nothing.
    ///
    /// # Errors
    /// When the resource is not valid.
    pub(crate) fn retirement(&self, given: &[(&str, Value)], host: &dyn Host) -> Result<Planned> {
        let mut properties = Map::new();
        properties.insert("name", &*self.name);
        for (key, value) in &self.properties {
            match value.parse::<bool>() {
                Ok(flag) => properties.insert(&**key, flag),
                Err(_) => properties.insert(&**key, &**value),
            }
        }
        for (key, value) in given {
            properties.insert(*key, value.clone());
        }
        let world = World::new(Value::Null, Value::Null, Map::new());
        let (source, span) = (Source::internal(""), Span::point(0));
        let reading = Reading::new(&source, Env::new(&world, host), true);
        let (kind, body) = (
            Type::named(&self.kind)?,
            Node::result(&properties.into(), span),
        );
        let mut resource = Planned::read(kind, (None, source.at(span)), &body, None, &reading)?;
        Arc::make_mut(&mut resource.common).is_retirement = !self.is_subscriber();
        Ok(resource)
    }
}

impl Declaration<'_> {
    /// The start of the thing's line.
    pub(crate) fn identity(&self) -> String {
        identity(self.kind, self.name, self.part)
    }

    /// The rank of the thing's resource, if an earlier resource `is_declared` to have the thing too.
    /// Only whole files and links are that likely to have several resources.
    pub(crate) fn rank(&self, is_declared: bool) -> Rank {
        if is_declared && (self.kind == Link::NAME || self.part == [CONTENT]) {
            return Rank::Later;
        }
        Rank::First
    }

    /// Whether the `rest` of a line, after its identity, needs no change. A line that several sites
    /// share always may.
    pub(crate) fn is_described_by(
        &self,
        rest: &str,
        site: &str,
        ownership: Ownership,
        rank: Rank,
    ) -> bool {
        let mut details = String::with_capacity(64);
        let state = match rank {
            Rank::First => {
                push_details(&mut details, &[site], self.resource, self.properties);
                rest.strip_prefix(&*details)
            }
            Rank::Later => {
                push_list(&mut details, &[site]);
                let rest = rest.strip_prefix(&*details);
                rest.and_then(|rest| Some(rest.split_once(OWN)?.1))
            }
        };
        state.is_some_and(|state| {
            let is_own = state.starts_with("true");
            ownership.is_own(is_own) == is_own
                && (!self.is_secret || state.contains(SECRET))
                && (!is_own || self.has_digest_of(state))
        })
    }

    /// Whether the digest in the end of an own thing's line is known to be right.
    fn has_digest_of(&self, state: &str) -> bool {
        match self.content {
            Content::Unverified => !state.starts_with(OWN_WITHOUT_DIGEST),
            Content::InMemory(bytes) => state.contains(&digest(bytes)),
            Content::OnMachine => false,
        }
    }
}

/// The key of a stored subscriber. ccm 0.11.0 has stored services, by their bare names.
pub(crate) fn subscriber_key(stored: String) -> String {
    if stored.contains('#') {
        return stored;
    }
    [Service::NAME, "#", &stored].concat()
}

/// The start of the site of a mesh. No manifest can give its site such a name.
pub(crate) const MESH: &str = "mesh:";
/// The first word of the part, for a block and for a file with all its content.
pub(crate) const BLOCK: &str = "block";
pub(crate) const CONTENT: &str = "content";
/// See [`Entry::is_subscriber`].
pub(crate) const SUBSCRIBER: &str = "subscriber";
const SECRET: &str = r#","secret":true"#;
const SUBSCRIBERS: &str = r#","subscribers":"#;
const RESOURCE: &str = r#","resource":"#;
const OWN: &str = r#","own":"#;
/// What follows [`OWN`] for an own thing whose digest could not be taken.
const OWN_WITHOUT_DIGEST: &str = r#"true,"digest":"""#;

/// The identity with which a line starts.
pub(crate) fn identity_in(line: &str) -> Option<&str> {
    line.get(..line.find(END_OF_IDENTITY)? + END_OF_IDENTITY.len())
}

/// The start of all lines of a type, or of those that also have a name.
pub(crate) fn start_of_lines(kind: &str, name: Option<&str>) -> String {
    let mut start = String::with_capacity(128);
    start.extend(["{\"type\":\"", kind, "\",\"name\":"]);
    if let Some(name) = name {
        json::quote(&mut start, name, false);
    }
    start
}

fn identity(kind: &str, name: &str, part: &[&str]) -> String {
    let mut identity = start_of_lines(kind, Some(name)) + ",\"part\":";
    push_list(&mut identity, part);
    identity + END_OF_IDENTITY
}

/// Appends what lies between the identity and the value of `own`.
fn push_details(
    line: &mut String,
    sites: &[&str],
    resource: Option<&str>,
    properties: &[(&str, &str)],
) {
    push_list(line, sites);
    if let Some(resource) = resource {
        *line += RESOURCE;
        json::quote(line, resource, false);
    }
    for (at, (key, value)) in properties.iter().enumerate() {
        *line += if at == 0 { ",\"properties\":{" } else { "," };
        json::quote(line, key, false);
        line.push(':');
        json::quote(line, value, false);
    }
    line.extend((!properties.is_empty()).then_some('}'));
    *line += OWN;
}

fn push_list(line: &mut String, words: &[&str]) {
    line.push('[');
    for (at, word) in words.iter().enumerate() {
        line.extend((at > 0).then_some(','));
        json::quote(line, word, false);
    }
    line.push(']');
}

fn words(list: &[String]) -> Vec<&str> {
    list.iter().map(String::as_str).collect()
}

/// No JSON string contains this text, since its quotes would be escaped.
const END_OF_IDENTITY: &str = ",\"sites\":";
